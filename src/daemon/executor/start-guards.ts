/**
 * Carries out the effect `set-start-guards`. See docs/internals/start-guards.md.
 *
 * Permits change at once. Drop-ins change in the background, because they need the parts of each service and a
 * `daemon-reload`. A failover changes only permits.
 */
import { basename } from "node:path";
import { findMainProcesses } from "../../agents/host-programs.js";
import { withReconnect } from "../../agents/systemd/reconnect.js";
import { BusFailure } from "../../agents/systemd/systemd-bus.js";
import { TimeLimit } from "../../agents/systemd/time-limit.js";
import { findRequiringTarget } from "../../agents/systemd/unit-hazards.js";
import { isSystemdRunning, unitName } from "../../agents/systemd/unit-name.js";
import { type Unit, UnitGraph } from "../../agents/systemd/unit-parts.js";
import { SystemdUnits } from "../../agents/systemd/units.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { StartGuard } from "../../core/protocol/host-io.js";
import { findWithheldUnit, GUARD_DROP_IN, GuardFiles, type OwnersByUnit, type Refusal } from "./guard-files.js";

/** A service can gain a part, and `systemctl revert` deletes a drop-in. Neither causes an event. */
const REFRESH_INTERVAL_MS: Millis = 30_000;
const REFRESH_TIMEOUT_MS: Millis = 90_000;

type Setting = Omit<StartGuard, "agent">;
/** The setting of each resource's main unit. */
type Settings = ReadonlyMap<string, Setting>;
/** The problem with the guard of each main unit, and its remedy. */
type Problems = Map<string, string>;

interface PlannedGuard {
  readonly owners: readonly string[];
  readonly refusal: Refusal;
}

/** A unit that belongs to at least one resource. */
interface Member {
  readonly unit: Unit;
  /** The main units of the services that include it. */
  readonly services: string[];
}

