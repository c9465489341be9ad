/** Calls members over etcd's API, and checks the form of their answers. */

import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { checkServerIdentity } from "node:tls";
import { Client, credentials, Metadata, status } from "@grpc/grpc-js";
import type { ChannelCredentials, MethodDefinition, ServiceError } from "@grpc/grpc-js";
import { errorText } from "@quorate/core/words";
import type { z } from "zod";
import { loadDefinition } from "../api/definition.ts";
import { addressOf, isLoopback } from "../config/urls.ts";
import { EXIT, UserError } from "../exit.ts";
import { TIMER_MS_MAX } from "../shell/clock.ts";
import { nextCommand } from "./next-command.ts";
import { reasonOf } from "./unreachable.ts";
import type { Credentials } from "./unreachable.ts";

export type Connection = {
  readonly endpoints: readonly string[];
  readonly caFile: string | null;
  readonly certFile: string | null;
  readonly keyFile: string | null;
  readonly skipVerification: boolean;
  readonly dialMs: number;
  readonly commandMs: number;
};

type Service = "Cluster" | "KV" | "Maintenance" | "Operator";

export type Call<T> = {
  readonly service: Service;
  readonly method: string;
  readonly request: object;
  readonly response: z.ZodType<T>;
};

/** The member has not carried out the call, and another one may. */
export class ElsewhereError extends UserError {}

/** There was no connection, so the member has not received the call. */
export class UnreachableError extends ElsewhereError {
  constructor(endpoint: string, reason: string) {
    super(EXIT.unavailable, `${endpoint} can't be reached: ${reason}.`);
  }
}

/** The member has no leader. */
export class NoLeaderError extends UserError {}

/** The member has an empty data directory, and no leader to fill it. */
export class NoDataError extends ElsewhereError {
  constructor(endpoint: string) {
    super(EXIT.unavailable, `${endpoint} has no data yet, and no leader: name another member with --endpoints.`);
  }
}

/** The member is a learner, which refuses some calls. */
class LearnerError extends ElsewhereError {
  constructor(endpoint: string) {
    super(EXIT.unavailable, `${endpoint} is a learner, which can't do this: name another member with --endpoints.`);
  }
}

/** Statuses that mean that the member or the cluster can't answer now. */
const UNAVAILABLE: ReadonlySet<status> = new Set([status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.CANCELLED]);

/**
 * A wait for a piece is counted in intervals. After this process was paused, an overdue timer fires before the waiting data are
 * read, and the pause then counts as one interval.
 */
const WAIT_INTERVALS = 10;

/** The additional time for the first piece. A member without data waits about 7 s for a leader before it says so. */
const FIRST_PIECE_MS = 10_000;

/** The server's name in a TLS handshake with an IP address. gRPC's client would send the address, which Node refuses to do. */
const NO_NAME = "address.invalid";

/** How much a member may send in one round trip. With the default of 64 KiB, a snapshot from far away would take hours. */
const WINDOW_BYTES = 16 * 1024 * 1024;

const NO_LEADER = "etcdserver: no leader";
const LEARNER = "etcdserver: rpc not supported for learner";

/** What to do after refusals whose texts, which are etcd's, do not say it. `status` shows the members concerned. */
const REMEDIES: Readonly<Record<string, string>> = {
  // This passes when members come back, so the exit code is the one for members that can't be reached.
  "etcdserver: unhealthy cluster":
    "Too few members would answer and be up to date for a majority after this change. Start those that are down, or remove them " +
    "first, and let those that are behind catch up",
  "etcdserver: bad leader transferee": "Only a member that votes can take over",
};

/** A client for the member at one endpoint. */
export class MemberClient {
  readonly endpoint: string;
  readonly #connection: Connection;
  readonly #credentials: Credentials;
  readonly #client: Client;
  #isClosed = false;

