import { expect, test } from "vitest";
import { AnswerRoom, NoRoomError } from "./answer-room.ts";
import { ApiMember } from "./member.ts";
import { TestBackend } from "./testing/backend.ts";
import { TEST_LIMITS } from "./testing/serve.ts";

test("an answer gives way to writes, also while it is read, but a small one always has room", () => {
  let writeBytes = 0;
  const room = new AnswerRoom(800, () => writeBytes);
  const answer = room.begin(800);
  answer.take(400);
  writeBytes = 400;
  expect(() => answer.take(1)).toThrow(NoRoomError);
  answer.release();
  writeBytes = 10_000;
  expect(() => room.begin(101)).toThrow(NoRoomError);
  room.begin(100).take(100);
  expect(room.takenBytes).toBe(100);
});

test("a member's answers give way to the writes of its backend", () => {
  const backend = Object.assign(new TestBackend(), { writeBytes: 400 });
  const { answerRoom } = new ApiMember(backend, { ...TEST_LIMITS, answerBytes: 800 }, () => undefined);
  answerRoom.begin(400);
  expect(() => answerRoom.begin(401)).toThrow(NoRoomError);
});

test("they also give way to a crowd of calls and watchers", () => {
  const limits = { ...TEST_LIMITS, answerBytes: 800, callBytes: 1_000 };
  const { answerRoom, crowd } = new ApiMember(new TestBackend(), limits, () => undefined);
  crowd.add(750);
  answerRoom.begin(400);
  expect(() => answerRoom.begin(401)).toThrow(NoRoomError);
});
