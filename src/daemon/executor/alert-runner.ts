/**
 * Runs alert agents in the background.
 *
 * Runs for the same alert and recipient are serialised in event order, and at most eight run concurrently. If the queue
 * overflows, the oldest entries are dropped and their number is logged. As in Pacemaker, agents run as `hacluster`,
 * provided that the user exists and the daemon is root.
 */
import { AGENT_PATH } from "../../agents/agent-files.js";
import { type AgentResult, runAgent } from "../../agents/agent-process.js";
import { type AlertRun, alertVariables } from "../../core/alerts/alert-runs.js";
import type { WorkerLogger } from "../log.js";
import { CLUSTER_USER, userIds } from "../system/accounts.js";
import { exitReason } from "./exit-reason.js";

const MAX_CONCURRENT = 8;
const MAX_QUEUED = 200;
const DATE_TIMEOUT_MS = 5000;

export class AlertRunner {
  private queue: AlertRun[] = [];
  private readonly busyRecipients = new Set<string>();
  private droppedCount = 0;

  constructor(private readonly logger: WorkerLogger) {}

  run(run: AlertRun): void {
    this.queue.push(run);
    if (this.queue.length > MAX_QUEUED) {
      this.queue.shift();
      this.droppedCount += 1;
    }
    this.startQueued();
  }

  private startQueued(): void {
    while (this.busyRecipients.size < MAX_CONCURRENT) {
      const next = this.queue.find((run) => !this.busyRecipients.has(formatAlert(run)));
      if (!next) return;
      this.queue = this.queue.filter((run) => run !== next);
      this.busyRecipients.add(formatAlert(next));
      void this.execute(next).then(() => {
        this.busyRecipients.delete(formatAlert(next));
        this.startQueued();
      });
    }
  }

  private async execute(run: AlertRun): Promise<void> {
    const result = await runAlertAgent(run);
    const { alert, recipient, timeoutMs } = run;
    if (result.kind !== "exited" || result.rc !== 0)
      this.logger.warn(
        { alert, recipient },
        `alert ${formatAlert(run)} failed: ${exitReason(result, timeoutMs) || "no reason given"}`,
      );
    if (this.droppedCount === 0 || this.queue.length > 0) return;
    this.logger.warn(`${this.droppedCount} alerts were dropped because the alert agents could not keep up`);
    this.droppedCount = 0;
  }
}

function formatAlert({ alert, recipient }: AlertRun): string {
  return recipient === "" ? alert : `${alert} to ${recipient}`;
}

async function runAlertAgent({ path, timeoutMs, time, timestampFormat, environment }: AlertRun): Promise<AgentResult> {
  const timestamps = alertVariables({
    timestamp: await formatTimestamp(time, timestampFormat),
    timestamp_epoch: String(Math.floor(time / 1000)),
    timestamp_usec: String(Math.round((time % 1000) * 1000)),
  });
  const variables = { PATH: AGENT_PATH, LC_ALL: "C", ...environment, ...timestamps };
  const run = { path, args: [], environment: variables, input: "", timeoutMs };
  const user = process.getuid?.() === 0 ? await userIds(CLUSTER_USER).catch((error: Error) => error) : undefined;
  // A failed lookup must not make the program run as root.
  if (user instanceof Error) return { kind: "not-run", code: "EAGAIN", reason: user.message };
  const result = await runAgent({ ...run, ...(user ? { user } : {}) });
  // EINVAL means that the user is not mapped in this user namespace. Fall back to the daemon's user.
  return user && result.kind === "not-run" && result.code === "EINVAL" ? runAgent(run) : result;
}

/** Formats with date(1), since `timestamp-format` uses its syntax. */
async function formatTimestamp(time: number, format: string): Promise<string> {
  const { TZ } = process.env;
  const result = await runAgent({
    path: "date",
    args: [`--date=@${(time / 1000).toFixed(3)}`, `+${format}`],
    environment: { PATH: AGENT_PATH, LC_ALL: "C", ...(TZ === undefined ? {} : { TZ }) },
    input: "",
    timeoutMs: DATE_TIMEOUT_MS,
  });
  return result.kind === "exited" && result.rc === 0 ? result.stdout.replace(/\n$/, "") : "";
}
