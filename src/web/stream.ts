/** Server-sent events for the dashboard. Each event is complete, so a slow reader simply skips to the newest one. */
import type { ServerResponse } from "node:http";
import type { Analyst } from "./analysis.js";
import { availabilityOf, incidentsOf } from "./documents.js";
import type { Feed } from "./feed.js";
import type { Snapshot } from "./snapshot.js";

export const MAX_STREAMS = 100;
const INTERVAL_MS = 200;
/** An idle stream gets a comment with the server's time this often, so that clients can tell it from a lost one. */
const HEARTBEAT_MS = 700;
const STALL_TIMEOUT_MS = 15_000;

interface Sent {
  readonly event: Buffer | undefined;
  readonly time: number;
}

export class Streams {
  private readonly clients = new Map<ServerResponse, Sent>();
  private timer: NodeJS.Timeout | undefined;
  private event: Buffer | undefined;
  /** The snapshot or error of the newest event, which may still be in preparation. */
  private source: Snapshot | string | undefined;
  private isPreparing = false;

  constructor(
    private readonly feed: Pick<Feed, "read">,
    private readonly overviews: Pick<Analyst, "analyse">,
  ) {}

  get isFull(): boolean {
    return this.clients.size >= MAX_STREAMS;
  }

  /** Adds a client to the event stream. The caller has written the headers. */
  add(response: ServerResponse): void {
    response.write("retry: 1000\n\n");
    // Events are not kept up to date while nobody listens.
    if (this.clients.size === 0) this.event = this.source = undefined;
    this.clients.set(response, { event: undefined, time: performance.now() });
    this.timer ??= setInterval(() => this.broadcast(), INTERVAL_MS).unref();
    // A pipelined response that never got its turn emits no close event, but its request's socket does.
    response.req.socket.once("close", () => this.clients.delete(response));
    this.broadcast();
  }

  /** Brings the event up to date, and sends it to the clients. `now` is in milliseconds, by the monotonic clock. */
  broadcast(now = performance.now()): void {
    if (this.clients.size === 0) return;
    this.refresh();
    this.send(now);
  }

  private send(now: number): void {
    const { event } = this;
    for (const [response, sent] of this.clients) {
      const age = now - sent.time;
      if (response.writableNeedDrain) {
        if (age > STALL_TIMEOUT_MS) response.req.socket.destroy();
      } else if (sent.event !== event || age > HEARTBEAT_MS) {
        response.write(`: ${Date.now()}\n\n`);
        if (event && sent.event !== event) response.write(event);
        this.clients.set(response, { event, time: now });
      }
    }
  }

  /** Starts preparing the next event if the state has changed. The previous event stays current meanwhile. */
  private refresh(): void {
    const { snapshot, error } = this.feed.read();
    if (this.source === (snapshot ?? error) || (snapshot && this.isPreparing)) return;
    this.source = snapshot ?? error;
    if (snapshot) void this.prepare(snapshot);
    else this.event = errorEvent(error);
  }

  private async prepare(snapshot: Snapshot): Promise<void> {
    this.isPreparing = true;
    let event: Buffer;
    try {
      const overview = await this.overviews.analyse(snapshot, "overview");
      const incidents = JSON.stringify(incidentsOf(snapshot));
      const availability = JSON.stringify(availabilityOf(snapshot));
      const fields = `"overview":${overview},"incidents":${incidents},"availability":${availability}`;
      event = Buffer.from(`data: {"connected":true,${fields}}\n\n`);
    } catch (error) {
      event = errorEvent((error as Error).message);
    }
    this.isPreparing = false;
    if (this.source !== snapshot) return;
    this.event = event;
    this.send(performance.now());
  }
}

function errorEvent(error: string): Buffer {
  return Buffer.from(`data: ${JSON.stringify({ connected: false, error })}\n\n`);
}
