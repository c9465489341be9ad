export { misnamedIn as overlookedIn } from "../../catalog/misnamed-files.ts";
