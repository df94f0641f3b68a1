/** Server-sent events for the dashboard. Each event is complete, so a slow reader simply skips to the newest one. */
import type { ServerResponse } from "node:http";
import { incidentsOf, overviewOf } from "./documents.js";
import type { Feed, Reading } from "./feed.js";

export const MAX_STREAMS = 100;
const INTERVAL_MS = 200;
/** The last event is repeated this often, so that clients can tell an idle server from a lost one. */
const REPEAT_MS = 5000;
const STALL_TIMEOUT_MS = 15_000;

interface Sent {
  readonly event: Buffer;
  readonly time: number;
}

export class Streams {
  private readonly clients = new Map<ServerResponse, Sent | undefined>();
  private timer: NodeJS.Timeout | undefined;
  private errorEvent: { readonly error: string; readonly event: Buffer } | undefined;

  constructor(private readonly feed: Pick<Feed, "read">) {}

  get isFull(): boolean {
    return this.clients.size >= MAX_STREAMS;
  }

  /** The caller has written the headers. */
  add(response: ServerResponse): void {
    response.write("retry: 1000\n\n");
    this.clients.set(response, undefined);
    this.timer ??= setInterval(() => this.broadcast(), INTERVAL_MS).unref();
    // A pipelined response that never got its turn emits no close event, but its request's socket does.
    response.req.socket.once("close", () => this.clients.delete(response));
    this.broadcast();
  }

  /** `now` is in milliseconds, by the monotonic clock. */
  broadcast(now = performance.now()): void {
    if (this.clients.size === 0) return;
    const event = this.eventFor(this.feed.read());
    for (const [response, sent] of this.clients) {
      const age = sent ? now - sent.time : 0;
      if (response.writableNeedDrain) {
        if (age > STALL_TIMEOUT_MS) response.req.socket.destroy();
      } else if (sent?.event !== event || age > REPEAT_MS) {
        response.write(event);
        this.clients.set(response, { event, time: now });
      }
    }
  }

  private eventFor({ snapshot, error }: Reading): Buffer {
    if (snapshot) {
      return snapshot.cached("event", () =>
        encode({ connected: true, overview: overviewOf(snapshot), incidents: incidentsOf(snapshot) }),
      );
    }
    if (this.errorEvent?.error !== error)
      this.errorEvent = { error, event: encode({ connected: false, error, overview: null, incidents: [] }) };
    return this.errorEvent.event;
  }
}

function encode(data: object): Buffer {
  return Buffer.from(`data: ${JSON.stringify(data)}\n\n`);
}
