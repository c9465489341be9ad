import { expect, onTestFinished, test } from "vitest";
import { alarmsOf } from "../../store/index.ts";
import { ApiClient } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";

test("an unknown action is refused, one without a type changes nothing, and the alarm stays raised", async () => {
  const served = await serve();
  const client = new ApiClient(served.address);
  onTestFinished(async () => {
    client.close();
    await served.close();
  });
  const alarm = (action: number | string) =>
    client.call("Maintenance", "Alarm", { action, memberID: 1, alarm: "CORRUPT" });
  await alarm("ACTIVATE");
  for (const action of [3, 7, -1]) {
    await expect(alarm(action)).rejects.toThrow("INVALID_ARGUMENT quorate: the action for an alarm has to be");
  }
  expect(await client.call("Maintenance", "Alarm", { action: "DEACTIVATE", memberID: 1 })).toMatchObject({
    alarms: [],
  });
  expect(alarmsOf(served.backend.store())).toHaveLength(1);
  await alarm("DEACTIVATE");
  expect(alarmsOf(served.backend.store())).toEqual([]);
});
