/** The scenarios of the comparison, in the order in which they run. `--only` selects them by letter. */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../src/core/model/duration.js";
import { LabError } from "../../common/command.js";
import type { Machine } from "../../namespaces/machine.js";
import { signalProcess } from "../../namespaces/processes.js";
import { idleCost } from "./idle-cost.js";
import { resourcesStartedAndRecovered } from "./many-resources.js";
import type { Outcome } from "./outcome.js";
import { type ClusterManager, isClusterManager } from "./stack.js";
import { stackProcesses } from "./stack-processes.js";
import type { Stage } from "./testbed.js";

export interface Scenario {
  readonly letter: string;
  readonly title: string;
  /** Runs only on stacks that have a DC and manage arbitrary resources. */
  readonly needsClusterManager?: true;
  /** Runs only if named in `--only`, because it takes longer than all others together. */
  readonly onRequest?: true;
  play(stage: Stage): Promise<Omit<Outcome, "scenario">>;
}

const CUT_MS: Millis = 10_000;
const FROZEN_MS: Millis = 20_000;

export const SCENARIOS: readonly Scenario[] = [
  { letter: "C", title: "a planned move", play: plannedMove },
  {
    letter: "B",
    title: "HAProxy killed on the active node",
    play: async (stage) => {
      const machine = stage.active();
      await randomPhase();
      return stage.observe({ act: async () => void machine.signalByName("haproxy", "SIGKILL") });
    },
  },
  { letter: "G", title: "idle, one minute after the last event", play: (stage) => idleCost(stage, 60_000) },
  {
    letter: "I",
    title: "idle, ten minutes after the last event",
    onRequest: true,
    play: (stage) => idleCost(stage, 600_000),
  },
  {
    letter: "D",
    title: "active node unplugged for 10 s or until the service recovers, then plugged in",
    play: linkCut("unplug"),
  },
  {
    letter: "D-SILENT",
    title: "like D, but the switch drops the frames and every link stays up",
    play: linkCut("isolate"),
  },
  { letter: "E", title: "the stack's processes on the active node frozen for 20 s", play: frozen },
  { letter: "A", title: "power cut of the active node, which is not the DC", play: (stage) => powerCut(stage, false) },
  {
    letter: "A-DC",
    title: "power cut of the active node, which is the DC",
    needsClusterManager: true,
    play: (stage) => powerCut(stage, true),
  },
  {
    letter: "F",
    title: "cold start of all nodes, from power-on to the first response",
    play: (stage) => stage.coldStart(),
  },
  {
    letter: "H",
    title: "200 resources started, then recovered after a power cut",
    needsClusterManager: true,
    play: resourcesStartedAndRecovered,
  },
];

export function scenarioOf(letter: string): Scenario {
  const found = SCENARIOS.find((scenario) => scenario.letter === letter);
  if (!found) throw new LabError(`there is no scenario ${letter}`);
  return found;
}

async function plannedMove(stage: Stage) {
  const from = stage.active();
  const seen = await stage.observe({ act: () => stage.stack.move(from, another(stage, from)) });
  if (stage.active() === from) throw new LabError(`the address did not move from ${from.name}`);
  return seen;
}

function linkCut(how: "unplug" | "isolate"): Scenario["play"] {
  return (stage) => {
    const { name } = stage.active();
    const { network } = stage.lab;
    return stage.observe({ act: () => network[how](name), undo: { afterMs: CUT_MS, act: () => network.heal() } });
  };
}

/** Freezes every process of the stack except HAProxy. A node that was fenced meanwhile has nothing to resume. */
function frozen(stage: Stage) {
  const machine = stage.active();
  const stopped = new Set<number>();
  const stop = () => {
    const more = stackProcesses(machine).filter(({ pid }) => !stopped.has(pid) && signalProcess(pid, "SIGSTOP"));
    for (const { pid } of more) stopped.add(pid);
    // A process may have forked before it was stopped.
    if (more.length > 0) stop();
  };
  return stage.observe({
    act: async () => stop(),
    undo: {
      afterMs: FROZEN_MS,
      act: async () => {
        for (const { pid } of stackProcesses(machine)) if (stopped.has(pid)) signalProcess(pid, "SIGCONT");
      },
    },
  });
}

async function powerCut(stage: Stage, ofCoordinator: boolean) {
  const { stack } = stage;
  if (isClusterManager(stack)) await arrange(stage, stack, ofCoordinator);
  await randomPhase();
  const machine = stage.active();
  return stage.observe({ act: () => machine.cutPower() });
}

async function arrange(stage: Stage, stack: ClusterManager, wanted: boolean): Promise<void> {
  const [active, coordinator] = [stage.active(), await stack.coordinator()];
  if ((active === coordinator) === wanted) return;
  await stack.move(active, wanted ? coordinator : another(stage, coordinator));
  await stage.rest();
  if ((stage.active() === (await stack.coordinator())) !== wanted)
    throw new LabError("the address did not move to the requested node");
}

function another(stage: Stage, than: Machine): Machine {
  const found = stage.stack.machines.find((machine) => machine !== than);
  if (!found) throw new LabError(`there is no machine other than ${than.name}`);
  return found;
}

/** Waits so that the fault falls at a random phase of the periodic monitors and advertisements. */
async function randomPhase(): Promise<void> {
  await delay(Math.random() * 2000);
}
