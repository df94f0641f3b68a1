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
import type { Stage } from "./environment.js";

export interface StepReport {
  readonly step: string;
  readonly happened: string;
  readonly outage: Outage;
  /** The reason why the step failed. */
  readonly problem?: string;
}

interface Step {
  readonly name: string;
  readonly play: (stage: Stage) => Promise<string>;
}

const ANSWER_MS: Millis = 5000;
/** Each step is measured for this long after recovery, to catch a second outage. */
const AFTERMATH_MS: Millis = 1000;

const STEPS: readonly Step[] = [
  { name: "put the active node in standby", play: standby },
  { name: "bring it back online", play: online },
  { name: "kill the proxy", play: proxyKilled },
  { name: "power off the active node", play: powerCut },
  { name: "unplug the active node", play: linkCut },
];

/** Runs the steps and reports each one as it ends. The service must already be up. */
export async function playTour(stage: Stage, tell: (report: StepReport) => void): Promise<readonly StepReport[]> {
  const reports: StepReport[] = [];
  for (const step of STEPS) {
    const report = await playStep(stage, step);
    reports.push(report);
    tell(report);
    if (report.problem !== undefined) break;
  }
  return reports;
}

/** Returns one line for each reason why the tour failed. */
export function problemsOf(stage: Stage, reports: readonly StepReport[]): readonly string[] {
  const failed = reports.flatMap(({ step, problem }) => (problem === undefined ? [] : [`${step}: ${problem}`]));
  const shared = stage.watch.sharings.slice(0, 1).map(({ holders }) => {
    return `${stage.vip} was held by ${holders.join(" and ")} at once (in ${stage.watch.sharings.length} samples)`;
  });
  const ended = stage.cluster.unexpectedEnds.map(
    ({ node, how }) => `the daemon of ${node} exited unexpectedly: ${how}`,
  );
  return [...failed, ...shared, ...ended, ...stage.lab.troubles.map((trouble) => trouble.message)];
}

async function playStep(stage: Stage, { name, play }: Step): Promise<StepReport> {
  const fromMs = monotonicMs();
  const { happened, problem } = await play(stage).then(
    (text) => ({ happened: text, problem: undefined }),
    (error: unknown) => ({ happened: "", problem: describe(error) }),
  );
  await stage.prober.firstGood(monotonicMs(), ANSWER_MS);
  await delay(AFTERMATH_MS);
  const outage = await stage.prober.measure({ fromMs, toMs: monotonicMs() });
  const verdict = problem ?? (outage.returned ? undefined : "the service did not recover");
  return { step: name, happened, outage, ...(verdict !== undefined && { problem: verdict }) };
}

async function standby(stage: Stage): Promise<string> {
  const from = await stage.activeNode();
  await stage.cluster.crm("node", "standby", from);
  const to = await activeElsewhere(stage, from);
  await stage.cluster.waitUntilSettled();
  return `${from} was put in standby, and the service moved to ${to}`;
}

async function online(stage: Stage): Promise<string> {
  const { view } = await stage.cluster.waitUntilSettled();
  const waiting = view.nodes.find((node) => node.words.startsWith("standby"));
  if (!waiting) throw new LabError("no node is in standby");
  await stage.cluster.crm("node", "online", waiting.name);
  await stage.cluster.waitFor(`${waiting.name} is online`, (picture) =>
    picture.view.nodes.some((node) => node.name === waiting.name && node.words === "online"),
  );
  return `${waiting.name} is online again, and the service stayed on ${await activeWhenSettled(stage)}`;
}

async function proxyKilled(stage: Stage): Promise<string> {
  const node = await stage.activeNode();
  stage.killProxy(node);
  const hurtMs = monotonicMs();
  const failure = await stage.prober.firstFailure(hurtMs, ANSWER_MS);
  if (!(await stage.prober.firstGood(failure?.sentMs ?? hurtMs, ANSWER_MS * 4)))
    throw new LabError("the service did not recover");
  const now = await activeWhenSettled(stage);
  const where = now === node ? "restarted on the same node" : `restarted on ${now}`;
  return `${stage.proxy.title} was killed on ${node} and ${where}`;
}

async function powerCut(stage: Stage): Promise<string> {
  const victim = await stage.activeNode();
  const cut = () => stage.cluster.node(victim).machine.cutPower();
  const loss = await lose(stage, victim, cut);
  const backMs = await backAgain(stage, victim);
  return `${victim} lost power; ${loss}; ${victim} rejoined ${seconds(backMs)} later`;
}

async function linkCut(stage: Stage): Promise<string> {
  const victim = await stage.activeNode();
  const loss = await lose(stage, victim, () => stage.lab.network.unplug(victim));
  await stage.lab.network.plug(victim);
  const backMs = await backAgain(stage, victim);
  return `${victim} was unplugged; ${loss}; ${victim} rejoined ${seconds(backMs)} after being reconnected`;
}

/** Injects the fault, waits until the node is fenced and the service has moved, and returns a summary. */
async function lose(stage: Stage, victim: NodeName, hurt: () => Promise<void>): Promise<string> {
  const known = new Set(fencings((await stage.cluster.waitUntilSettled()).state, victim).map(({ id }) => id));
  const hurtMs = monotonicMs();
  await hurt();
  const isNew = (picture: StatusModel) => fencings(picture.state, victim).find(({ id }) => !known.has(id));
  const picture = await stage.cluster.waitFor(`${victim} is fenced`, (seen) => isNew(seen) !== undefined);
  const fencedMs = monotonicMs() - hurtMs;
  const to = await activeElsewhere(stage, victim);
  return `${isNew(picture)?.delegate} fenced it within ${seconds(fencedMs)} and the service moved to ${to}`;
}

function fencings(state: StatusModel["state"], target: NodeName) {
  return state.status.fencing.filter((record) => record.target === target && record.state === "succeeded");
}

async function backAgain(stage: Stage, node: NodeName): Promise<Millis> {
  const fromMs = monotonicMs();
  await stage.cluster.waitFor(`${node} is a member again`, (picture) => isMember(picture, node));
  const backMs = monotonicMs() - fromMs;
  await stage.cluster.waitUntilSettled();
  return backMs;
}

async function activeWhenSettled(stage: Stage): Promise<NodeName> {
  await stage.cluster.waitUntilSettled();
  return stage.activeNode();
}

async function activeElsewhere(stage: Stage, from: NodeName): Promise<NodeName> {
  const elsewhere = (picture: StatusModel) => ![undefined, from].includes(activeNode(picture, "proxy"));
  const picture = await stage.cluster.waitFor(`the proxy is active on a node other than ${from}`, elsewhere);
  return activeNode(picture, "proxy") ?? from;
}

function describe(error: unknown): string {
  if (error instanceof LabError) return error.message;
  throw error;
}

function seconds(ms: Millis): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
