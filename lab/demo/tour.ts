/**
 * The non-interactive demo: a fixed sequence of faults, each measured by a client that sends requests continuously.
 *
 * A step passes if the service responds at its end, and the first failed step ends the tour. The tour passes if every
 * step does, two nodes never held the floating address at once, and no daemon exited unexpectedly.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { StatusModel } from "../../src/status/model.js";
import { activeNode, isMember } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Outage } from "../measure/outage.js";
import type { DemoEnvironment } from "./environment.js";

export interface StepReport {
  readonly step: string;
  readonly summary: string;
  readonly outage: Outage;
  /** The reason why the step failed. */
  readonly problem?: string;
}

interface TourStep {
  readonly name: string;
  readonly run: (demo: DemoEnvironment) => Promise<string>;
}

const RESPONSE_TIMEOUT_MS: Millis = 5000;
/** Each step is measured for this long after recovery, to catch a second outage. */
const POST_RECOVERY_MS: Millis = 1000;

const STEPS: readonly TourStep[] = [
  { name: "put the active node in standby", run: standby },
  { name: "bring it back online", run: online },
  { name: "kill the proxy", run: killProxy },
  { name: "lease: power off the active node", run: powerCut },
  { name: "lease: unplug the active node", run: linkCut },
  { name: "use a fence device instead of the lease", run: useFenceDevice },
  { name: "fence device: power off the active node", run: powerCut },
  { name: "fence device: unplug the active node", run: linkCut },
];

/** Runs the steps and reports each one as it ends. The service must already be up. */
export async function runTour(
  demo: DemoEnvironment,
  onStep: (report: StepReport) => void,
): Promise<readonly StepReport[]> {
  const reports: StepReport[] = [];
  for (const step of STEPS) {
    const report = await runStep(demo, step);
    reports.push(report);
    onStep(report);
    if (report.problem !== undefined) break;
  }
  return reports;
}

/** Returns one line for each reason why the tour failed. */
export function listProblems(demo: DemoEnvironment, reports: readonly StepReport[]): readonly string[] {
  const failed = reports.flatMap(({ step, problem }) => (problem === undefined ? [] : [`${step}: ${problem}`]));
  const conflicts = demo.watch.conflicts.slice(0, 1).map(({ holders }) => {
    return `${demo.vip} was held by ${holders.join(" and ")} at once (in ${demo.watch.conflicts.length} samples)`;
  });
  const exits = demo.cluster.unexpectedExits.map(
    ({ node, reason }) => `the daemon of ${node} exited unexpectedly: ${reason}`,
  );
  return [...failed, ...conflicts, ...exits, ...demo.lab.errors.map((error) => error.message)];
}

async function runStep(demo: DemoEnvironment, { name, run }: TourStep): Promise<StepReport> {
  const fromMs = monotonicMs();
  const { summary, problem } = await run(demo).then(
    (text) => ({ summary: text, problem: undefined }),
    (error: unknown) => ({ summary: "", problem: labErrorMessage(error) }),
  );
  await demo.prober.firstSuccess(monotonicMs(), RESPONSE_TIMEOUT_MS);
  await delay(POST_RECOVERY_MS);
  const outage = await demo.prober.measure({ fromMs, toMs: monotonicMs() });
  const failure = problem ?? (outage.recovered ? undefined : "the service did not recover");
  return { step: name, summary, outage, ...(failure !== undefined && { problem: failure }) };
}

async function standby(demo: DemoEnvironment): Promise<string> {
  const from = await demo.activeNode();
  await demo.cluster.crm("node", "standby", from);
  const to = await waitUntilMoved(demo, from);
  await demo.cluster.waitUntilSettled();
  return `${from} was put in standby, and the service moved to ${to}`;
}

async function online(demo: DemoEnvironment): Promise<string> {
  const { view } = await demo.cluster.waitUntilSettled();
  const standbyNode = view.nodes.find((node) => node.statusText.startsWith("standby"));
  if (!standbyNode) throw new LabError("no node is in standby");
  await demo.cluster.crm("node", "online", standbyNode.name);
  await demo.cluster.waitFor(`${standbyNode.name} is online`, (model) =>
    model.view.nodes.some((node) => node.name === standbyNode.name && node.statusText === "online"),
  );
  return `${standbyNode.name} is online again, and the service stayed on ${await activeWhenSettled(demo)}`;
}

