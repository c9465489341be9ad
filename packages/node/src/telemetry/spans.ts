/** OpenTelemetry spans of the provider that was set up before the node started. */

import { context, propagation, ProxyTracerProvider, SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import type { Attributes, Context, Span, Tracer } from "@opentelemetry/api";
import { errorText } from "@quorate/core/words";
import { version } from "../version.ts";

const NAME = "quorate";

/** The span of a client's call. */
export type CallSpan = {
  /** Runs `action` as a part of this call. */
  within<T>(action: () => T): T;
  /** Ends the span. `fault` is the reason if the call failed, else null. Only the first call counts. */
  end(fault: string | null): void;
};

export class Spans {
  readonly #tracer: Tracer;

  constructor(tracer: Tracer) {
    this.#tracer = tracer;
  }

  /** `path` is gRPC's, as in `/etcdserverpb.KV/Range`. If the client has begun a trace, the metadata contain it. */
  call(path: string, metadata: (name: string) => string | undefined): CallSpan {
    const [, service = "", method = ""] = path.split("/");
    const attributes = { "rpc.system": "grpc", "rpc.service": service, "rpc.method": method };
    const parent = propagation.extract(context.active(), metadata, { get: (from, name) => from(name), keys: () => [] });
    const span = this.#tracer.startSpan(`${service}/${method}`, { kind: SpanKind.SERVER, attributes }, parent);
    const active = trace.setSpan(parent, span);
    let isOver = false;
    return {
      within: (action) => context.with(active, action),
      end: (fault) => {
        if (!isOver) endSpan(span, fault);
        isOver = true;
      },
    };
  }

  /** Runs `action` in a span within the current one. */
  async run<T>(name: string, attributes: Attributes, action: () => Promise<T>): Promise<T> {
    const { span, active } = this.#begin(name, attributes);
    try {
      const result = await context.with(active, action);
      endSpan(span, null);
      return result;
    } catch (error) {
      endSpan(span, errorText(error));
      throw error;
    }
  }

  /** The same for synchronous actions. */
  runAtOnce<T>(name: string, attributes: Attributes, action: () => T): T {
    const { span, active } = this.#begin(name, attributes);
    try {
      const result = context.with(active, action);
      endSpan(span, null);
      return result;
    } catch (error) {
      endSpan(span, errorText(error));
      throw error;
    }
  }

  #begin(name: string, attributes: Attributes): { readonly span: Span; readonly active: Context } {
    const span = this.#tracer.startSpan(name, { attributes });
    return { span, active: trace.setSpan(context.active(), span) };
  }
}

/** Null if there is no provider. */
export function spansOfProvider(): Spans | null {
  const provider = trace.getTracerProvider();
  // Without a provider, the API uses a placeholder whose spans do nothing.
  const isMissing = provider instanceof ProxyTracerProvider && provider.getDelegateTracer(NAME) === undefined;
  return isMissing ? null : new Spans(provider.getTracer(NAME, version));
}

function endSpan(span: Span, fault: string | null): void {
  if (fault !== null) span.setStatus({ code: SpanStatusCode.ERROR, message: fault });
  span.end();
}
