/** A running scenario: its clusters, their setup, and how much of the trace and the journal it has printed. */

import type { Configuration } from "../../src/core/cib/configuration.js";
import { entryKey, type JournalEntry } from "../../src/core/journal/entry.js";
import { formatDuration, type Millis, parseDuration } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { AlertWatch } from "../checks/alerts.js";
import { convergenceProblems } from "../checks/convergence.js";
import { Violation } from "../checks/violation.js";
import { FaultInjector } from "../faults/injector.js";
import type { NodeCore } from "../node-core.js";
import { foldTrace, formatLine, formatLogLine, TraceFormatter } from "../trace-log.js";
import type { EtcdSnapshot } from "../world/etcd-store.js";
import type { WorldOptions } from "../world/options.js";
import { isNotable } from "../world/state.js";
import { World } from "../world/world.js";

export class Scenario<State> {
  #world: World<State> | undefined;
  readonly worlds: World<State>[] = [];
  etcdSnapshot: EtcdSnapshot | undefined;
  readonly #initiallyOff: NodeName[] = [];
  readonly #injectors = new Map<World<State>, FaultInjector<State>>();
  readonly #alertWatches = new Map<World<State>, AlertWatch<State>>();
  #begun = false;
  #printedLines = 0;
  readonly formatter = new TraceFormatter();
  readonly #printedEntries = new Set<string>();

  constructor(
    private readonly core: NodeCore<State>,
    /** The output of a `run` step: the events above the debug level, the log text of all events, or nothing. */
    private readonly output: "events" | "log" | "none",
  ) {}

  /** Returns the cluster that the steps apply to. */
  get world(): World<State> {
    if (!this.#world) throw new RangeError("there is no cluster yet: begin with `cluster NODE... [token=1s]`");
    return this.#world;
  }

  /** Returns the injector of the `fault` steps of the current cluster. */
  get faults(): FaultInjector<State> {
    const faults = this.#injectors.get(this.world) ?? new FaultInjector(this.world);
    this.#injectors.set(this.world, faults);
    return faults;
  }

  /** Returns the judge of the current cluster's alerts. */
  get alerts(): AlertWatch<State> {
    const watch = this.#alertWatches.get(this.world);
    if (!watch) throw new RangeError("no alerts are sent: add the step `alerts` after `config`");
    return watch;
  }

  startAlerts(): undefined {
    this.#alertWatches.getOrInsertComputed(this.world, (world) => new AlertWatch(world));
  }

  /** Returns whether the nodes have started. From then on, `config` steps go through a request. */
  get begun(): boolean {
    return this.#begun;
  }

  createWorld(options: WorldOptions, off: readonly NodeName[]): void {
    if (this.#begun) throw new RangeError("all cluster steps must come before the first run step");
    const taken = options.nodes.find((node) => this.worlds.some((world) => world.options.nodes.includes(node)));
    if (taken) throw new RangeError(`${taken} is already a node of another cluster`);
    this.#world = new World(this.core, options, this.#world?.environment);
    this.worlds.push(this.#world);
    this.#initiallyOff.push(...off);
    for (const node of off) this.#world.machine(node);
  }

  /** Selects the cluster with this name. If several have the name, give one of its nodes instead. */
  selectWorld(name: string): void {
    const world = this.worlds.find((each) => each.name === name || each.options.nodes.includes(name));
    if (!world) throw new RangeError(`no cluster or node is named ${name}`);
    this.#world = world;
  }

  /** Puts the configuration on every disk before the nodes start. */
  preload(configuration: Configuration): void {
    const comment = this.world.recordCause("", { code: "initial", text: "initial configuration" });
    this.world.preload(configuration, comment);
  }

  /** Boots all nodes at once. Called by the first `run` step. */
  begin(): void {
    if (this.#begun) return;
    this.#begun = true;
    for (const world of this.worlds) {
      for (const { name, powered } of world.machines)
        if (!powered && !this.#initiallyOff.includes(name)) world.boot(name);
    }
  }

  runFor(duration: Millis): readonly string[] {
    this.begin();
    return this.#runAndPrint(() => this.world.runFor(duration));
  }

  runUntilIdle(timeoutMs: Millis): readonly string[] {
    this.begin();
    return this.#runAndPrint(() => {
      if (!this.world.runUntilIdle(timeoutMs)) {
        throw new Violation("S5: the cluster did not become idle", { within: formatDuration(timeoutMs) });
      }
      const problems = this.worlds.flatMap((world) => convergenceProblems(world));
      if (problems.length > 0) throw new Violation("S5: the idle cluster has not converged", { problems });
    });
  }

  /** Runs for `duration`, checking every millisecond whether a node answers. Of the trace, shows only the warnings. */
  measureOutage(resource: string, duration: Millis, maxMs: Millis): readonly string[] {
    const { world } = this;
    let outageMs = 0;
    for (let elapsed = 0; elapsed < duration; elapsed++) {
      world.runFor(1);
      if (!world.machines.some(({ resources }) => resources.serves(resource))) outageMs++;
    }
    if (outageMs > maxMs) throw new Violation("an outage exceeded its bound", { resource, outageMs, maxMs });
    const lines = world.trace.slice(this.#printedLines);
    for (const line of lines) this.formatter.learn(line);
    const warnings = lines.filter(({ name, level }) => level === "warn" && name.startsWith("operation."));
    this.#printedLines = world.trace.length;
    const summary = `${resource}: outage=${outageMs}ms holders=${world.holders(resource).join(",") || "none"}`;
    return [...warnings.map(({ node, name }) => `${node} ${name}`), summary];
  }

  /** Returns the entries that no earlier call has returned. */
  takeNewEntries(entries: readonly JournalEntry[]): readonly JournalEntry[] {
    const newEntries = entries.filter(({ id }) => !this.#printedEntries.has(entryKey(id)));
    for (const { id } of newEntries) this.#printedEntries.add(entryKey(id));
    return newEntries;
  }

  #runAndPrint(run: () => void): readonly string[] {
    const { world } = this;
    const since = world.now;
    run();
    if (this.output === "none") return [];
    const names = this.worlds.flatMap(({ options }) => [
      ...options.nodes,
      ...(options.quorum.witness ? ["witness"] : []),
    ]);
    const width = Math.max(...names.map((name) => name.length));
    const lines = world.trace.slice(this.#printedLines);
    this.#printedLines = world.trace.length;
    const events = lines.flatMap((line) => {
      this.formatter.learn(line);
      return isNotable(line) ? { ...line, event: this.formatter.event(line.name, line.fields) } : [];
    });
    if (this.output === "log") return lines.map((line) => formatLogLine(line, since, width));
    return foldTrace(events).map((line) => formatLine(line, since, width));
  }
}

export function requireDuration(text: string): Millis {
  const ms = parseDuration(text);
  if (ms === undefined) throw new RangeError(`invalid duration "${text}"; use a form such as 500ms, 5s or 2min`);
  return ms;
}
