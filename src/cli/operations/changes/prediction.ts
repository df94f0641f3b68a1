/**
 * Gathers the facts for a prediction (core/change). The first prediction uses only the cluster state. The nodes are
 * asked for more only if a running service is affected, or if an address, a health check, a unit or a proxy is redefined.
 */

import { PathAudit } from "../../../agents/path-audit.js";
import { isSystemdRunning } from "../../../agents/systemd/unit-name.js";
import { isInertTrial } from "../../../core/access/trial-effects.js";
import type { Change } from "../../../core/change/change.js";
import type { Impact } from "../../../core/change/consequence.js";
import { addressMoves, describeArpDoubts } from "../../../core/change/moves.js";
import { applyChanges, isEmergency, isInterruption, predictImpact } from "../../../core/change/predict.js";
import { describeEditsAtStart } from "../../../core/change/reloads.js";
import { brokenSetups, unfencedSetups, unstoppedSetups } from "../../../core/change/setup-trials.js";
import {
  failuresOf,
  operationOf,
  planTrials,
  type Trial,
  type TrialPlan,
  type TrialResult,
} from "../../../core/change/trials.js";
import { isAddressAgent, traitsOf } from "../../../core/cib/agent-traits.js";
import { haproxyResources, serverStatesOf } from "../../../core/cib/health/server-states.js";
import { listPrivilegedPaths, type PrivilegedPath } from "../../../core/cib/privileged-paths.js";
import { setupContaining } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import {
  describeNewUnknownExpectations,
  describeUnseenBackends,
} from "../../../core/health/forecast/backend-advice.js";
import { deepEqual } from "../../../core/model/deep-equal.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { type NodeName, sortedNames } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { type ClusterView, currentView } from "../../../core/resources/scheduler/current.js";
import { type BackendServer, backendServers } from "../../../status/health/backends.js";
import { buildStatusModel } from "../../../status/model.js";
import { CommandError, ignoring } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { withActivity } from "../activity.js";
import { refreshComparisons, refreshReadiness } from "../readiness.js";
import type { SessionServices } from "../session-services.js";
import { type DiskReport, refusedDisks, testDisks } from "./disks.js";
import { runTrials } from "./trials.js";
import { waitUntilQuiet } from "./wait.js";

const SETTLE_TIMEOUT_MS: Millis = 10_000;

export interface Prediction {
  readonly impact: Impact;
  /** Undefined if the change could not be simulated. */
  readonly trials?: TrialReport;
}

export interface TrialReport {
  readonly before: ClusterState;
  readonly after: ClusterState;
  readonly results: readonly TrialResult[];
  /** The trials that were not run: those that are not inert, or all with `--force`. */
  readonly withheld: readonly Trial[];
  readonly deferred: TrialPlan["deferred"];
  readonly disks?: readonly DiskReport[];
}

export interface TrialPolicy {
  /** The change will not be made, so even the resources that affect no running service are tried. */
  readonly isPreview: boolean;
  /** Whether the trials that are not inert run too. */
  readonly mayRunCommands: boolean;
  /** The primitives whose readiness the command has tested itself. */
  readonly explained: readonly string[];
  readonly requiresPassingChecks: boolean;
}

/**
 * Returns the impact of the changes. Trials that have an `earlier` result are not repeated. A prediction that fails is
 * reported, but never stands in the way: the change may be the repair.
 */
export async function predictChange(
  session: SessionServices,
  changes: readonly Change[],
  policy: TrialPolicy,
  earlier: readonly TrialResult[] = [],
): Promise<Prediction> {
  if (changes.every(({ kind }) => kind === "local")) return { impact: [] };
  const state = await session.recentState().catch((error: unknown) => {
    // A daemon that does not answer can still be stopped, and a user who may not read the status may still write.
    const isStop = changes.some(({ kind }) => kind === "stop-nodes");
    if (error instanceof CommandError && (error.exitCode !== ExitCode.disconnected || isStop)) return undefined;
    throw error;
  });
  if (!state) return { impact: [] };
  const updates = changes.flatMap((change) => (change.kind === "roll-out-files" ? change.files : []));
  const restored = changes.flatMap((change) => (change.kind === "restore-backup" && change.files?.current) || []);
  const files =
    updates.length + restored.length > 0
      ? await (await import("./files.js")).judgeFiles(session, state, updates, restored)
      : [];
  const disks = await testDisks(session, state, changes);
  const refusals = [...files.flat(), ...refusedDisks(disks)];
  try {
    const { impact, trials } = await predict(session, state, changes, policy, earlier);
    return { impact: [...refusals, ...impact], trials: { ...trials, disks } };
  } catch (error) {
    if (error instanceof CommandError) throw error;
    session.warn(`cannot predict the impact of this change: ${errorSummary(error)}`);
    return { impact: refusals };
  }
}

