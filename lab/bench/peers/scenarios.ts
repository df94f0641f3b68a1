/** The scenarios of the comparison, in the order in which they run. `--only` selects them by letter. */
import { availableParallelism } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError, runOrFail } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import { signalProcess } from "../../namespaces/processes.js";
import type { Contender } from "./contenders.js";
import { measureIdleCost } from "./idle-cost.js";
import { measureManyResources } from "./many-resources.js";
import type { Outcome } from "./outcome.js";
import { type ClusterManager, isClusterManager } from "./stack.js";
import { stackProcesses } from "./stack-processes.js";
import type { Testbed } from "./testbed.js";

/** A fault or workload, with its measurement. `letter` identifies the scenario on the command line and in reports. */
export interface Scenario {
  readonly letter: string;
  readonly title: string;
  /** Default: all contenders. */
  readonly appliesTo?: (contender: Contender) => boolean;
  /** Runs only if named in `--only`, because it takes longer than all others together. */
  readonly optional?: true;
  run(testbed: Testbed, options: { readonly busyMinutes: number }): Promise<Omit<Outcome, "scenario">>;
}

const LINK_CUT_MS: Millis = 10_000;
const FROZEN_MS: Millis = 12_000;
const BUSY_LOOP = fileURLToPath(new URL("../../programs/busy-loop.js", import.meta.url));

export const SCENARIOS: readonly Scenario[] = [
  { letter: "C", title: "a planned move", run: plannedMove },
  {
    letter: "B",
    title: "HAProxy killed on the active node",
    run: async (testbed) => {
      const machine = testbed.activeMachine();
      // The fault must fall at a random phase of keepalived's check, which runs every 2 s.
      await delay(Math.random() * 2000);
      return testbed.measureFault({ inject: async () => void machine.signalByName("haproxy", "SIGKILL") });
    },
  },
  { letter: "G", title: "idle, one minute after the last event", run: (testbed) => measureIdleCost(testbed, 60_000) },
  {
    letter: "I",
    title: "idle, ten minutes after the last event",
    optional: true,
    run: (testbed) => measureIdleCost(testbed, 600_000),
  },
  {
    letter: "K",
    title: "no fault, while every core is busy",
    optional: true,
    run: (testbed, { busyMinutes }) => testbed.observe(() => keepCoresBusy(busyMinutes * 60)),
  },
  {
    letter: "D",
    title: "active node unplugged for 10 s or until the service recovers, then plugged in",
    run: linkCut("unplug"),
  },
  {
    letter: "D-SILENT",
    title: "silent cut: the switch drops the active node's frames for 10 s, and its link stays up",
    run: linkCut("isolate"),
  },
  { letter: "E", title: "the stack's processes on the active node frozen for 12 s", run: freezeStack },
  {
    letter: "A",
    title: "power cut of the active node, which is not the DC",
    run: (testbed) => powerCut(testbed, false),
  },
  {
    letter: "A-DC",
    title: "power cut of the active node, which is the DC",
    appliesTo: hasDc,
    run: (testbed) => powerCut(testbed, true),
  },
  {
    letter: "J",
    title: "power cut of an idle node, which is not the DC",
    run: (testbed) => loseIdleNode(testbed, false),
  },
  {
    letter: "J-DC",
    title: "power cut of an idle node, which is the DC",
    appliesTo: hasDc,
    run: (testbed) => loseIdleNode(testbed, true),
  },
  {
    letter: "J-WITNESS",
    title: "power cut of the witness",
    appliesTo: ({ topology }) => topology === "witness",
    run: (testbed) => testbed.measureFault({ inject: async () => testbed.stack.witness?.cutPower() }),
  },
  {
    letter: "F",
    title: "cold start of all nodes, from power-on to the first response",
    run: (testbed) => testbed.coldStart(),
  },
  {
    letter: "H",
    title: "200 resources started, then recovered after a power cut",
    appliesTo: hasDc,
    run: measureManyResources,
  },
];

export function findScenario(letter: string): Scenario {
  const found = SCENARIOS.find((scenario) => scenario.letter === letter);
  if (!found) throw new LabError(`there is no scenario ${letter}`);
  return found;
}

export function scenariosFor(contender: Contender, letters: readonly string[]): readonly Scenario[] {
  return SCENARIOS.filter(({ letter, appliesTo }) => letters.includes(letter) && (appliesTo?.(contender) ?? true));
}

function hasDc({ stack }: Contender): boolean {
  return stack !== "keepalived";
}

function keepCoresBusy(seconds: number): Promise<unknown> {
  const run = () => runOrFail([process.execPath, BUSY_LOOP, String(seconds)], { timeoutMs: (seconds + 60) * 1000 });
  return Promise.all(Array.from({ length: availableParallelism() }, run));
}

async function loseIdleNode(testbed: Testbed, isDc: boolean) {
  const { stack } = testbed;
  if (isClusterManager(stack)) await placeAddress(testbed, stack, !isDc);
  const victim = isDc && isClusterManager(stack) ? await stack.dc() : otherMachine(testbed, testbed.activeMachine());
  return testbed.measureFault({ inject: () => victim.cutPower() });
}

async function plannedMove(testbed: Testbed) {
  const from = testbed.activeMachine();
  const result = await testbed.measureFault({ inject: () => testbed.stack.move(from, otherMachine(testbed, from)) });
  if (testbed.activeMachine() === from) throw new LabError(`the address did not move from ${from.name}`);
  return result;
}

function linkCut(fault: "unplug" | "isolate"): Scenario["run"] {
  return (testbed) => {
    const { name } = testbed.activeMachine();
    const { network } = testbed.lab;
    return testbed.measureFault({
      inject: () => network[fault](name),
      undo: { afterMs: LINK_CUT_MS, run: () => network.heal() },
    });
  };
}

/** Freezes every process of the stack except HAProxy. A node that was fenced meanwhile has nothing to resume. */
function freezeStack(testbed: Testbed) {
  const machine = testbed.activeMachine();
  const stopped = new Set<number>();
  const stopAll = () => {
    const newlyStopped = stackProcesses(machine).filter(
      ({ pid }) => !stopped.has(pid) && signalProcess(pid, "SIGSTOP"),
    );
    for (const { pid } of newlyStopped) stopped.add(pid);
    // A process may have forked before it was stopped.
    if (newlyStopped.length > 0) stopAll();
  };
  return testbed.measureFault({
    inject: async () => stopAll(),
    undo: {
      afterMs: FROZEN_MS,
      run: async () => {
        for (const { pid } of stackProcesses(machine)) if (stopped.has(pid)) signalProcess(pid, "SIGCONT");
      },
    },
  });
}

async function powerCut(testbed: Testbed, onDc: boolean) {
  const { stack } = testbed;
  if (isClusterManager(stack)) await placeAddress(testbed, stack, onDc);
  const machine = testbed.activeMachine();
  return testbed.measureFault({ inject: () => machine.cutPower() });
}

async function placeAddress(testbed: Testbed, stack: ClusterManager, onDc: boolean): Promise<void> {
  const [active, dc] = [testbed.activeMachine(), await stack.dc()];
  if ((active === dc) === onDc) return;
  await stack.move(active, onDc ? dc : otherMachine(testbed, dc));
  await testbed.restore();
  if ((testbed.activeMachine() === (await stack.dc())) !== onDc)
    throw new LabError("the address did not move to the requested node");
}

function otherMachine(testbed: Testbed, excluded: Machine): Machine {
  const found = testbed.stack.machines.find((machine) => machine !== excluded);
  if (!found) throw new LabError(`there is no machine other than ${excluded.name}`);
  return found;
}
