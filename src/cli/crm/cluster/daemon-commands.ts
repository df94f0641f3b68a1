/**
 * `crm cluster start | stop | restart | enable | disable | status | health | wait_for_startup`: controls and checks
 * quorated.
 */

import { execFile } from "node:child_process";
import { statSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { promisify } from "node:util";
import { describeUntrusted, examinePathSync } from "../../../agents/trusted-path.js";
import type { Change } from "../../../core/change/change.js";
import { describeMissingVotes } from "../../../core/client/missing-votes.js";
import type { Millis } from "../../../core/model/duration.js";
import { shellQuote } from "../../../core/model/shell.js";
import { DEFAULT_PATHS } from "../../../formats/node-config/quorate-config.js";
import { clusterName } from "../../../status/cluster/cluster-name.js";
import { usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { bundledRuntime } from "../../common/installation.js";
import { splitLines } from "../../common/output.js";
import { drainReporter, followShutdown } from "../../operations/drain-progress.js";
import { stateWithFreshReadiness } from "../../operations/readiness.js";
import type { Command, Commands, Invocation } from "../command.js";
import { checkHealth, type LocalHealth } from "./health.js";
import { machineName } from "./local-identity.js";
import { readNodeConfig } from "./node-files.js";
import { requireSafeRestart, waitUntilRejoined } from "./restart-check.js";
import { exitDaemonForRestart, isDaemonReachable, localService, type Service, waitForDaemon } from "./service.js";
import { forEachNode, resolveTargetNodes, runOnNode } from "./ssh.js";
import { waitUntilMember } from "./startup.js";

const STARTUP_TIMEOUT_MS: Millis = 30_000;

export const DAEMON_COMMANDS: Commands = {
  start: serviceCommand(
    "start",
    "Start quorated on the given nodes (default: this node) and wait until it responds.",
    start,
  ),
  stop: serviceCommand("stop", "Move all resources off the given nodes (default: this node) and stop quorated.", stop),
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
      const isStopping = verb === "stop" || verb === "restart";
      await approveAction(call, verb);
      if (call.options.all !== true && args.every((node) => node === machineName())) {
        await action(call, localService());
        return ExitCode.ok;
      }
      const { includesSelf, others } = await resolveTargetNodes(session, call.options.all === true ? [] : args);
      if (includesSelf) await action(call, localService());
      return forEachNode(session, others, async (remoteNode) => {
        const result = await runOnNode(remoteNode, `quorate ${isStopping ? "--force " : ""}cluster ${verb}`);
        for (const line of splitLines(result.stderr)) session.terminal.printError(`${remoteNode.node}: ${line}`);
        return result.code === 0;
      });
    },
  };
}

/** Covers all nodes at once, so the commands that run on other nodes are forced. */
async function approveAction({ args, options, session }: Invocation, verb: string): Promise<void> {
  const targets = options.all === true ? "all nodes" : args.join(", ") || "this node";
  const changes: Change[] = [{ kind: "local", description: `${verb} quorated on ${targets}` }];
  // A daemon that does not answer must not prevent its own stop.
  const state = verb === "stop" && (await isDaemonReachable()) && (await session.liveState().catch(() => undefined));
  if (state) {
    const named = options.all === true ? Object.keys(state.membership.nodes) : args;
    changes.push({ kind: "stop-nodes", nodes: named.length > 0 ? named : [state.self] });
  }
  await session.approve(changes);
}

async function start({ session }: Invocation, service = localService()): Promise<void> {
  if (await isDaemonReachable()) {
    session.info("quorated is already running");
    return;
  }
  await service.start((message) => session.info(message));
  session.info(`started quorated ${service.description}`);
}

async function stop({ session }: Invocation, service = localService()): Promise<void> {
  if (await isDaemonReachable()) session.info("moving resources off this node");
  void followShutdown(session);
  await service.stop();
  session.info("stopped quorated");
}

async function restart({ session }: Invocation, service: Service): Promise<void> {
  const before = (await isDaemonReachable()) ? await session.liveState() : undefined;
  if (before) {
    await requireSafeRestart(session, before);
    session.info("announcing the restart to the cluster");
    // The DC grants the restart only after the running stops, which wait for their drains.
    drainReporter(session)(before);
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
