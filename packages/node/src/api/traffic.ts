/** Counts the bytes of clients' messages in both directions, without gRPC's own bytes, as etcd does. */

import type { NamedMethod } from "./methods.ts";
import { bytesOfAnswer } from "./transport/transport.ts";
import type { Answer, ServerStream, StreamHandler } from "./transport/transport.ts";

export type Traffic = { onReceived(bytes: number): void; onSent(bytes: number): void };

/** Wraps a method so that its messages are counted. */
export function counted([path, method]: NamedMethod, traffic: Traffic): NamedMethod {
  if (method.kind === "unary") {
    const onAnswer = (answer: Answer): Answer => {
      traffic.onSent(bytesOfAnswer(answer));
      return answer;
    };
    const call: typeof method.call = (request, context) => {
      traffic.onReceived(request.length);
      return method.call(request, context).then(onAnswer);
    };
    return [path, { kind: "unary", call }];
  }
  const open = (stream: ServerStream, context: Parameters<typeof method.open>[1]): StreamHandler => {
    const sending: ServerStream = {
      send(message) {
        traffic.onSent(bytesOfAnswer(message));
        return stream.send(message);
      },
      queuedBytes: () => stream.queuedBytes(),
      finish: (status) => stream.finish(status),
    };
    const handler = method.open(sending, context);
    const message: StreamHandler["message"] = (bytes) => {
      traffic.onReceived(bytes.length);
      return handler.message(bytes);
    };
    return { ...handler, message };
  };
  return [path, { kind: "stream", open }];
}