async function predict(
  session: SessionServices,
  initial: ClusterState,
  changes: readonly Change[],
  policy: TrialPolicy,
  earlier: readonly TrialResult[],
): Promise<Required<Prediction>> {
  const { force, isTool } = session.options;
  let state = initial;
  let impact = predictImpact(state, changes, [], Date.now());
  const isUnplannedStop = impact.some(({ kind, severity }) => kind === "stop" && severity === "harmful");
  const startsSomething = impact.some(({ kind }) => ["move", "restart", "cannot-start"].includes(kind));
  // Fencing is often urgent, and a check would wait for the very node that hangs.
  const isUrgent = changes.some(isEmergency);
  if (!force && !isTool && !isUrgent && (isUnplannedStop || startsSomething)) {
    // The previous command of a script may still be starting something that this change relies on.
    if (isUnplannedStop && (await withActivity(session, state)).work.text)
      await waitUntilQuiet(session, ({ work }) => work.text || undefined, SETTLE_TIMEOUT_MS).catch(ignoring());
    await refreshReadiness(session);
    const movesAddress = addressMoves(viewOf(initial), impact).length > 0;
    state = await (movesAddress ? refreshComparisons(session) : session.liveState());
    if (!deepEqual(state, initial)) impact = predictImpact(state, changes, [], Date.now());
  }
  const changed = applyChanges(state, changes, Date.now());
  const exposures = await findExposedPaths(state, changed);
  const { trials, deferred } = planTrials(state, changed, Date.now());
  const triesAll = policy.isPreview || impact.some((each) => each.kind === "reload" || isInterruption(each));
  const wanted = trials
    .filter((trial) => !earlier.some((result) => isSameTrial(result, trial)))
    .filter((trial) => {
      if (trial.kind === "check") return true;
      return !policy.explained.includes(trial.resource) && (triesAll || (!isTool && isAlwaysTried(trial, changed)));
    });
  // A trial could run the very file that is refused.
  const mayRunCommands = policy.mayRunCommands && exposures.length === 0;
  const mayRun = (trial: Trial) => !force && (mayRunCommands || isInertTrial(operationOf(trial), state.revision));
  const results = [...earlier, ...(await runTrials(session, wanted.filter(mayRun)))];
  if (failuresOf(results).length > 0) impact = predictImpact(state, changes, failuresOf(results), Date.now());
  // A backup may be restored before the nodes have their software.
  const isRestore = changes.some(({ kind }) => kind === "restore-backup");
  return {
    impact: [
      ...exposures,
      ...results.flatMap(({ outcome, node, reason }) => (outcome === "exposed" ? exposedPath(node, reason) : [])),
      ...emptiedBackends(state, changed),
      ...impact,
      ...(isRestore ? [] : unfencedSetups(state, changed, Date.now())),
      ...(isRestore ? [] : unstoppedSetups(state.revision.configuration, changed.revision.configuration, results)),
      ...(isRestore ? [] : brokenSetups(state, changed, results, policy.requiresPassingChecks, Date.now())),
    ],
    trials: { before: state, after: changed, results, withheld: wanted.filter((trial) => !mayRun(trial)), deferred },
  };
}

function viewOf(state: ClusterState): ClusterView {
  return currentView(inputWithSecrets(state, Date.now()));
}

/** Returns the warnings about what the prediction cannot know. They need no confirmation. */
export function describeDoubts({ impact, trials }: Prediction): string[] {
  if (!trials) return [];
  const { before, after } = trials;
  return [
    ...describeNewUnknownExpectations(before, after),
    ...describeEditsAtStart(before, impact),
    ...describeUnseenBackends(before.revision.configuration, after.revision.configuration),
    ...(impact.some(({ kind }) => kind === "move") ? describeArpDoubts(viewOf(before), impact) : []),
  ];
}

function isSameTrial(one: Trial, other: Trial): boolean {
  return one.kind === other.kind && one.resource === other.resource && one.node === other.node;
}

function isAlwaysTried({ resource, operation: { agent } }: Trial, { revision }: ClusterState): boolean {
  const isInSetup = setupContaining(revision.configuration, resource) !== undefined;
  const isOwnAddress = agent.provider === "quorate" && isAddressAgent(agent);
  return isInSetup || isOwnAddress || agent.class === "systemd" || traitsOf(agent).role === "proxy";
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

/** Finds the backends of HAProxy whose last usable server a change takes out of service. */
function emptiedBackends(before: ClusterState, after: ClusterState): Impact {
  if (overridesText(before) === overridesText(after)) return [];
  const remaining = serversByBackend(after);
  return [...serversByBackend(before)].flatMap(([key, servers]) => {
    const [{ resource, backend }] = servers as [BackendServer];
    const served = remaining.get(key)?.flatMap(usableOn);
    const nodes = sortedNames(new Set(servers.flatMap(usableOn))).filter((node) => served && !served.includes(node));
    if (nodes.length === 0) return [];
    return { kind: "empty-backend", resource, backend, nodes, severity: "dangerous" };
  });
}

function overridesText({ revision: { configuration } }: ClusterState): string {
  return haproxyResources(configuration)
    .map((resource) => serverStatesOf(resource, configuration) ?? "")
    .join("\n");
}

function serversByBackend(state: ClusterState): Map<string, BackendServer[]> {
  return Map.groupBy(
    backendServers(buildStatusModel(state, Date.now())),
    ({ resource, backend }) => `${resource} ${backend}`,
  );
}

/**
 * Returns the nodes whose proxy can send clients to the server. A server counts only once the node has enabled it, and
 * no longer once its drain is configured.
 */
function usableOn({ override, reports }: BackendServer): NodeName[] {
  if (override.state !== undefined) return [];
  return reports.flatMap(({ node, state, health, weight }) =>
    state === "ready" && health !== "down" && (override.weight ?? weight) > 0 ? node : [],
  );
}