export class StartGuards {
  /** Resolves once the last change of the drop-ins has been carried out, or has failed. */
  settled: Promise<void> = Promise.resolve();
  /** The guards that were on disk after the last refresh. */
  installed: OwnersByUnit = new Map();
  private readonly units = new SystemdUnits();
  private readonly files: GuardFiles;
  private settings: Settings | undefined;
  private problems: Problems = new Map();
  private lastRefresh: Promise<void> = Promise.resolve();
  private isRefreshQueued = false;
  private needsReload = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    runDirectory: string,
    private readonly warn: (message: string) => void,
  ) {
    this.files = new GuardFiles(runDirectory);
  }

  /** Replaces all guards. Never throws. */
  set(guards: readonly StartGuard[]): void {
    if (!isSystemdRunning()) return;
    const previous = this.settings;
    const settings = mergeByUnit(guards);
    this.settings = settings;
    for (const [unit, { isPermitted }] of settings)
      if (isPermitted !== previous?.get(unit)?.isPermitted) this.setPermit(unit, isPermitted);
    // The unit of a deleted resource may start at once, although systemd still has its drop-in.
    for (const unit of previous?.keys() ?? []) if (!settings.has(unit)) this.setPermit(unit, true);
    const dropIns = (each: Settings) => [...each].map(([unit, { dropIn }]) => [unit, dropIn]);
    if (!previous || !deepEqual(dropIns(previous), dropIns(settings))) this.settled = this.refresh();
    this.timer ??= setInterval(() => void this.refresh(), REFRESH_INTERVAL_MS).unref();
  }

  /** Revokes the permit until `restorePermit` or the next refresh, and returns whether the unit had one. */
  suspendPermit(unit: string): boolean {
    if (!this.settings?.get(unit)?.isPermitted) return false;
    this.setPermit(unit, false);
    return true;
  }

  /** Creates the permit if the unit should have one. Returns the error, if any. */
  restorePermit(unit: string): string | undefined {
    return this.settings?.get(unit)?.isPermitted ? this.setPermit(unit, true) : undefined;
  }

  /** Returns whether a main unit still lacks its guard, or has that of another resource. */
  isOutdated(unit: string): boolean {
    const owners = this.installed.get(unit);
    return owners ? !owners.includes(unit) : this.settings?.get(unit)?.dropIn === "install";
  }

  /**
   * Returns whether systemd starts the unit only with the permit of one of `mains`. The files do not prove that, because
   * the administrator can exempt a unit.
   */
  confines({ state }: Unit, mains: readonly string[]): boolean {
    // A node that never runs the resource may lack its unit, or have masked it.
    if (state.load !== "loaded") return state.relations.names.some((name) => mains.includes(name));
    const owners = state.relations.names.flatMap((name) => this.installed.get(name) ?? []);
    const asserted = state.assertedPaths.map((path) => basename(path));
    return owners.length > 0 && owners.every((owner) => mains.includes(owner) && asserted.includes(owner));
  }

  /** Returns the problem with the guards of the service that has this main unit, and the remedy. */
  problemOf(unit: string): string | undefined {
    return this.settings?.get(unit)?.dropIn === "install" ? this.problems.get(unit) : undefined;
  }

  /** Brings the files in line with the settings, after any refresh that is running. Never rejects. */
  refresh(): Promise<void> {
    if (this.isRefreshQueued) return this.lastRefresh;
    this.isRefreshQueued = true;
    this.lastRefresh = this.lastRefresh.then(async () => {
      this.isRefreshQueued = false;
      const { settings } = this;
      if (!settings) return;
      const limit = TimeLimit.until(performance.now() + REFRESH_TIMEOUT_MS);
      this.problems = await withReconnect(() => this.updateDropIns(settings, limit.deadline), limit).catch((error) => {
        this.warn(`could not update the start guards of units: ${errorSummary(error)}`);
        const unguarded = [...settings.keys()].filter((unit) => this.isOutdated(unit));
        return new Map(unguarded.map((unit) => [unit, describeError(unit, error)]));
      });
      for (const [unit, { isPermitted }] of this.settings ?? []) this.setPermit(unit, isPermitted);
    });
    return this.lastRefresh;
  }

  /** Leaves the files in place: a node without a daemon must not start the units either. */
  close(): void {
    clearInterval(this.timer);
    this.settings = undefined;
    this.units.close();
  }

  /** Returns the error, if any, and logs it. */
  private setPermit(unit: string, isPermitted: boolean): string | undefined {
    try {
      if (isPermitted) this.files.grant(unit);
      else this.files.revoke(unit);
      return undefined;
    } catch (error) {
      const message = `could not ${isPermitted ? "grant" : "revoke"} the start permit of ${unit}: ${errorSummary(error)}`;
      this.warn(message);
      return message;
    }
  }

  /** Returns the problems of single services. Rejects if systemd does not answer. */
  private async updateDropIns(settings: Settings, deadline: number): Promise<Problems> {
    const problems: Problems = new Map();
    const existing = this.files.readDropIns();
    const kept = selectKept(existing, settings);
    const planned = await this.plan(settings, problems, deadline);
    for (const unit of new Set([...planned.keys(), ...existing.keys()])) {
      const guard = planned.get(unit);
      const present = { owners: existing.get(unit), refusal: this.files.refusalOf(unit) };
      try {
        if (guard ? deepEqual(guard, present) : kept.has(unit)) continue;
        if (guard) await this.files.writeDropIn(unit, guard.owners, guard.refusal);
        else await this.files.removeDropIn(unit);
        this.needsReload = true;
      } catch (error) {
        this.warn(`could not update the start guard of ${unit}: ${errorSummary(error)}`);
        for (const owner of guard?.owners ?? []) problems.set(owner, describeError(owner, error));
      }
    }
    await this.load(this.files.readDropIns(), deadline);
    const used = [...this.installed.values(), [...(this.settings ?? settings).keys()]].flat();
    for (const unit of this.files.listPermits()) if (!used.includes(unit)) this.setPermit(unit, false);
    return problems;
  }

  /** Makes systemd read the drop-ins, unless it has. An earlier executor may have ended before its reload. */
  private async load(guards: OwnersByUnit, deadline: number): Promise<void> {
    for (const unit of guards.keys()) {
      if (this.needsReload || this.installed.has(unit)) continue;
      const { load, dropIns } = await this.units.state(unit, deadline);
      this.needsReload = load === "loaded" && !dropIns.includes(GUARD_DROP_IN);
    }
    if (this.needsReload) await this.units.reloadManager();
    this.needsReload = false;
    this.installed = guards;
  }

  /** Returns the guards to install, and adds to `problems`. */
  private async plan(
    settings: Settings,
    problems: Problems,
    deadline: number,
  ): Promise<ReadonlyMap<string, PlannedGuard>> {
    const guards = new Map<string, PlannedGuard>();
    const mains = [...settings.keys()];
    const isGuarded = (main: string) => settings.get(main)?.dropIn === "install";
    if (!mains.some(isGuarded)) return guards;
    const graph = new UnitGraph(this.units, mains, deadline);
    for (const { unit, services } of await this.findMembers(mains, deadline)) {
      if (!services.some(isGuarded)) continue;
      const target = await findRequiringTarget(graph, unit);
      const problem = describeBootDependency(unit, target);
      if (problem) for (const main of services) problems.set(main, problem);
      // A socket fails if its service is refused. The stop of the socket's resource stops that service too.
      const triggers = unit.state.relations.triggeredBy.filter(
        (name) => (settings.get(name)?.dropIn ?? "remove") !== "remove",
      );
      // The generator has not removed this dependency, or has yet to see the guard. A failure would end the boot.
      const refusal = target ? "skip" : "fail";
      guards.set(unit.name, { owners: [...new Set([...services, ...triggers])].sort(), refusal });
    }
    return guards;
  }

  private async findMembers(mains: readonly string[], deadline: number): Promise<Iterable<Member>> {
    const byPath = new Map<string, Member>();
    for (const name of mains) {
      const others = mains.filter((other) => other !== name);
      const service = await new UnitGraph(this.units, others, deadline).findParts(name).catch(ignoreInvalidName);
      for (const unit of service ? [service.main, ...service.parts] : []) {
        byPath.getOrInsert(unit.state.path, { unit, services: [] }).services.push(name);
      }
    }
    return byPath.values();
  }
}