  constructor(endpoint: string, connection: Connection) {
    this.endpoint = withoutScheme(endpoint);
    this.#connection = connection;
    this.#credentials = credentialsFor(endpoint, connection);
    const { host } = addressOf(`http://${this.endpoint}`);
    this.#client = new Client(this.endpoint, channelCredentials(this.#credentials, connection, host), {
      "grpc.max_receive_message_length": -1,
      "grpc.enable_retries": 0,
      "grpc-node.flow_control_window": WINDOW_BYTES,
      // As for etcdctl, `http_proxy` does not count for this machine.
      ...(isLoopback(host) ? { "grpc.enable_http_proxy": 0 } : {}),
      ...(this.#credentials !== null && isIP(host) !== 0 ? { "grpc.ssl_target_name_override": NO_NAME } : {}),
    });
  }

  /** @throws UnreachableError (by rejection) if there is no connection in time */
  async connect(): Promise<void> {
    // Only the timer for this deadline keeps the process running until there is a connection.
    const deadline = Date.now() + Math.min(this.#connection.dialMs, TIMER_MS_MAX);
    await new Promise<void>((resolve, reject) => {
      this.#client.waitForReady(deadline, (error) => {
        if (error === undefined) resolve();
        else void this.#unreachable().then(reject);
      });
    });
  }

  /** @throws UserError (by rejection) with the member's message */
  async call<T>({ service, method, request, response }: Call<T>): Promise<T> {
    await this.connect();
    const { path, requestSerialize, responseDeserialize } = methodOf(service, method);
    const answer = await new Promise<unknown>((resolve, reject) => {
      this.#client.makeUnaryRequest<object, object>(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        new Metadata(),
        { deadline: deadlineIn(this.#connection.commandMs) },
        (error, value) => {
          if (error === null) resolve(value);
          else reject(this.#errorOf(error));
        },
      );
    });
    return this.#read(response, answer);
  }

  /**
   * The responses to one call, piece by piece. The time limit is for each wait for a piece, not for the whole call.
   *
   * @throws UserError (by rejection); ElsewhereError after the time limit, so the call must be one that changes nothing
   */
  async *stream<T>({ service, method, request, response }: Call<T>): AsyncGenerator<T> {
    await this.connect();
    const { path, requestSerialize, responseDeserialize } = methodOf(service, method);
    const stream = this.#client.makeServerStreamRequest<object, object>(
      path,
      requestSerialize,
      responseDeserialize,
      request,
    );
    const { commandMs } = this.#connection;
    const limit = (ms: number): NodeJS.Timeout => {
      const intervalMs = Math.min(ms / WAIT_INTERVALS, TIMER_MS_MAX);
      let left = Math.max(WAIT_INTERVALS, Math.ceil(ms / TIMER_MS_MAX));
      return setInterval(() => {
        left -= 1;
        if (left !== 0) return;
        const text = `${this.endpoint} has sent nothing for ${ms} ms. Name another member with --endpoints, or raise --command-timeout.`;
        stream.destroy(new ElsewhereError(EXIT.unavailable, text));
      }, intervalMs);
    };
    let timer = limit(commandMs + FIRST_PIECE_MS);
    try {
      for await (const piece of stream) {
        clearInterval(timer);
        yield this.#read(response, piece);
        timer = limit(commandMs);
      }
    } catch (error) {
      throw isServiceError(error) ? this.#errorOf(error) : error;
    } finally {
      clearInterval(timer);
      // An open call keeps the process running. Cancelling it causes one more error.
      stream.on("error", () => undefined).cancel();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }

  async #unreachable(): Promise<UnreachableError> {
    const reason = this.#isClosed ? "the connection was closed" : await reasonOf(this.endpoint, this.#credentials);
    return new UnreachableError(this.endpoint, reason ?? `no connection within ${this.#connection.dialMs} ms`);
  }

  #read<T>(response: z.ZodType<T>, answer: unknown): T {
    const read = response.safeParse(answer);
    if (read.success) return read.data;
    throw new UserError(EXIT.refused, `${this.endpoint} does not answer as etcd does: is it a member?`);
  }

  #errorOf({ code, details }: ServiceError): UserError {
    if (code === status.DEADLINE_EXCEEDED) {
      return new UserError(
        EXIT.unavailable,
        `${this.endpoint} has not answered within ${this.#connection.commandMs} ms.`,
      );
    }
    if (details === LEARNER) return new LearnerError(this.endpoint);
    const exitCode = UNAVAILABLE.has(code) ? EXIT.unavailable : EXIT.refused;
    const remedy = REMEDIES[details];
    const next = remedy === undefined ? "" : `. ${remedy}: \`${nextCommand("status", this.#connection)}\` shows them.`;
    const text = `${this.endpoint} says: ${details}${next}`;
    return details === NO_LEADER ? new NoLeaderError(exitCode, text) : new UserError(exitCode, text);
  }
}

