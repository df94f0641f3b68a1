/** The scenarios of the comparison, in the order in which they run. `--only` selects them by letter. */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import { signalProcess } from "../../namespaces/processes.js";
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
  /** Runs only on stacks that have a DC and manage arbitrary resources. */
  readonly needsClusterManager?: true;
  /** Runs only if named in `--only`, because it takes longer than all others together. */
  readonly optional?: true;
  run(testbed: Testbed): Promise<Omit<Outcome, "scenario">>;
}

const LINK_CUT_MS: Millis = 10_000;
const FROZEN_MS: Millis = 20_000;

export const SCENARIOS: readonly Scenario[] = [
  { letter: "C", title: "a planned move", run: plannedMove },
  {
    letter: "B",
    title: "HAProxy killed on the active node",
    run: async (testbed) => {
      const machine = testbed.activeMachine();
      await waitRandomPhase();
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
    letter: "D",
    title: "active node unplugged for 10 s or until the service recovers, then plugged in",
    run: linkCut("unplug"),
  },
  {
    letter: "D-SILENT",
    title: "like D, but the switch drops the frames and every link stays up",
    run: linkCut("isolate"),
  },
  { letter: "E", title: "the stack's processes on the active node frozen for 20 s", run: freezeStack },
  {
    letter: "A",
    title: "power cut of the active node, which is not the DC",
    run: (testbed) => powerCut(testbed, false),
  },
  {
    letter: "A-DC",
    title: "power cut of the active node, which is the DC",
    needsClusterManager: true,
    run: (testbed) => powerCut(testbed, true),
  },
  {
    letter: "F",
    title: "cold start of all nodes, from power-on to the first response",
    run: (testbed) => testbed.coldStart(),
  },
  {
    letter: "H",
    title: "200 resources started, then recovered after a power cut",
    needsClusterManager: true,
    run: measureManyResources,
  },
];

export function findScenario(letter: string): Scenario {
  const found = SCENARIOS.find((scenario) => scenario.letter === letter);
  if (!found) throw new LabError(`there is no scenario ${letter}`);
  return found;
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
  await waitRandomPhase();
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

/** Waits so that the fault falls at a random phase of the periodic monitors and advertisements. */
async function waitRandomPhase(): Promise<void> {
  await delay(Math.random() * 2000);
}
