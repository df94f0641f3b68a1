/**
 * Gathers the facts for a prediction (core/change). The first prediction uses only the cluster state. The nodes are
 * asked for more only if a running service is affected, or if a health check, a unit or a proxy is redefined.
 */

import { EXPOSED_PATH_RC, PathAudit } from "../../../agents/path-audit.js";
import { isSystemdRunning } from "../../../agents/systemd/unit-name.js";
import type { Change } from "../../../core/change/change.js";
import type { Impact } from "../../../core/change/consequence.js";
import { checkTrials } from "../../../core/change/health-checks.js";
import { applyChanges, isInterruption, predictImpact } from "../../../core/change/predict.js";
import { readinessTrials, type Trial } from "../../../core/change/trials.js";
import { traitsOf } from "../../../core/cib/agent-traits.js";
import { haproxyResources, serverStatesOf } from "../../../core/cib/health/server-states.js";
import { listPrivilegedPaths, type PrivilegedPath } from "../../../core/cib/privileged-paths.js";
import { listSetups } from "../../../core/cib/setups/setups.js";
import { groupBy } from "../../../core/model/collections.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { type NodeName, primitiveId, sortedNames } from "../../../core/model/names.js";
import { describeExitCode, OcfRc } from "../../../core/model/ocf.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { TrialFailure } from "../../../core/services/forecast.js";
import { type BackendServer, backendServers } from "../../../status/health/backends.js";
import { buildStatusModel } from "../../../status/model.js";
import { CommandError, ignoring } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeActivity } from "../activity.js";
import { stateWithFreshReadiness } from "../readiness.js";
import type { SessionServices } from "../session-services.js";
import { type CheckNote, printCheckNotes } from "./check-notes.js";
import { waitUntilQuiet } from "./wait.js";

const SETTLE_TIMEOUT_MS: Millis = 10_000;

/** A prediction that fails is reported, but never stands in the way: the change may be the repair. */
export async function assess(session: SessionServices, changes: readonly Change[]): Promise<Impact> {
  if (changes.every(({ kind }) => kind === "local")) return [];
  const state = await session.recentState().catch((error: unknown) => {
    // A daemon that does not answer can still be stopped, and a user who may not read the status may still write.
    const isStop = changes.some(({ kind }) => kind === "stop-nodes");
    if (error instanceof CommandError && (error.exitCode !== ExitCode.disconnected || isStop)) return undefined;
    throw error;
  });
  if (!state) return [];
  const files: Impact[] = [];
  for (const update of changes.flatMap((change) => (change.kind === "roll-out-files" ? change.files : [])))
    files.push(await (await import("./files.js")).overwrittenFiles(session, state, update));
  for (const file of changes.flatMap((change) => (change.kind === "restore-backup" && change.files?.current) || []))
    files.push(await (await import("./files.js")).restoredFile(session, state, file));
  try {
    return [...files.flat(), ...(await predict(session, state, changes))];
  } catch (error) {
    if (error instanceof CommandError) throw error;
    session.warn(`cannot predict the impact of this change: ${errorSummary(error)}`);
    return files.flat();
  }
}

async function predict(session: SessionServices, initial: ClusterState, changes: readonly Change[]): Promise<Impact> {
  const { force, dryRun, isTool } = session.options;
  let state = initial;
  let impact = predictImpact(state, changes, [], Date.now());
  const isUnplannedStop = impact.some(({ kind, severity }) => kind === "stop" && severity === "harmful");
  const startsSomething = impact.some(({ kind }) => ["move", "restart", "cannot-start"].includes(kind));
  // Fencing is often urgent, and a check would wait for the very node that hangs.
  const isUrgent = changes.some(({ kind }) => kind === "fence" || kind === "confirm-fenced" || kind === "force-quorum");
  if (!force && !isTool && !isUrgent && (isUnplannedStop || startsSomething)) {
    // The previous command of a script may still be starting something that this change relies on.
    if (isUnplannedStop && describeActivity(state) !== undefined)
      await waitUntilQuiet(session, describeActivity, SETTLE_TIMEOUT_MS).catch(ignoring());
    state = await stateWithFreshReadiness(session);
    impact = predictImpact(state, changes, [], Date.now());
  }
  const changed = applyChanges(state, changes, Date.now());
  let exposures = await findExposedPaths(state, changed);
  // A trial could run the very file that is refused.
  if (!force && exposures.length === 0) {
    const checksAll = dryRun || impact.some((each) => each.kind === "reload" || isInterruption(each));
    const setupParts = listSetups(changed.revision.configuration).flatMap(({ resources }) => resources);
    const isAlwaysTried = ({ operation: { agent, resource } }: Trial) =>
      agent.class === "systemd" || traitsOf(agent).role === "proxy" || setupParts.some(({ id }) => id === resource);
    const trials = await runTrials(session, [
      ...readinessTrials(state, changed, Date.now()).filter((check) => checksAll || (!isTool && isAlwaysTried(check))),
      ...checkTrials(state, changed, Date.now()),
    ]);
    exposures = trials.exposures;
    if (trials.failures.length > 0) impact = predictImpact(state, changes, trials.failures, Date.now());
  }
  return [...exposures, ...emptiedBackends(state, changed), ...impact];
}

