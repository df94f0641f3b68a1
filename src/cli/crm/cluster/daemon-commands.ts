/**
 * `crm cluster start | stop | restart | enable | disable | status | health | wait_for_startup`: controls and checks
 * quorated.
 */

import { execFile } from "node:child_process";
import { statSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { promisify } from "node:util";
import { describeUntrusted, examinePathSync } from "../../../agents/trusted-path.js";
import { isWithdrawable, stopPhaseOf, stoppingMembers } from "../../../core/cib/node-stops.js";
import { describeMissingVotes } from "../../../core/client/missing-votes.js";
import type { Millis } from "../../../core/model/duration.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState, RequestOf } from "../../../core/protocol/client-api.js";
import { DEFAULT_PATHS } from "../../../formats/node-config/quorate-config.js";
import { clusterName } from "../../../status/cluster/cluster-name.js";
import { commandFailed, ignoring, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { bundledRuntime } from "../../common/installation.js";
import { reportDrains } from "../../operations/drain-progress.js";
import { stateWithFreshReadiness } from "../../operations/readiness.js";
import type { Session } from "../../operations/session.js";
import type { Command, Commands, Invocation } from "../command.js";
import { checkHealth, type LocalHealth } from "./health.js";
import { machineName } from "./local-identity.js";
import { readNodeConfig } from "./node-files.js";
import { requireSafeRestart, waitUntilRejoined } from "./restart-check.js";
import { exitDaemonForRestart, isDaemonReachable, localService, type Service, waitForDaemon } from "./service.js";
import { forEachNode, resolveTargetNodes, runCommandOnNode } from "./ssh.js";
import { waitUntilMember } from "./startup.js";

const STARTUP_TIMEOUT_MS: Millis = 30_000;

export const DAEMON_COMMANDS: Commands = {
  start: serviceCommand(
    "start",
    "Start quorated on the given nodes (default: this node) and wait until it responds, or withdraw their stop.",
    start,
  ),
  stop: {
    arguments: "[nodes...]",
    summary:
      "Move all resources off the given nodes (default: this node) and stop quorated. Ctrl-C withdraws the stop.",
    options: [{ flags: "--all", summary: "Stop all nodes together, and each service where it runs." }],
    run: async (call) => (await import("./stop.js")).stopNodes(call),
  },
  restart: serviceCommand(
    "restart",
    "Restart quorated on the given nodes (default: this node), leaving the resources running.",
    restart,
  ),
  enable: serviceCommand("enable", "Start quorated at boot.", (_call, service) => service.enable(true)),
  disable: serviceCommand("disable", "Do not start quorated at boot.", (_call, service) => service.enable(false)),
  status: {
    summary: "Show whether quorated is running, and this node's membership, DC and quorum.",
    run: async ({ session }) => {
      const state = await session.state();
      const { self, dc, quorate, quorumNote, status } = state;
      const cluster = clusterName(state);
      const membership =
        status.nodes[self]?.state === "member" ? `a member of ${cluster}` : `not yet a member of ${cluster}`;
      const quorum = `${quorate ? "quorum" : "no quorum"}: ${quorumNote}`;
      session.print([
        `quorated is running; ${self} is ${membership}; DC: ${dc ?? "none"}; ${quorum}`,
        ...(quorate ? [] : describeMissingVotes(state)),
      ]);
    },
  },
  health: {
    summary:
      "Repeat the readiness tests, list the problems of `crm_mon -s` by topic, and add notes on this installation.",
    run: async ({ session }) => {
      const checks = checkHealth(await stateWithFreshReadiness(session), await readLocalHealth());
      for (const { subject, problems, notes = [], okText } of checks) {
        const lines = [
          ...problems.map((problem) => `BAD  ${subject}: ${problem}`),
          ...notes.map((note) => `note ${subject}: ${note}`),
        ];
        session.print(lines.length > 0 ? lines : [`ok   ${subject}: ${okText}`]);
      }
      return checks.every(({ problems }) => problems.length === 0) ? ExitCode.ok : ExitCode.error;
    },
  },
  wait_for_startup: {
    arguments: "[seconds]",
    summary: "Wait until this node is a cluster member (default timeout: 30 seconds).",
    run: async ({ args: [seconds], session }) => {
      const timeoutMs = seconds === undefined ? STARTUP_TIMEOUT_MS : Number(seconds) * 1000;
      if (!(timeoutMs >= 0 && timeoutMs < 2 ** 31)) throw usageError(`'${seconds}' is not a valid number of seconds`);
      const startMs = performance.now();
      await waitForDaemon(timeoutMs, localService().log);
      await waitUntilMember(session, timeoutMs - (performance.now() - startMs));
    },
  },
};

type ServiceAction = (call: Invocation, service: Service) => Promise<void>;

/** Defines a command that runs `action` on this node, and `crm cluster VERB` over SSH on the other nodes named. */
function serviceCommand(verb: string, summary: string, action: ServiceAction): Command {
  return {
    arguments: "[nodes...]",
    summary,
    options: [{ flags: "--all", summary: "Apply to all nodes, over SSH." }],
    run: async (call) => {
      const { args, session } = call;
      const isAll = call.options.all === true;
      const isLocal = !isAll && args.every((node) => node === machineName());
      const withdrawal = verb === "start" ? await findWithdrawal(session, isAll ? undefined : args) : undefined;
      const description = `${verb} quorated on ${isAll ? "all nodes" : args.join(", ") || "this node"}`;
      await session.approve([{ kind: "local", description }, ...(withdrawal ? [withdrawal] : [])]);
      const { includesSelf, others } = isLocal
        ? { includesSelf: true, others: [] }
        : await resolveTargetNodes(session, isAll ? [] : args);
      if (withdrawal) {
        await session.requestLive(withdrawal);
        session.info(`withdrew the stop of ${withdrawal.nodes.join(", ")}`);
      }
      if (includesSelf) await action(call, localService());
      // The approval covers all nodes, so the restarts on the other nodes are forced.
      const line = `${verb === "restart" ? "--force " : ""}cluster ${verb}`;
      const remaining = others.filter(({ node }) => !withdrawal?.nodes.includes(node));
      return forEachNode(session, remaining, (remoteNode) => runCommandOnNode(session, remoteNode, line));
    },
  };
}

/** Returns the request that withdraws the pending stops of these nodes: by default this one, and without a list all. */
async function findWithdrawal(
  session: Session,
  names: readonly string[] | undefined,
): Promise<RequestOf<"withdraw-stop"> | undefined> {
  const state = await reachableState(session);
  if (!state) return undefined;
  const named = names?.length === 0 ? [state.self] : (names ?? stoppingMembers(state.status));
  const nodes = named.filter((node) => isWithdrawable(state.status, node));
  return nodes.length > 0 ? { kind: "withdraw-stop", nodes } : undefined;
}

async function reachableState(session: Session): Promise<ClusterState | undefined> {
  return (await isDaemonReachable()) ? session.liveState().catch(ignoring()) : undefined;
}

async function start({ session }: Invocation, service = localService()): Promise<void> {
  if (await isDaemonReachable()) {
    const state = await reachableState(session);
    if (state && stopPhaseOf(state.status, state.self) === "signalled")
      throw commandFailed(
        "quorated is stopping after a signal, which cannot be withdrawn; start it when it has exited",
      );
    if (!session.hasChanged) session.info("quorated is already running");
    return;
  }
  await service.start((message) => session.info(message));
  session.info(`started quorated ${service.description}`);
}

async function restart({ session }: Invocation, service: Service): Promise<void> {
  const before = (await isDaemonReachable()) ? await session.liveState() : undefined;
  if (before) {
    await requireSafeRestart(session, before);
    session.info("announcing the restart to the cluster");
    // The DC grants the restart only after the running stops, which wait for their drains.
    reportDrains(session, before);
  }
  await exitDaemonForRestart();
  await service.start((message) => session.info(message));
  await waitUntilMember(session);
  if (before) await waitUntilRejoined(session, before);
  session.info(`restarted quorated ${service.description}`);
}

/** Reads the local inputs of `crm cluster health`: quorate.yaml, key file, free disk space, clock status and runtime. */
async function readLocalHealth(): Promise<LocalHealth> {
  const config = readNodeConfig();
  const { keyFile, stateDir } = config ?? DEFAULT_PATHS;
  const disk = await statfs(stateDir).catch(() => statfs("/"));
  return {
    config,
    keyProblem: checkKeyFile(keyFile),
    freeBytes: disk.bavail * disk.bsize,
    clockSynchronized: await isClockSynchronized(),
    runtime: await bundledRuntime(),
  };
}

function checkKeyFile(path: string): string {
  const file = statSync(path, { throwIfNoEntry: false });
  if (!file) return `${path} is missing, so quorated cannot restart; copy it from another node`;
  const { untrusted } = examinePathSync(path);
  if (untrusted) return describeUntrusted(untrusted);
  return file.mode & 0o077 ? `${path} is accessible to other users; run: chmod 600 ${shellQuote(path)}` : "";
}

async function isClockSynchronized(): Promise<boolean | undefined> {
  const query = promisify(execFile)("timedatectl", ["show", "--property=NTPSynchronized", "--value"]);
  const output = await query.then(({ stdout }) => stdout.trim()).catch(() => "");
  return output === "yes" || (output === "no" ? false : undefined);
}