async function killProxy(demo: DemoEnvironment): Promise<string> {
  const node = await demo.activeNode();
  demo.killProxy(node);
  const faultMs = monotonicMs();
  const failure = await demo.prober.firstFailure(faultMs, RESPONSE_TIMEOUT_MS);
  if (!(await demo.prober.firstSuccess(failure?.sentMs ?? faultMs, RESPONSE_TIMEOUT_MS * 4)))
    throw new LabError("the service did not recover");
  const currentNode = await activeWhenSettled(demo);
  const where = currentNode === node ? "restarted there" : `the address moved to ${currentNode}`;
  return `${demo.proxy.title} was killed on ${node} and ${where}`;
}

async function useFenceDevice(demo: DemoEnvironment): Promise<string> {
  await demo.useFenceDevice();
  return `the power switch is now a fence device, and the service stayed on ${await activeWhenSettled(demo)}`;
}

async function powerCut(demo: DemoEnvironment): Promise<string> {
  const victim = await demo.activeNode();
  const cut = () => demo.cluster.node(victim).machine.cutPower();
  const failoverSummary = await failOver(demo, victim, cut);
  if (!demo.hasFenceDevice) await demo.cluster.node(victim).machine.powerOn();
  const rejoinMs = await waitForRejoin(demo, victim);
  return `${victim} lost power; ${failoverSummary}; ${victim} rejoined ${formatSeconds(rejoinMs)} later`;
}

async function linkCut(demo: DemoEnvironment): Promise<string> {
  const victim = await demo.activeNode();
  const failoverSummary = await failOver(demo, victim, () => demo.lab.network.unplug(victim));
  await demo.lab.network.plug(victim);
  const rejoinMs = await waitForRejoin(demo, victim);
  return `${victim} was unplugged; ${failoverSummary}; ${victim} rejoined ${formatSeconds(rejoinMs)} after being reconnected`;
}

/** Injects the fault, waits until the service has moved, and returns a summary. */
async function failOver(demo: DemoEnvironment, victim: NodeName, injectFault: () => Promise<void>): Promise<string> {
  const previousIds = new Set(
    successfulFencings((await demo.cluster.waitUntilSettled()).state, victim).map(({ id }) => id),
  );
  const faultMs = monotonicMs();
  await injectFault();
  if (!demo.hasFenceDevice) return `its lease expired and the service moved to ${await waitUntilMoved(demo, victim)}`;
  const findNewFencing = (model: StatusModel) =>
    successfulFencings(model.state, victim).find(({ id }) => !previousIds.has(id));
  const model = await demo.cluster.waitFor(`${victim} is fenced`, (current) => findNewFencing(current) !== undefined);
  const fencedMs = monotonicMs() - faultMs;
  const to = await waitUntilMoved(demo, victim);
  return `${findNewFencing(model)?.delegate} fenced it within ${formatSeconds(fencedMs)} and the service moved to ${to}`;
}

function successfulFencings(state: StatusModel["state"], target: NodeName) {
  return state.status.fencing.filter((record) => record.target === target && record.state === "succeeded");
}

async function waitForRejoin(demo: DemoEnvironment, node: NodeName): Promise<Millis> {
  const fromMs = monotonicMs();
  await demo.cluster.waitFor(`${node} is a member again`, (model) => isMember(model, node));
  const rejoinMs = monotonicMs() - fromMs;
  await demo.cluster.waitUntilSettled();
  return rejoinMs;
}

async function activeWhenSettled(demo: DemoEnvironment): Promise<NodeName> {
  await demo.cluster.waitUntilSettled();
  return demo.activeNode();
}

async function waitUntilMoved(demo: DemoEnvironment, from: NodeName): Promise<NodeName> {
  const hasMoved = (model: StatusModel) => ![undefined, from].includes(activeNode(model, "vip"));
  const model = await demo.cluster.waitFor(`the address is on a node other than ${from}`, hasMoved);
  return activeNode(model, "vip") ?? from;
}

function labErrorMessage(error: unknown): string {
  if (error instanceof LabError) return error.message;
  throw error;
}

function formatSeconds(ms: Millis): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