/** Examines the new paths on this node. The agents of checks and proxies examine them on the other nodes. */
async function findExposedPaths(before: ClusterState, after: ClusterState): Promise<Impact> {
  const pathsOf = ({ revision }: ClusterState) =>
    listPrivilegedPaths(revision.configuration).filter(
      ({ mayBelongToUnit }) => !(mayBelongToUnit && isSystemdRunning()),
    );
  const keyOf = ({ path, user = "root" }: PrivilegedPath) => `${user} ${path}`;
  const known = new Set(pathsOf(before).map(keyOf));
  const added = pathsOf(after).filter((each) => !known.has(keyOf(each)));
  if (added.length === 0) return [];
  return (await new PathAudit().run(added)).map((reason) => exposedPath(before.self, reason));
}

function exposedPath(node: NodeName, reason: string): Impact[number] {
  return { kind: "exposed-path", node, reason, severity: "dangerous" };
}

interface TrialResults {
  readonly failures: readonly TrialFailure[];
  readonly exposures: Impact;
}

/** Each node runs its checks one after the other. A check that cannot run or does not finish proves nothing. */
async function runTrials(session: SessionServices, checks: readonly Trial[]): Promise<TrialResults> {
  const exposures: Impact[number][] = [];
  const notes: CheckNote[] = [];
  const checkNode = async (name: string) => {
    const failures: TrialFailure[] = [];
    for (const { node, operation, kind } of checks.filter((check) => check.node === name)) {
      const result = await session.runForcedOperation({ kind: "check-resource", node, operation }).catch(ignoring());
      if (!result || result.timedOut) continue;
      if (operation.agent.provider === "quorate" && result.rc === EXPOSED_PATH_RC) {
        exposures.push(exposedPath(node, result.reason));
        continue;
      }
      const hasNotes = operation.agent.class === "systemd" || traitsOf(operation.agent).role === "proxy";
      if (hasNotes && result.rc === OcfRc.ok && result.reason) notes.push({ node, text: result.reason });
      const hasFailed = kind === "check" ? result.rc === OcfRc.degraded : !PASSING_CODES.includes(result.rc);
      if (!hasFailed) continue;
      failures.push({
        kind,
        resource: primitiveId(operation.resource),
        node,
        reason: result.reason || describeExitCode(result.rc),
      });
    }
    return failures;
  };
  const failures = await Promise.all([...new Set(checks.map(({ node }) => node))].map(checkNode));
  if (!session.options.isTool) printCheckNotes(session, notes);
  return { failures: failures.flat(), exposures };
}

const PASSING_CODES: readonly number[] = [OcfRc.ok, OcfRc.degraded, OcfRc.unimplemented, OcfRc.notRunning];

/** Finds the backends of HAProxy whose last usable server a change takes out of service. */
function emptiedBackends(before: ClusterState, after: ClusterState): Impact {
  if (overridesText(before) === overridesText(after)) return [];
  const remaining = serversByBackend(after);
  return [...serversByBackend(before)].flatMap(([key, servers]) => {
    const [{ resource, backend }] = servers as [BackendServer];
    const served = remaining.get(key)?.flatMap(usableOn);
    const nodes = sortedNames(new Set(servers.flatMap(usableOn))).filter((node) => served && !served.includes(node));
    return nodes.length > 0
      ? ({ kind: "empty-backend", resource, backend, nodes, severity: "dangerous" } as const)
      : [];
  });
}

function overridesText({ revision: { configuration } }: ClusterState): string {
  return haproxyResources(configuration)
    .map((resource) => serverStatesOf(resource, configuration) ?? "")
    .join("\n");
}

function serversByBackend(state: ClusterState): Map<string, BackendServer[]> {
  return groupBy(
    backendServers(buildStatusModel(state, Date.now())),
    ({ resource, backend }) => `${resource} ${backend}`,
  );
}

/** A server counts only once the node has enabled it, and no longer once its drain is configured. */
function usableOn({ override, reports }: BackendServer): NodeName[] {
  if (override.state !== undefined) return [];
  return reports.flatMap(({ node, state, health, weight }) =>
    state === "ready" && health !== "down" && (override.weight ?? weight) > 0 ? node : [],
  );
}
