import { expect, test } from "vitest";
import { plant } from "../repository/fixture.ts";
import { buildMember } from "./member-program.ts";

test("an edit of a file that members do not run is an error", async () => {
  const edit = { file: "cli/main.ts", find: "jitless: true", replace: "" };
  await expect(buildMember(plant({}), [edit])).rejects.toThrow("members do not run cli/main.ts");
});
