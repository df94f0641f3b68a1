/**
 * A client of PostgreSQL that keeps committing numbered rows, and records which commits were acknowledged. It runs in the
 * lab's own process, and needs an address there and `trust` in pg_hba.conf.
 *
 * A commit that hangs does not hold up the next, which opens another connection. The gaps therefore show the outage of
 * the service, and not the client's timeout.
 */
import { connect, type Socket } from "node:net";
import type { Millis } from "../../src/core/model/duration.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";

const PORT = 5432;
const PROTOCOL_3 = 3 << 16;
/** A message has a byte for its type, and then its length, which counts itself. */
const HEADER_BYTES = 5;

export interface CommitterSettings {
  readonly host: string;
  /** The time between two attempts. */
  readonly intervalMs: Millis;
  /** A connection is closed after this long without an answer. */
  readonly timeoutMs: Millis;
  /** No attempt begins while so many are waiting. Each can cost the server a process. */
  readonly maxAttempts: number;
}

export interface Commit {
  readonly id: number;
  /** The monotonic times of the request and of its acknowledgement. */
  readonly sentAt: number;
  readonly acknowledgedAt: number;
}

export class Committer {
  /** In the order of their acknowledgements. */
  readonly commits: Commit[] = [];
  private readonly timer: NodeJS.Timeout;
  private idle: Session | undefined;
  private attempts = 0;
  private lastId = 0;

  constructor(private readonly settings: CommitterSettings) {
    this.timer = setInterval(() => void this.attempt(), settings.intervalMs).unref();
  }

  stop(): void {
    clearInterval(this.timer);
  }

  /** Returns the acknowledged commits that were requested after a monotonic time. */
  since(time: number): readonly Commit[] {
    return this.commits.filter(({ sentAt }) => sentAt > time);
  }

  /** Returns the longest time between two acknowledgements, of which the second came after a monotonic time. */
  longestGapMs(since: number): Millis {
    const times = this.commits.map(({ acknowledgedAt }) => acknowledgedAt);
    return Math.max(0, ...times.map((at, index) => (at > since ? at - (times[index - 1] ?? since) : 0)));
  }

  /** Returns the ids of the acknowledged commits that the database lacks. Rejects if it does not answer. */
  async findLost(): Promise<number[]> {
    const acknowledged = this.commits.map(({ id }) => id);
    const session = await Session.open(this.settings);
    const stored = new Set(await session.query("SELECT id FROM commits").finally(() => session.close()));
    return acknowledged.filter((id) => !stored.has(String(id)));
  }

  private async attempt(): Promise<void> {
    if (this.attempts >= this.settings.maxAttempts) return;
    this.attempts++;
    let session = this.idle;
    this.idle = undefined;
    try {
      session ??= await Session.open(this.settings);
      // A later attempt must not create the table again, which would hide its loss.
      if (this.commits.length === 0) await session.query("CREATE TABLE IF NOT EXISTS commits (id integer)");
      const id = ++this.lastId;
      const sentAt = monotonicMs();
      await session.query(`INSERT INTO commits VALUES (${id})`);
      this.commits.push({ id, sentAt, acknowledgedAt: monotonicMs() });
      this.keep(session);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      session?.close();
    } finally {
      this.attempts--;
    }
  }

  private keep(session: Session): void {
    this.idle?.close();
    this.idle = session;
  }
}

/** A connection that uses the simple queries of PostgreSQL's protocol. Every failure is a LabError. */
class Session {
  private input = Buffer.alloc(0);
  private rows: string[] = [];
  private answer: PromiseWithResolvers<string[]> | undefined;

  private constructor(private readonly socket: Socket) {
    socket.on("data", (bytes: Buffer) => this.receive(bytes));
    socket.on("error", ({ message }) => this.fail(message));
    for (const event of ["timeout", "close"]) socket.on(event, () => this.fail("no answer"));
  }

  static async open({ host, timeoutMs }: CommitterSettings): Promise<Session> {
    const session = new Session(connect({ host, port: PORT, timeout: timeoutMs, noDelay: true }).unref());
    await session.send("", Buffer.concat([int32(PROTOCOL_3), Buffer.from("user\0postgres\0\0")]));
    return session;
  }

  /** Resolves with the only column of each row, once the statement is committed. */
  query(statement: string): Promise<string[]> {
    return this.send("Q", Buffer.from(`${statement}\0`));
  }

  close(): void {
    this.socket.destroy();
  }

  private send(type: string, body: Buffer): Promise<string[]> {
    this.rows = [];
    this.answer = Promise.withResolvers();
    if (this.socket.destroyed) this.fail("the connection is closed");
    else this.socket.write(Buffer.concat([Buffer.from(type), int32(body.length + 4), body]));
    return this.answer.promise;
  }

  private receive(bytes: Buffer): void {
    this.input = Buffer.concat([this.input, bytes]);
    while (this.input.length >= HEADER_BYTES && this.input.length > this.input.readInt32BE(1)) {
      const end = 1 + this.input.readInt32BE(1);
      const type = this.input.toString("latin1", 0, 1);
      const body = this.input.subarray(HEADER_BYTES, end);
      this.input = this.input.subarray(end);
      // A DataRow begins with the number of columns, and the length of the first.
      if (type === "D") this.rows.push(body.toString("utf8", 2 + 4));
      else if (type === "E") this.fail(body.toString().replaceAll("\0", " "));
      else if (type === "Z") this.answer?.resolve(this.rows);
    }
  }

  private fail(reason: string): void {
    this.answer?.reject(new LabError(`PostgreSQL: ${reason}`));
    this.close();
  }
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}
