/**
 * `crm cluster stop`: one request stops the members. A signal, locally or over SSH, stops the daemons that the request
 * cannot reach. See "Stops" in docs/internals/changes.md.
 *
 * Never: the command ends while a stop is pending, without saying how to withdraw it.
 */

import { describeImpact } from "../../../core/change/consequence.js";
import { blockedStops } from "../../../core/change/predict.js";
import { isWithdrawable, stopPhaseOf, stoppingMembers } from "../../../core/cib/node-stops.js";
import { forecast } from "../../../core/health/forecast/forecast.js";
import type { Millis } from "../../../core/model/duration.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { NodeName } from "../../../core/model/names.js";
import { shellLine } from "../../../core/model/shell.js";
import type { ClusterState, RequestOf } from "../../../core/protocol/client-api.js";
import {
  asCommandError,
  CommandError,
  commandFailed,
  Interrupted,
  ignoring,
  usageError,
} from "../../common/command-error.js";
import { ExitCode, refusalExitCode } from "../../common/exit-codes.js";
import { describeActivityExceptDrains, type PolledState } from "../../operations/activity.js";
import { requireResult } from "../../operations/changes/result.js";
import { waitFor } from "../../operations/changes/wait.js";
import { reportDrains } from "../../operations/drain-progress.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { machineName } from "./local-identity.js";
import { isDaemonReachable, localService } from "./service.js";
import { forEachNode, type RemoteNode, resolveTargetNodes, runCommandOnNode, type TargetNodes } from "./ssh.js";

/** How long the command waits for an administrator to end a block. The cluster's own work has no limit. */
const BLOCKED_MS: Millis = 60_000;
/** A node is too old for the request, the user is not root, or the local daemon has no view or does not answer. */
const SIGNAL_CODES: readonly number[] = [
  refusalExitCode("invalid"),
  refusalExitCode("not-permitted"),
  ExitCode.disconnected,
];

export async function stopNodes({ args, options, session }: Invocation): Promise<number> {
  if (options.all === true && args.length > 0) throw usageError("give either --all or the names of nodes");
  // A daemon that does not answer must not prevent its own stop.
  const state = (await isDaemonReachable()) ? await session.liveState().catch(() => undefined) : undefined;
  const isLocal = options.all !== true && args.every((node) => node === machineName());
  const { self, includesSelf, others }: TargetNodes = isLocal
    ? { self: state?.self ?? machineName(), includesSelf: true, others: [] }
    : await resolveTargetNodes(session, args);
  const nodes = [...(includesSelf ? [self] : []), ...others.map(({ node }) => node)].sort();
  const request = { kind: "stop-nodes", nodes } as const;
  const description = `stop quorated on ${options.all === true ? "all nodes" : args.join(", ") || "this node"}`;
  await session.approve([{ kind: "local", description }, ...(state ? [request] : [])]);

  // The stop may take down the very address that the administrator's connection uses.
  return session.interruption.ignoringHangup(async () => {
    const members = state?.dc === undefined ? [] : nodes.filter((node) => state.status.nodes[node]?.state === "member");
    const stopped = members.length > 0 && (await stopOnRequest(session, request, members, self)) ? members : [];
    if (includesSelf) await signalLocalDaemon(session, stopped.length > 0);
    const remaining = others.filter(({ node }) => !stopped.includes(node));
    return forEachNode(session, remaining, (remote) => signalRemoteDaemon(session, remote, state));
  });
}

/** Returns false if the cluster does not take the request. The local daemon may still need its signal afterwards. */
async function stopOnRequest(
  session: Session,
  request: RequestOf<"stop-nodes">,
  members: readonly NodeName[],
  self: NodeName,
): Promise<boolean> {
  return session.interruption.catching(async () => {
    try {
      await session.requestLive(request);
    } catch (error) {
      const { exitCode, message } = asCommandError(error);
      if (error instanceof Interrupted || !SIGNAL_CODES.includes(exitCode)) throw error;
      if (members.length > 1) session.warn(`${message}; stopping one node at a time, so services may move on the way`);
      return false;
    }
    session.info(`moving resources off ${members.join(", ")}`);
    await followRequest(session, members, self).catch(async (error: unknown) => {
      throw error instanceof Interrupted ? await withdraw(session, members) : await withWayOut(session, members, error);
    });
    return true;
  });
}

