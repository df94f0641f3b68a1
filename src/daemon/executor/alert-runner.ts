/**
 * Runs alert agents in the background.
 *
 * Runs for the same alert and recipient are serialised in event order, and at most eight run concurrently. If the queue
 * overflows, the oldest entries are dropped and their number is logged. As in Pacemaker, agents run as `hacluster`,
 * provided that the user exists and the daemon is root.
 */

import { readFileSync } from "node:fs";
import { AGENT_PATH } from "../../agents/agent-files.js";
import { type AgentResult, runAgent } from "../../agents/agent-process.js";
import { asUser, type User } from "../../agents/as-user.js";
import { CREDENTIAL_NAME, valueMask } from "../../core/access/secret-masking.js";
import { type AlertRun, alertVariables } from "../../core/alerts/alert-runs.js";
import type { AlertResult } from "../../core/alerts/failures.js";
import { unlessCode } from "../../linux/errors.js";
import { quoteLine } from "../diagnosis/quoting.js";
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

  constructor(
    private readonly logger: WorkerLogger,
    private readonly report: (result: AlertResult) => void,
  ) {}

  run(run: AlertRun): void {
    this.queue.push(run);
    if (this.queue.length > MAX_QUEUED) {
      this.queue.shift();
      this.droppedCount += 1;
    }
    this.startQueued();
  }

  /** Bypasses the queue. Never rejects. */
  async runNow(run: AlertRun): Promise<AlertResult> {
    const { alert, recipient, topic } = run;
    const error = describeFailure(await runAlertAgent(run), run);
    if (error !== undefined) this.logger.warn({ alert, recipient }, `alert ${formatAlert(run)} failed: ${error}`);
    const result = { alert, recipient, topic, ...(error !== undefined && { error }) };
    this.report(result);
    return result;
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
    await this.runNow(run);
    if (this.droppedCount === 0 || this.queue.length > 0) return;
    this.logger.warn(`${this.droppedCount} alerts were dropped because the alert agents could not keep up`);
    this.droppedCount = 0;
  }
}

/** Undefined after a success. The exit codes are not those of OCF: curl's 7, for example, is an error. */
function describeFailure(result: AgentResult, { timeoutMs, environment }: AlertRun): string | undefined {
  const secrets = Object.entries(environment).flatMap(([name, value]) => (CREDENTIAL_NAME.test(name) ? value : []));
  if (result.kind !== "exited") return valueMask(secrets)(exitReason(result, timeoutMs));
  if (result.rc === 0) return undefined;
  const lastLine = (result.stderr.trim() || result.stdout.trim()).split("\n").at(-1);
  return `exit code ${result.rc}${lastLine ? `: ${quoteLine(lastLine, secrets)}` : ""}`;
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
  const user = await findAlertUser().catch((error: Error) => error);
  // A failed lookup must not make the program run as root.
  if (user instanceof Error) return { kind: "not-run", code: "EAGAIN", reason: user.message };
  const own = { command: [path], environment: variables };
  const program = user ? asUser(user, own) : own;
  const [executable = "", ...args] = program.command;
  return runAgent({ path: executable, args, environment: program.environment, input: "", timeoutMs });
}

/** Undefined if the daemon is not root, or if its user namespace has no such user. */
async function findAlertUser(): Promise<User | undefined> {
  const account = process.getuid?.() === 0 ? await userIds(CLUSTER_USER) : undefined;
  if (!account || !isMappedUser(account.uid)) return undefined;
  return { name: CLUSTER_USER, uid: account.uid, group: String(account.gid), home: account.home };
}

/** See user_namespaces(7). A kernel without them has no map. */
function isMappedUser(uid: number): boolean {
  const map = unlessCode(["ENOENT"], () => readFileSync("/proc/self/uid_map", "utf8"));
  if (map === undefined) return true;
  const ranges = [...map.matchAll(/(\d+) +\d+ +(\d+)/g)];
  return ranges.some(([, first, count]) => uid >= Number(first) && uid < Number(first) + Number(count));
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
