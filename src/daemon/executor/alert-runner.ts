/**
 * Runs alert agents in the background.
 *
 * Runs for the same alert and recipient are serialised in event order, and at most eight run concurrently. If the queue
 * overflows, the oldest entries are dropped and their number is logged. An agent runs as the user of its alert,
 * or not at all.
 */

import { join } from "node:path";
import { AGENT_PATH, PACKAGE_ROOT } from "../../agents/agent-files.js";
import { type AgentResult, runAgent } from "../../agents/agent-process.js";
import { asUser, ownAccountVariables, type User } from "../../agents/as-user.js";
import { findDefaultUser } from "../../agents/default-user.js";
import { alertRunSecrets, valueMask } from "../../core/access/secret-masking.js";
import { type AlertRun, alertVariables } from "../../core/alerts/alert-runs.js";
import type { AlertResult, AlertTestResult } from "../../core/alerts/failures.js";
import { NAMED_AGENTS, ownAgentOf } from "../../core/cib/alert-agents.js";
import { ALERT_USER } from "../../core/cib/alert-users.js";
import { quoteLine } from "../diagnosis/quoting.js";
import type { WorkerLogger } from "../log.js";
import { lookUpUser } from "../system/accounts.js";
import { exitReason } from "./exit-reason.js";

const MAX_CONCURRENT = 8;
const MAX_QUEUED = 200;
const DATE_TIMEOUT_MS = 5000;
/** See alert-agents/lib/curl.sh. In another program, this exit code can mean anything. */
const EXIT_REFUSED = 110;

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
  async runNow(run: AlertRun): Promise<AlertTestResult> {
    const { alert, recipient, topic, label, receipt } = run;
    const { user, error, isRefused } = await attempt(run);
    if (error !== undefined) this.logger.warn({ alert, user }, `alert ${label} failed: ${error}`);
    const failure = error === undefined ? {} : { error };
    this.report({ alert, recipient, topic, ...(receipt && { receipt }), ...(isRefused && { isRefused }), ...failure });
    return { label, user, ...failure };
  }

  private startQueued(): void {
    while (this.busyRecipients.size < MAX_CONCURRENT) {
      const next = this.queue.find((run) => !this.busyRecipients.has(queueKey(run)));
      if (!next) return;
      this.queue = this.queue.filter((run) => run !== next);
      this.busyRecipients.add(queueKey(next));
      void this.execute(next).then(() => {
        this.busyRecipients.delete(queueKey(next));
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

/**
 * Returns why an alert agent has failed, or undefined after a success. The exit codes are not those of OCF: curl's 7,
 * for example, is an error.
 */
function describeFailure(result: AgentResult, run: AlertRun): string | undefined {
  if (result.kind === "not-run") return exitReason(result, run.timeoutMs);
  const secrets = alertRunSecrets(run);
  // Masking comes first, because the part of a secret that a truncation leaves would not be recognised.
  if (result.kind !== "exited")
    return exitReason({ ...result, stderr: valueMask(secrets)(result.stderr) }, run.timeoutMs);
  if (result.rc === 0) return undefined;
  const lastLine = (result.stderr.trim() || result.stdout.trim()).split("\n").at(-1);
  return `exit code ${result.rc}${lastLine ? `: ${quoteLine(lastLine, secrets)}` : ""}`;
}

function queueKey({ alert, recipient }: AlertRun): string {
  return `${alert} ${recipient}`;
}

interface Attempt {
  readonly user: string;
  readonly error: string | undefined;
  readonly isRefused?: boolean;
}

async function attempt(run: AlertRun): Promise<Attempt> {
  const user = await findAlertUser(run.user).catch((error: Error) => error);
  // A failed lookup must not make the program run as root.
  if (user instanceof Error) return { user: run.user, error: user.message };
  const result = await runAlertAgent(run, user);
  return {
    user: user?.name ?? `uid ${process.getuid?.()}`,
    error: describeFailure(result, run),
    isRefused: result.kind === "exited" && result.rc === EXIT_REFUSED && ownAgentOf(run) !== undefined,
  };
}

async function runAlertAgent(
  { alert, path, timeoutMs, time, timestampFormat, environment }: AlertRun,
  user: User | undefined,
): Promise<AgentResult> {
  const timestamps = alertVariables({
    timestamp: await formatTimestamp(time, timestampFormat),
    timestamp_epoch: String(Math.floor(time / 1000)),
    timestamp_usec: String(Math.round((time % 1000) * 1000)),
  });
  const account = user ? {} : ownAccountVariables();
  const variables = { PATH: AGENT_PATH, LC_ALL: "C", ...account, ...environment, ...timestamps };
  const own = { command: [findProgram(path)], environment: variables };
  const program = user ? asUser(user, own) : own;
  const [executable = "", ...args] = program.command;
  const scope = { kind: "alert", owner: alert } as const;
  return runAgent({ path: executable, args, environment: program.environment, input: "", timeoutMs, scope });
}

function findProgram(path: string): string {
  return NAMED_AGENTS.includes(path) ? join(PACKAGE_ROOT, "alert-agents", ownAgentOf({ path }) ?? "") : path;
}

/** Returns undefined if the agent runs as the daemon's own user. Rejects if the account cannot be found. */
async function findAlertUser(name: string): Promise<User | undefined> {
  if (name === ALERT_USER) return findDefaultUser(ALERT_USER, lookUpUser);
  const user = await lookUpUser(name);
  if (!user) throw new Error(`user ${name} does not exist`);
  return user.uid === process.getuid?.() ? undefined : user;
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