/** Calls `use` with the first member that can be reached, and with the next one if that refuses what another may do. */
export async function withAnyMember<T>(connection: Connection, use: (member: MemberClient) => Promise<T>): Promise<T> {
  const reasons: string[] = [];
  let refusal: ElsewhereError | null = null;
  for (const endpoint of connection.endpoints) {
    const member = new MemberClient(endpoint, connection);
    try {
      await member.connect();
      return await use(member);
    } catch (error) {
      if (error instanceof UnreachableError) reasons.push(error.message);
      else if (error instanceof ElsewhereError) refusal = error;
      else throw error;
    } finally {
      member.close();
    }
  }
  if (refusal !== null) throw refusal;
  throw new UserError(
    EXIT.unavailable,
    `no member can be reached.\n${reasons.map((reason) => `  ${reason}`).join("\n")}\n` +
      "Start one (npx quorate serve), or name the members with --endpoints host:port,host:port.",
  );
}

/** Calls `use` with the member at `endpoint`. */
export async function withMember<T>(
  endpoint: string,
  connection: Connection,
  use: (member: MemberClient) => Promise<T>,
): Promise<T> {
  const member = new MemberClient(endpoint, connection);
  try {
    return await use(member);
  } finally {
    member.close();
  }
}

export function withoutScheme(endpoint: string): string {
  return endpoint.replace(/^https?:\/\//, "");
}

/** gRPC can't wait longer than one of Node's timers, except without a limit. */
function deadlineIn(ms: number): number {
  return ms > TIMER_MS_MAX ? Infinity : Date.now() + ms;
}

const definition = loadDefinition();

function methodOf(service: Service, method: string): MethodDefinition<object, object> {
  const found = definition[service][method];
  if (found === undefined) throw new Error(`${service} has no method ${method}.`);
  return found;
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && "code" in error && "details" in error;
}

/** As in etcdctl, TLS is used for https endpoints, and for endpoints without a scheme if a certificate is given. */
function credentialsFor(endpoint: string, connection: Connection): Credentials {
  const { caFile, certFile, keyFile, skipVerification } = connection;
  const wantsTls = caFile !== null || certFile !== null || skipVerification;
  if (endpoint.startsWith("http://") || (!endpoint.startsWith("https://") && !wantsTls)) return null;
  return {
    ca: read("--cacert", caFile),
    key: read("--key", keyFile),
    cert: read("--cert", certFile),
    rejectUnauthorized: !skipVerification,
  };
}

function channelCredentials(
  tls: Credentials,
  { caFile, certFile, keyFile }: Connection,
  host: string,
): ChannelCredentials {
  if (tls === null) return credentials.createInsecure();
  const { ca, key, cert, rejectUnauthorized } = tls;
  try {
    return credentials.createSsl(ca, key, cert, {
      rejectUnauthorized,
      // The name that gRPC passes may be `NO_NAME`.
      checkServerIdentity: (_name, found) => (rejectUnauthorized ? checkServerIdentity(host, found) : undefined),
    });
  } catch (error) {
    const files = [caFile, certFile, keyFile].filter((file) => file !== null).join(", ");
    throw new UserError(
      EXIT.configuration,
      `These files can't be used together: ${files} (${errorText(error)}). --cacert and --cert are certificates in PEM format, and --key ` +
        "is the private key of --cert.",
    );
  }
}

function read(flag: string, file: string | null): Buffer | null {
  if (file === null) return null;
  try {
    return readFileSync(file);
  } catch (error) {
    throw new UserError(EXIT.configuration, `${flag} is ${file}, which can't be read: ${errorText(error)}.`);
  }
}
