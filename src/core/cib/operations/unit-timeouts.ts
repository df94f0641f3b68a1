/**
 * The timeouts of operations on systemd units. A configured timeout always applies as it is. Without one, an operation
 * lasts while systemd works on the unit, up to a limit that follows from the unit's own timeouts.
 */
import { formatDuration, type Millis, parseDuration } from "../../model/duration.js";
import { mayBeUnit } from "../agent-traits.js";
import type { AgentName, Values } from "../configuration.js";

/** For what the unit's own timeouts do not cover, such as a start of Type=oneshot. */
const DEFAULT_TIMEOUT_MS: Millis = 100_000;
/** Stands for `infinity`, and leaves room for a unit that asks systemd for more time (EXTEND_TIMEOUT_USEC). */
const MIN_LIMIT_MS: Millis = 600_000;
/** systemd applies a timeout to each step of a job, such as ExecStop, SIGTERM and ExecStopPost (systemd.service(5)). */
const STEPS_PER_JOB = 3;
const JOBS = ["start", "stop"] as const;
type Job = (typeof JOBS)[number];

/** A service's own timeouts. Infinity if there is no limit. `startMs` is absent if that is merely the default of Type=oneshot. */
export interface UnitTimeouts {
  readonly startMs?: Millis;
  readonly stopMs: Millis;
}

/** Returns the timeout of a start or stop of a unit whose `options` have none. Undefined in any other case. */
export function defaultUnitTimeout(agent: AgentName, operation: string, options: Values): Millis | undefined {
  const isJob = agent.class === "systemd" && JOBS.some((job) => job === operation);
  return isJob && options.timeout === undefined ? DEFAULT_TIMEOUT_MS : undefined;
}

/** Returns the longest that a job lasts without a configured timeout. Only a service has `timeouts`. Always finite. */
export function jobLimitMs(job: Job, timeouts: UnitTimeouts | undefined): Millis {
  const ownMs = timeouts ? timeouts[`${job}Ms`] : Infinity;
  if (ownMs === undefined) return DEFAULT_TIMEOUT_MS;
  return ownMs === Infinity ? MIN_LIMIT_MS : Math.max(MIN_LIMIT_MS, STEPS_PER_JOB * ownMs);
}

/** Returns, for each job, the timeout that gives the longest limit among the units of a service. Undefined without any. */
export function longestTimeouts(all: readonly UnitTimeouts[]): UnitTimeouts | undefined {
  if (all.length === 0) return undefined;
  const longest = (job: Job) =>
    all.reduce((best, each) => {
      const gainMs = jobLimitMs(job, each) - jobLimitMs(job, best);
      const isLonger = gainMs === 0 ? (each[`${job}Ms`] ?? 0) > (best[`${job}Ms`] ?? 0) : gainMs > 0;
      return isLonger ? each : best;
    });
  return { ...longest("start"), stopMs: longest("stop").stopMs };
}

/** Returns the variable that tells the executor whether the `options` of a unit's operation set its timeout. */
export function timeoutOriginVariable(agent: AgentName, options: Values): Values {
  return mayBeUnit(agent) ? { CRM_meta_timeout_configured: String(options.timeout !== undefined) } : {};
}

/** Reads the result of `timeoutOriginVariable` from the parameters of an operation. */
export function hasConfiguredTimeout(params: Values): boolean {
  return params.CRM_meta_timeout_configured === "true";
}

/** Returns the variables that give a unit's readiness test the configured timeouts of start and stop. */
export function jobTimeoutVariables(agent: AgentName, optionsOfJob: (job: Job) => Values): Values {
  if (!mayBeUnit(agent)) return {};
  return Object.fromEntries(JOBS.map((job) => [`CRM_meta_${job}_timeout`, optionsOfJob(job).timeout ?? ""]));
}

/** Returns a clause for the plan of a change. `params` contain the result of `jobTimeoutVariables`. */
export function describeTimeouts(unit: string, timeouts: UnitTimeouts | undefined, params: Values): string {
  const [start, stop] = JOBS.map((job) => describeLimit(job, timeouts, params));
  return `${unit} gets at most ${start} and ${stop}`;
}

function describeLimit(job: Job, timeouts: UnitTimeouts | undefined, params: Values): string {
  const configuredMs = parseDuration(params[`CRM_meta_${job}_timeout`] ?? "");
  const ownMs = timeouts?.[`${job}Ms`];
  const limit = `${formatDuration(configuredMs ?? jobLimitMs(job, timeouts))} to ${job}`;
  if (ownMs === undefined) return limit;
  const name = job === "start" ? "TimeoutStartSec" : "TimeoutStopSec";
  const setting = `${name}=${ownMs === Infinity ? "infinity" : formatDuration(ownMs)}`;
  if (configuredMs === undefined) return `${limit} (the default for ${setting})`;
  if (configuredMs >= ownMs) return `${limit} (as configured)`;
  const consequence =
    job === "start" ? "a slower start fails" : "a slower stop can get the node fenced or block the unit";
  return `${limit} (warning: configured below ${setting}, so ${consequence})`;
}
