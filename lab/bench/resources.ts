/**
 * Measures two times with many resources on three nodes: from the commit until all have started, and from the confirmed
 * fencing of a node until its resources have started elsewhere.
 *
 * Start times come from the DC's journal. End times come from the status, because the journal omits results that arrive
 * during a view change. The agent is the Dummy shell script, so only the cluster and process creation are measured.
 */
import { stringify } from "yaml";
import type { JournalEntry } from "../../src/core/journal/entry.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { StatusModel } from "../../src/status/model.js";
import { activeNode, Cluster, isMember } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Lab } from "../lab.js";
import { defineBench } from "./bench.js";
import type { Series } from "./series.js";

const COMES_UP_MS: Millis = 120_000;

export const resources = defineBench(
  "many resources: time to start after a commit, and to recover after fencing",
  {
    resources: { about: "Dummy resources", byDefault: [50, 200], least: 1, most: 2000 },
    repetitions: { about: "power cuts per resource count", byDefault: [2], least: 1, most: 50 },
    token: { about: "token timeout in ms", byDefault: [1000], least: 50, most: 60_000 },
  },
  async (lab, { resources: counts, repetitions: [repetitions = 0], token: [tokenMs] }, say) => {
    const series: Series[] = [];
    const problems: string[] = [];
    for (const count of counts) {
      const cluster = await Cluster.start(lab, { size: 3, tokenMs, prefix: `r${count}-` });
      const trial = new Trial(lab, cluster, count);
      const started: Millis[] = [];
      const recovered: Millis[] = [];
      for (let turn = 0; turn < repetitions; turn++) {
        started.push(await trial.startAll());
        recovered.push(await trial.loseNode(turn));
        say(`${count} resources, ${turn + 1} of ${repetitions}: ${started.at(-1)} ms, ${recovered.at(-1)} ms`);
      }
      series.push(
        { what: `${count}: commit to all started`, unit: "ms", values: started },
        { what: `${count}: fencing confirmed to all recovered`, unit: "ms", values: recovered },
        { what: `${count}: overhead per operation`, unit: "ms", values: trial.overheads },
      );
      problems.push(
        ...cluster.unexpectedEnds.map(({ node, how }) => `the daemon of ${node} exited unexpectedly: ${how}`),
      );
      await Promise.all(cluster.nodes.map((node) => node.machine.cutPower()));
    }
    return { series, problems };
  },
);

class Trial {
  private readonly names: readonly NodeName[];
  /** Per start: the time from dispatch to the result at the DC, minus the agent's execution time. */
  readonly overheads: Millis[] = [];

  constructor(
    private readonly lab: Lab,
    private readonly cluster: Cluster,
    private readonly count: number,
  ) {
    this.names = cluster.nodes.map(({ name }) => name);
  }

  /** Removes and re-adds the resources. Waits for all nodes first, because changes are refused during a join. */
  async startAll(): Promise<Millis> {
    const areBack = (picture: StatusModel) => this.names.every((name) => isMember(picture, name));
    await this.cluster.waitFor("all nodes are members", areBack, COMES_UP_MS);
    await this.cluster.waitUntilSettled(COMES_UP_MS);
    await this.cluster.load(dummyResources(this.lab, this.names, 0));
    await this.cluster.waitUntilSettled(COMES_UP_MS);
    const since = Date.now();
    await this.cluster.load(dummyResources(this.lab, this.names, this.count));
    await this.allRun();
    const entries = await this.journal(since);
    this.overheads.push(...overheadsIn(entries));
    const committed = timeOf(entries, ({ kind }) => kind === "revision");
    return (await this.lastStart(committed)) - committed;
  }

  async loseNode(turn: number): Promise<Millis> {
    const victim = this.names[turn % this.names.length] ?? "";
    const since = Date.now();
    await this.cluster.node(victim).machine.cutPower();
    await this.cluster.waitFor(`${victim} is fenced`, ({ state }) => {
      // Ignore fencing actions of earlier repetitions.
      const shots = state.status.fencing.filter(({ target, time }) => target === victim && time >= since);
      return shots.some(({ state: how }) => how === "succeeded");
    });
    await this.allRun();
    const isShot = (event: JournalEntry["event"]) => event.kind === "fencing" && event.record.state === "succeeded";
    const shot = timeOf(await this.journal(since), isShot);
    return (await this.lastStart(shot)) - shot;
  }

  /** Returns the wall-clock time of the last start. All lab machines share one clock. */
  private async lastStart(since: number): Promise<number> {
    const { state } = await this.cluster.waitUntilSettled(COMES_UP_MS);
    const records = Object.values(state.status.nodes).flatMap(({ operations }) => Object.values(operations));
    const starts = records.filter(({ resource, operation }) => operation === "start" && resource.startsWith("d"));
    const last = Math.max(...starts.map(({ lastRcChange }) => lastRcChange));
    if (last < since) throw new LabError("no resource was started");
    return last;
  }

  private async allRun(): Promise<void> {
    const runs = (picture: StatusModel) => dummyIds(this.count).every((id) => activeNode(picture, id) !== undefined);
    await this.cluster.waitFor("all resources are started", runs, COMES_UP_MS);
    await this.cluster.waitUntilSettled(COMES_UP_MS);
  }

  /** Reads the DC's journal. */
  private async journal(since: number): Promise<readonly JournalEntry[]> {
    const { state } = await this.cluster.waitUntilSettled(COMES_UP_MS);
    for (const end = monotonicMs() + COMES_UP_MS; monotonicMs() < end; ) {
      // Retry, because a busy DC may not respond in time.
      const entries = await this.cluster.node(state.dc ?? "").journal(since);
      if (entries) return entries;
    }
    throw new LabError(`timed out reading the journal of ${state.dc}`);
  }
}

function overheadsIn(entries: readonly JournalEntry[]): readonly Millis[] {
  const ordered = new Map<string, Millis>();
  return entries.flatMap(({ event, time }) => {
    if (event.kind === "ordered")
      for (const { resource, operation } of event.actions) ordered.set(`${resource} ${operation}`, time);
    if (event.kind !== "operation" || event.operation !== "start") return [];
    const from = ordered.get(`${event.resource} start`);
    return from === undefined ? [] : [time - from - event.execMs];
  });
}

function timeOf(entries: readonly JournalEntry[], isIt: (event: JournalEntry["event"]) => boolean): Millis {
  const found = entries.findLast(({ event }) => isIt(event));
  if (!found) throw new LabError("the event that starts the measurement is missing from the journal");
  return found.time;
}

function dummyIds(count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `d${index + 1}`);
}

/** A YAML configuration with a fence device and `count` monitored Dummy resources. */
export function dummyResources(lab: Lab, nodes: readonly NodeName[], count: number): string {
  const dummies = dummyIds(count).map((id) => [
    id,
    { agent: "ocf:quorate:Dummy", op: { monitor: { interval: "10s" } } },
  ]);
  return stringify({
    properties: { "stonith-enabled": true },
    rsc_defaults: { "resource-stickiness": 100 },
    resources: { power: lab.fenceDevice(nodes), ...Object.fromEntries(dummies) },
  });
}