async function followRequest(session: Session, members: readonly NodeName[], self: NodeName): Promise<void> {
  const progress = new StopProgress(session, members, self);
  const keepsQuorum = !session.impact.some(({ kind }) => kind === "lose-quorum");
  const hasSurvivors = Object.entries(session.before?.status.nodes ?? {}).some(
    ([node, { state }]) => state === "member" && !members.includes(node),
  );
  if (session.options.wait && keepsQuorum && hasSurvivors) {
    // The new holders are tried as soon as the old ones only drain.
    await progress.waitUnless((state) => state.work.text !== "" && !describeActivityExceptDrains(state));
    await requireResult(session);
  }
  session.isResultChecked = true;
  await progress.waitUnless(() => false);
  progress.report();
}

/** Follows the marked nodes until each has left, or is ready for its signal. */
class StopProgress {
  private readonly reportProgress: (state: ClusterState) => string[];
  private last: ClusterState | undefined;
  private blockedSince: Millis | undefined;

  constructor(
    private readonly session: Session,
    private readonly members: readonly NodeName[],
    private readonly self: NodeName,
  ) {
    this.reportProgress = stopReporter(session);
  }

  /** Waits until the nodes have stopped, or `mayGoOn` returns true. Throws like `waitFor`, and if a block lasts. */
  async waitUnless(mayGoOn: (state: PolledState) => boolean): Promise<void> {
    const describeWork = (state: PolledState) => {
      const work = this.describeWork(state);
      return mayGoOn(state) ? undefined : work;
    };
    const isLocalStopping = this.members.includes(this.self);
    const options = { timeoutMs: Number.POSITIVE_INFINITY, announces: true, reconnects: !isLocalStopping };
    await waitFor(this.session, describeWork, options).catch((error: unknown) => {
      // A node that is not held leaves with the others.
      const wasHeld = this.last !== undefined && stopPhaseOf(this.last.status, this.self) === "held";
      const hasLeft = isLocalStopping && asCommandError(error).exitCode === ExitCode.disconnected && !wasHeld;
      if (!hasLeft) throw error;
      this.last = undefined;
    });
  }

  /** Says which of the other nodes have stopped. Throws CommandError if a node has not stopped cleanly. */
  report(): void {
    const others = this.members.filter((node) => node !== this.self);
    const stateOf = (node: NodeName) => this.last?.status.nodes[node]?.state ?? "left";
    for (const node of others) if (stateOf(node) === "left") this.session.info(`stopped quorated on ${node}`);
    const failed = others.filter((node) => stateOf(node) !== "left");
    if (failed.length === 0) return;
    const fates = failed.map((node) => `${node} was ${stateOf(node)} before it had stopped`);
    throw commandFailed(`${fates.join(", and ")}: see \`crm history events\``);
  }

  private describeWork(state: PolledState): string | undefined {
    const previous = this.last;
    this.last = state;
    const { status, view, work } = state;
    // A node that has been granted its stop is still in the view for a moment.
    const present = this.members.filter((node) => view?.members.some((each) => each.node === node) ?? true);
    // If its view ends just before it leaves, a node has no mark for a moment.
    const unmarked = present.filter((node) => isUnmarked(state, node) && previous && isUnmarked(previous, node));
    if (unmarked.length > 0 && work.text === "")
      throw commandFailed(`the stop of ${unmarked.join(", ")} has ended: it was withdrawn, or quorated has restarted`);
    const blocks = this.reportProgress(state);
    const { now } = this.session.clock;
    this.blockedSince = blocks.length > 0 && work.text === "" ? (this.blockedSince ?? now()) : undefined;
    if (this.blockedSince !== undefined && now() - this.blockedSince >= BLOCKED_MS)
      throw new CommandError(ExitCode.timeout, blocks.join("\n"));
    const awaited = present.filter((node) => node !== this.self || stopPhaseOf(status, node) !== "ready");
    if (awaited.length === 0 && state.dc !== undefined) return undefined;
    return blocks[0] ?? (work.text || `${awaited.join(", ")} has not left yet`);
  }
}

