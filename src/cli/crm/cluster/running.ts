/**
 * `crm cluster start | stop | restart | enable | disable | status | health | wait_for_startup`: controls and checks
 * quorated.
 */
import type { Millis } from "../../../core/model/duration.js";
import { usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Call, Command, Commands } from "../command.js";
import { healthFindings } from "./health.js";
import { machineFacts } from "./machine-facts.js";
import { clusterName } from "./name.js";
import { answers, localService, type Service, waitUntilAnswers } from "./service.js";
import { linesOf, meantNodes, onEach, runOn } from "./ssh.js";
import { untilMember } from "./starting.js";
import { machineName } from "./this-machine.js";

const START_MS: Millis = 30_000;

export const RUNNING: Commands = {
  start: onThisNode("start", "start the daemon of this node, and wait until it answers", start),
  stop: onThisNode("stop", "move everything away from this node, and stop its daemon", stop),
  restart: onThisNode("restart", "stop the daemon of this node, and start it", async (call) => {
    await stop(call);
    await start(call);
  }),
  enable: onThisNode("enable", "start the daemon with the machine", (_call, service) => service.enable(true)),
  disable: onThisNode("disable", "do not start the daemon with the machine", (_call, service) => service.enable(false)),
  status: {
    arguments: "",
    summary: "whether the daemon of this node runs, and what part it has in the cluster",
    run: async ({ session }) => {
      const state = await session.state();
      const { self, dc, quorate, quorumNote, status } = state;
      const cluster = clusterName(state);
      const part = status.nodes[self]?.state === "member" ? `a member of ${cluster}` : `not a member of ${cluster} yet`;
      const quorum = `${quorate ? "quorum" : "no quorum"}: ${quorumNote}`;
      session.print([`quorated runs; ${self} is ${part}; DC: ${dc ?? "none"}; ${quorum}`]);
      return ExitCode.ok;
    },
  },
  health: {
    arguments: "",
    summary: "look at what people get wrong: clocks, links, versions, fencing, key, disk",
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
    summary: "wait until this node is a member of the cluster (30 s at the most, if not said)",
    run: async ({ words: [seconds], session }) => {
      const limitMs = seconds === undefined ? START_MS : Number(seconds) * 1000;
      if (!(limitMs >= 0 && limitMs < 2 ** 31)) throw usageError(`'${seconds}' is no number of seconds`);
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
    options: [{ flags: "--all", summary: "on every node, over SSH" }],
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
    session.info("quorated runs already");
    return;
  }
  await service.start();
  session.info(`quorated runs, ${service.how}`);
}

async function stop({ session }: Call, service = localService()): Promise<void> {
  if (await answers()) session.info("what runs here moves away first");
  await service.stop();
  session.info("quorated is stopped");
}
