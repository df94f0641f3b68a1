/**
 * `crm cluster start | stop | restart | enable | disable | status | health | wait_for_startup`: controls and checks
 * quorated.
 */
import type { Millis } from "../../../core/model/duration.js";
import { usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Call, Command, Commands } from "../command.js";
import { healthFindings } from "./health.js";
import { machineName } from "./local-identity.js";
import { machineFacts } from "./machine-facts.js";
import { clusterName } from "./rename.js";
import { answers, localService, type Service, waitUntilAnswers } from "./service.js";
import { linesOf, meantNodes, onEach, runOn } from "./ssh.js";
import { untilMember } from "./startup.js";

const START_MS: Millis = 30_000;

export const RUNNING: Commands = {
  start: onThisNode(
    "start",
    "Start quorated on the given nodes (default: this node) and wait until it responds.",
    start,
  ),
  stop: onThisNode("stop", "Move all resources off the given nodes (default: this node) and stop quorated.", stop),
  restart: onThisNode("restart", "Stop and start quorated on the given nodes (default: this node).", async (call) => {
    await stop(call);
    await start(call);
  }),
  enable: onThisNode("enable", "Start quorated at boot.", (_call, service) => service.enable(true)),
  disable: onThisNode("disable", "Do not start quorated at boot.", (_call, service) => service.enable(false)),
  status: {
    arguments: "",
    summary: "Show whether quorated is running, and this node's membership, DC and quorum.",
    run: async ({ session }) => {
      const state = await session.state();
      const { self, dc, quorate, quorumNote, status } = state;
      const cluster = clusterName(state);
      const part = status.nodes[self]?.state === "member" ? `a member of ${cluster}` : `not yet a member of ${cluster}`;
      const quorum = `${quorate ? "quorum" : "no quorum"}: ${quorumNote}`;
      session.print([`quorated is running; ${self} is ${part}; DC: ${dc ?? "none"}; ${quorum}`]);
      return ExitCode.ok;
    },
  },
  health: {
    arguments: "",
    summary: "Check for common misconfigurations: clocks, links, versions, fencing, key file and disk space.",
    run: async ({ session }) => {
      const findings = healthFindings(await session.state(), await machineFacts());
      for (const { subject, troubles, fine } of findings) {
        const lines =
          troubles.length > 0 ? troubles.map((trouble) => `BAD  ${subject}: ${trouble}`) : [`ok   ${subject}: ${fine}`];
        session.print(lines);
      }
      return findings.every(({ troubles }) => troubles.length === 0) ? ExitCode.ok : ExitCode.error;
    },
  },
  wait_for_startup: {
    arguments: "[seconds]",
    summary: "Wait until this node is a cluster member (default timeout: 30 seconds).",
    run: async ({ words: [seconds], session }) => {
      const limitMs = seconds === undefined ? START_MS : Number(seconds) * 1000;
      if (!(limitMs >= 0 && limitMs < 2 ** 31)) throw usageError(`'${seconds}' is not a valid number of seconds`);
      const began = performance.now();
      await waitUntilAnswers(limitMs, localService().log);
      await untilMember(session, limitMs - (performance.now() - began));
      return ExitCode.ok;
    },
  },
};

type Act = (call: Call, service: Service) => Promise<void>;

/** Defines a command that runs `act` on this node, and `crm cluster VERB` over SSH on the other nodes named. */
function onThisNode(verb: string, summary: string, act: Act): Command {
  return {
    arguments: "[nodes...]",
    summary,
    options: [{ flags: "--all", summary: "Apply to all nodes, over SSH." }],
    run: async (call) => {
      const { words, session } = call;
      if (call.options.all !== true && words.every((node) => node === machineName())) {
        await act(call, localService());
        return ExitCode.ok;
      }
      const { here, others } = await meantNodes(session, call.options.all === true ? [] : words);
      if (here) await act(call, localService());
      return onEach(session, others, async (other) => {
        const ran = await runOn(other, `crm cluster ${verb}`);
        for (const line of linesOf(ran.stderr)) session.terminal.complain(`${other.node}: ${line}`);
        return ran.code === 0;
      });
    },
  };
}

async function start({ session }: Call, service = localService()): Promise<void> {
  if (await answers()) {
    session.info("quorated is already running");
    return;
  }
  await service.start();
  session.info(`started quorated ${service.how}`);
}

async function stop({ session }: Call, service = localService()): Promise<void> {
  if (await answers()) session.info("moving resources off this node");
  await service.stop();
  session.info("stopped quorated");
}