/** Returns one setting for each unit. If several resources name a unit, the most permissive value wins. */
function mergeByUnit(guards: readonly StartGuard[]): Settings {
  const settings = new Map<string, Setting>();
  for (const [unit, group] of Map.groupBy(guards, ({ agent }) => unitName(agent.type))) {
    if (unit === undefined) continue;
    const dropIn = (["remove", "yield", "keep"] as const).find((value) => group.some((each) => each.dropIn === value));
    settings.set(unit, { dropIn: dropIn ?? "install", isPermitted: group.some((each) => each.isPermitted) });
  }
  return settings;
}

/**
 * Returns the existing guards that are to stay as they are. Pacemaker takes the resources back while they are in
 * maintenance here, and it grants no permits.
 */
function selectKept(existing: OwnersByUnit, settings: Settings): OwnersByUnit {
  const select = (dropIn: Setting["dropIn"]) =>
    [...existing].filter(([, owners]) => owners.some((owner) => settings.get(owner)?.dropIn === dropIn));
  const yielding = select("yield");
  const isYielded = yielding.length > 0 && findMainProcesses("pacemakerd").length > 0;
  return new Map([...select("keep"), ...(isYielded ? [] : yielding)]);
}

/** Nothing can start a unit whose name systemd rejects, such as a template. Throws any other error. */
function ignoreInvalidName(error: unknown): undefined {
  if (error instanceof BusFailure && error.errorName.endsWith(".InvalidArgs")) return undefined;
  throw error;
}

/** Returns how the boot asks for a guarded unit, and the remedy. `target` is the basic unit that requires it, if any. */
function describeBootDependency({ name, state }: Unit, target: Unit | undefined): string | undefined {
  const remedy = "remove that dependency, for a mount with noauto in /etc/fstab";
  if (target) return `${target.name} requires ${name}, which only the cluster may start: ${remedy}`;
  const withheld = findWithheldUnit(state.dropIns);
  if (withheld === undefined) return undefined;
  if (withheld === name) return `the boot asks for ${name}, which only the cluster may start: ${remedy}`;
  return `the boot leaves out ${withheld}, because that needs ${name}, which only the cluster may start: make it a resource too, and give a mount noauto in /etc/fstab`;
}

function describeError(unit: string, error: unknown): string {
  return `other units can start ${unit} outside the cluster's control: its start guard could not be installed (${errorSummary(error)})`;
}
