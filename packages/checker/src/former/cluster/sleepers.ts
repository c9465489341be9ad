export { SleepSets as Sleepers } from "../../cluster/sleep-sets.ts";