function isUnmarked({ status }: ClusterState, node: NodeName): boolean {
  return status.nodes[node]?.state === "member" && !stopPhaseOf(status, node);
}

/** Returns a function that prints the drains and the new blocks of a stop, and returns all its blocks. */
function stopReporter(session: Session): (state: ClusterState) => string[] {
  const predicted = describeImpact(session.impact.filter(({ kind }) => kind === "blocked-stop"));
  return (state) => {
    reportDrains(session, state);
    if (stoppingMembers(state.status).length === 0) return [];
    const blocks = describeImpact(unlessThrown(() => blockedStops(forecast(state, [], Date.now()))) ?? []);
    for (const line of blocks) if (!predicted.includes(line)) session.warnOnce(line);
    return blocks;
  };
}

/** Withdraws an interrupted stop, and returns the error that says what remains. */
async function withdraw(session: Session, members: readonly NodeName[]): Promise<CommandError> {
  return session.interruption.deferring(async () => {
    try {
      const nodes = await withdrawStops(session, members);
      const gone = members.filter((node) => !nodes.includes(node));
      const outcomes = [
        ...(nodes.length > 0 ? [`the stop of ${nodes.join(", ")} was withdrawn`] : []),
        ...(gone.length > 0 ? [`it was too late to withdraw the stop of ${gone.join(", ")}`] : []),
      ];
      return commandFailed(`interrupted; ${outcomes.join("; ")}`);
    } catch (error) {
      return withWayOut(session, members, commandFailed(`interrupted; ${asCommandError(error).message}`));
    }
  });
}

/** Withdraws the stops of those nodes for which that is still possible, and returns them. Throws CommandError. */
async function withdrawStops(session: Session, members: readonly NodeName[]): Promise<NodeName[]> {
  await session.takeBack({ kind: "withdraw-stop", nodes: members });
  const state = await session.liveState();
  return members.filter((node) => isUnmarked(state, node));
}

/** Returns the error with the commands that finish and withdraw the stops that are still pending. */
async function withWayOut(session: Session, members: readonly NodeName[], error: unknown): Promise<CommandError> {
  const { exitCode, message } = asCommandError(error);
  const state = await session.liveState().catch(ignoring());
  const pending = members.filter((node) => !state || isWithdrawable(state.status, node));
  const command = (verb: string) => shellLine(["crm", "cluster", verb, ...pending]);
  const wayOut = `the stop stands; to finish it, run: ${command("stop")}; to withdraw it, run: ${command("start")}`;
  const lines = pending.length > 0 ? [message, wayOut] : [message];
  return new CommandError(exitCode === ExitCode.timeout ? exitCode : ExitCode.error, lines.join("\n"));
}

async function signalLocalDaemon(session: Session, isEmpty: boolean): Promise<void> {
  if (!isEmpty && (await isDaemonReachable())) {
    session.info("moving resources off this node");
    if (session.options.wait) session.warn("the addresses will not be tested on their new holders");
    void followSignal(session);
  }
  await localService().stop();
  session.info("stopped quorated");
}

/** Reports what the local daemon waits for, until it exits or the session is closed. Never rejects. */
async function followSignal(session: Session): Promise<void> {
  const report = stopReporter(session);
  try {
    for await (const state of session.states()) report(state);
  } catch {
    // The connection ends with the daemon.
  }
}

async function signalRemoteDaemon(session: Session, remote: RemoteNode, state: ClusterState | undefined) {
  const { node } = remote;
  const status = state?.status.nodes[node];
  if (status?.state === "left" || status?.state === "fenced") {
    session.info(`${node} is already ${status?.state === "left" ? "stopped" : "fenced"}`);
    return true;
  }
  const isAbsent = state !== undefined && status?.state !== "member";
  const advice = `${node} is not a member, and SSH has failed too; if quorated runs there, run \`crm cluster stop\` on it`;
  const hasStopped = await runCommandOnNode(session, remote, "--force cluster stop").catch((error: unknown) => {
    if (!isAbsent) throw error;
    return false;
  });
  if (!hasStopped && isAbsent) throw commandFailed(advice);
  return hasStopped;
}
