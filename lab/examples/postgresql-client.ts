/** A client that writes to PostgreSQL through the virtual IP, and finds out whether a committed row was lost. */
import { setTimeout as delay } from "node:timers/promises";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { recordViolation } from "../common/safety.js";
import type { Machine } from "../namespaces/machine.js";
import type { Site } from "./site.js";

export const VIP = "198.18.0.100";
export const PASSWORD = "secret";
const TIMEOUT_MS = 120_000;
export const AS_POSTGRES = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "env", "--chdir=/"];
const SCHEMA = `SET synchronous_commit = local; CREATE ROLE app LOGIN PASSWORD '${PASSWORD}';
CREATE TABLE orders (id int PRIMARY KEY); GRANT ALL ON orders TO app`;

/** Creates /run/postgresql, as Debian does at boot through tmpfiles.d. */
export async function createSocketDirectory(machine: Machine): Promise<void> {
  await machine.runOrFail(["install", "-d", "-o", "postgres", "/run/postgresql"]);
}

/** Creates the role and the table that `Writer` uses. */
export async function createSchema(primary: Machine): Promise<void> {
  await primary.runOrFail([...AS_POSTGRES, "psql", "--command", SCHEMA]);
}

export async function checkRows(site: Site, writer: Writer, event: string): Promise<void> {
  await writer.waitForCommits();
  const committed = [...writer.committed];
  const stored = new Set((await site.client.runOrFail(psql("SELECT id FROM orders"))).split("\n").map(Number));
  const lost = committed.filter((id) => !stored.has(id));
  if (lost.length > 0) recordViolation(`${lost.length} committed rows were lost after the ${event}`);
  site.expect(`rows lost after the ${event}, of ${committed.length} committed`, lost.length, 0);
}

function psql(statement: string): string[] {
  const target = `host=${VIP} user=app password=${PASSWORD} dbname=postgres connect_timeout=3 tcp_user_timeout=3000`;
  return ["psql", "--no-psqlrc", "--no-align", "--tuples-only", "--command", statement, `${target} keepalives_idle=1`];
}

/** Inserts numbered rows through the VIP, and records those whose commit was confirmed. */
export class Writer {
  readonly committed: number[] = [];
  private isStopped = false;
  private readonly finished: Promise<void>;

  constructor(private readonly machine: Machine) {
    this.finished = this.write();
  }

  /** Waits for several more commits, so that they cannot all have been in flight before the call. */
  async waitForCommits(): Promise<void> {
    const wanted = this.committed.length + 5;
    for (const deadline = monotonicMs() + TIMEOUT_MS; this.committed.length < wanted; await delay(50)) {
      if (monotonicMs() > deadline) throw new LabError(`the database at ${VIP} does not accept writes`);
    }
  }

  stop(): Promise<void> {
    this.isStopped = true;
    return this.finished;
  }

  private async write(): Promise<void> {
    for (let id = 1; !this.isStopped; id++) {
      const { code } = await this.machine.run(psql(`INSERT INTO orders VALUES (${id})`));
      if (code === 0) this.committed.push(id);
      await delay(code === 0 ? 20 : 200);
    }
  }
}
