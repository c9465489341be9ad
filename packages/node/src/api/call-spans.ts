/** Creates a span for each client call. */

import { errorText } from "@quorate/core/words";
import type { Spans } from "../telemetry/spans.ts";
import type { NamedMethod } from "./methods.ts";
import { codeName, CODE } from "./status.ts";
import type { Status } from "./status.ts";
import type { ServerStream, StreamHandler } from "./transport/transport.ts";

/** Wraps a method so that each of its calls has a span. */
export function spanned([path, method]: NamedMethod, spans: Pick<Spans, "call">): NamedMethod {
  if (method.kind === "unary") {
    const call: typeof method.call = async (request, context) => {
      const span = spans.call(path, (name) => context.metadata(name));
      try {
        const response = await span.within(() => method.call(request, context));
        span.end(null);
        return response;
      } catch (error) {
        span.end(errorText(error));
        throw error;
      }
    };
    return [path, { kind: "unary", call }];
  }
  const open = (stream: ServerStream, context: Parameters<typeof method.open>[1]): StreamHandler => {
    const span = spans.call(path, (name) => context.metadata(name));
    const watched: ServerStream = {
      send: (message) => stream.send(message),
      queuedBytes: () => stream.queuedBytes(),
      finish(status) {
        span.end(errorOf(status));
        stream.finish(status);
      },
    };
    let handler: StreamHandler;
    try {
      handler = span.within(() => method.open(watched, context));
    } catch (error) {
      span.end(errorText(error));
      throw error;
    }
    return {
      message: (bytes) => span.within(() => handler.message(bytes)),
      end: () => span.within(() => handler.end()),
      drained: () => handler.drained(),
      closed(status) {
        // Streams usually end when their clients leave.
        span.end(status === undefined || status.code === CODE.cancelled ? null : errorOf(status));
        handler.closed(status);
      },
    };
  };
  return [path, { kind: "stream", open }];
}

function errorOf({ code, message }: Status): string | null {
  return code === CODE.ok ? null : `${codeName(code)} ${message}`;
}
