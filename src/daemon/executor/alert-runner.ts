/**
 * Runs alert agents in the background.
 *
 * Runs for the same alert and recipient are serialised in event order, and at most eight run concurrently. If the queue
 * overflows, the oldest entries are dropped and their number is logged. As in Pacemaker, agents run as `hacluster`,
 * provided that the user exists and the daemon is root.
 */
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { type AlertRun, alertVariables } from "../../core/alerts/alert-runs.js";
import { userIds } from "../accounts.js";
import type { WorkerLogger } from "../log.js";
import { type AgentEnd, runAgent } from "./agent-process.js";
import { exitReason } from "./exit-reason.js";

const AT_ONCE = 8;
const MOST_WAITING = 200;
const USER = "hacluster";
const DATE_TIMEOUT_MS = 5000;

export class AlertRunner {
  private waiting: AlertRun[] = [];
  private readonly busy = new Set<string>();
  private leftOut = 0;

  constructor(private readonly logger: WorkerLogger) {}

  run(run: AlertRun): void {
    this.waiting.push(run);
    if (this.waiting.length > MOST_WAITING) {
      this.waiting.shift();
      this.leftOut += 1;
    }
    this.begin();
  }

  private begin(): void {
    while (this.busy.size < AT_ONCE) {
      const next = this.waiting.find((run) => !this.busy.has(nameOf(run)));
      if (!next) return;
      this.waiting = this.waiting.filter((run) => run !== next);
      this.busy.add(nameOf(next));
      void this.carryOut(next).then(() => {
        this.busy.delete(nameOf(next));
        this.begin();
      });
    }
  }

  private async carryOut(run: AlertRun): Promise<void> {
    const end = await alertEnd(run);
    const { alert, recipient, timeoutMs } = run;
    if (end.kind !== "exited" || end.rc !== 0)
      this.logger.warn(
        { alert, recipient },
        `alert ${nameOf(run)} failed: ${exitReason(end, timeoutMs) || "no reason given"}`,
      );
    if (this.leftOut === 0 || this.waiting.length > 0) return;
    this.logger.warn(`${this.leftOut} alerts were left out: more happened than their programs could take`);
    this.leftOut = 0;
  }
}

function nameOf({ alert, recipient }: AlertRun): string {
  return recipient === "" ? alert : `${alert} to ${recipient}`;
}

async function alertEnd({ path, timeoutMs, time, timestampFormat, environment }: AlertRun): Promise<AgentEnd> {
  const timestamps = alertVariables({
    timestamp: await formatted(time, timestampFormat),
    timestamp_epoch: String(Math.floor(time / 1000)),
    timestamp_usec: String(Math.round((time % 1000) * 1000)),
  });
  const variables = { PATH: SEARCH_PATH, LC_ALL: "C", ...environment, ...timestamps };
  const run = { path, args: [], environment: variables, input: "", timeoutMs };
  const user = process.getuid?.() === 0 ? await userIds(USER).catch((error: Error) => error) : undefined;
  // A failed lookup must not make the program run as root.
  if (user instanceof Error) return { kind: "not-run", code: "EAGAIN", why: user.message };
  const end = await runAgent({ ...run, ...(user ? { user } : {}) });
  // EINVAL means that the user is not mapped in this user namespace. Fall back to the daemon's user.
  return user && end.kind === "not-run" && end.code === "EINVAL" ? runAgent(run) : end;
}

/** Formats with date(1), since `timestamp-format` uses its syntax. */
async function formatted(time: number, format: string): Promise<string> {
  const { TZ } = process.env;
  const end = await runAgent({
    path: "date",
    args: [`--date=@${(time / 1000).toFixed(3)}`, `+${format}`],
    environment: { PATH: SEARCH_PATH, LC_ALL: "C", ...(TZ === undefined ? {} : { TZ }) },
    input: "",
    timeoutMs: DATE_TIMEOUT_MS,
  });
  return end.kind === "exited" && end.rc === 0 ? end.stdout.replace(/\n$/, "") : "";
}
