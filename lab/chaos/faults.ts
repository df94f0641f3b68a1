/** Injects random faults. Each is undone after a few seconds; the next may begin before the cluster has recovered. */
import { setTimeout as delay } from "node:timers/promises";
import type { Random } from "../../sim/random.js";
import type { LabNode } from "../cluster/node.js";
import { LabError } from "../common/command.js";
import type { Lab } from "../lab.js";
import { signalProcess } from "../namespaces/processes.js";

interface Target {
  readonly lab: Lab;
  readonly node: LabNode;
  readonly other: LabNode;
}

const FAULTS: Readonly<Record<string, (target: Target) => unknown>> = {
  "kill NODE": ({ node }) => signalDaemon(node, "SIGKILL"),
  "pause NODE": ({ node }) => signalDaemon(node, "SIGSTOP"),
  "isolate NODE": ({ lab, node }) => lab.network.isolate(node.name),
  "block NODE -> OTHER": ({ lab, node, other }) => lab.network.block(node.name, other.name),
  "partition NODE | OTHER": ({ lab, node, other }) => lab.network.partition([[node.name], [other.name]]),
  "power off NODE": ({ node }) => node.machine.cutPower(),
  "power off NODE and OTHER": ({ node, other }) => Promise.all([node.machine.cutPower(), other.machine.cutPower()]),
};

/** Injects and prints faults until `signal` aborts, and returns their number. All faults are undone on return. */
export async function injectFaults(
  lab: Lab,
  nodes: readonly LabNode[],
  random: Random,
  signal: AbortSignal,
): Promise<number> {
  let count = 0;
  for (; !signal.aborted; count++) {
    await delay(random.between(1000, 7000));
    const [name, inject] = random.pick(Object.entries(FAULTS));
    const node = random.pick(nodes);
    const other = random.pick(nodes.filter((each) => each !== node));
    const ms = Math.round(random.between(300, 5000));
    console.log(
      `${new Date().toISOString()}  ${name.replace("NODE", node.name).replace("OTHER", other.name)}, ${ms} ms`,
    );
    await inject({ lab, node, other });
    await delay(ms);
    signalDaemon(node, "SIGCONT");
    await lab.network.heal();
    await Promise.all(nodes.map(({ machine }) => machine.powerOn()));
  }
  return count;
}

/**
 * Signals the node's daemon. Does nothing if the daemon is not running, for example because its node has just been
 * fenced.
 */
function signalDaemon(node: LabNode, signal: NodeJS.Signals): void {
  try {
    const { pid, parentPid } = node.daemonProcess();
    signalProcess(pid, signal);
    // nsenter stops when its child is stopped. Resume it too, or it would not report the daemon's exit.
    if (signal === "SIGCONT") signalProcess(parentPid, signal);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
  }
}
