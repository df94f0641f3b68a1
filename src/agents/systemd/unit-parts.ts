/**
 * Finds the units that make up a service. docs/how-to/service.md has the rules.
 *
 * A job covers only its own unit. `systemctl stop postgresql` returns while postgresql@17-main is still writing, and a
 * socket starts its stopped service again at the next connection.
 *
 * Never: a unit becomes a part merely because the service wants or requires it. Other programs may use it too.
 */
import { DAEMON_UNIT } from "./job-order.js";
import type { TimeLimit } from "./time-limit.js";
import type { ServiceState, SystemdUnits, UnitState } from "./units.js";

export interface Unit {
  readonly name: string;
  readonly state: UnitState;
  readonly service: ServiceState;
}

export interface UnitParts {
  /** The unit that the resource names. */
  readonly main: Unit;
  /** The parts and triggers, which the cluster stops with `main`. */
  readonly parts: readonly Unit[];
  /** The parts that do the work of an umbrella, and must therefore run. */
  readonly essential: readonly Unit[];
  /** The other units that systemd stops with these. The cluster only waits for them. */
  readonly followers: readonly Unit[];
}

export function isTrigger(name: string): boolean {
  return /\.(?:socket|timer|path|automount)$/.test(name);
}

/** Returns whether the unit stays active without a process, so that its own state says nothing about the service. */
export function isUmbrella({ name, service }: Unit): boolean {
  return name.endsWith(".target") || service.kind === "script" || service.kind === "empty";
}

/** Returns whether `name` is an instance of the template that is named after `unit`, as db@main.service is for db.target. */
export function isInstanceOf(unit: Unit, name: string): boolean {
  return name.startsWith(unit.name.replace(/\.\w+$/, "@"));
}

/** Undoes an earlier stop. A service may rely on its enabled socket without requiring it. */
export async function startEnabledTriggers(
  units: SystemdUnits,
  { main, parts }: UnitParts,
  limit: TimeLimit,
): Promise<void> {
  const startedBySystemd = [main, ...parts].flatMap(({ state }) => state.relations.starts);
  for (const { name, state } of parts) {
    if (!isTrigger(name) || state.fileState !== "enabled" || startedBySystemd.includes(name)) continue;
    await units.start(name, limit);
  }
}

/** A view of the units for one decision. It reads each unit once. Its methods reject with a BusFailure. */
export class UnitGraph {
  private readonly known = new Map<string, Unit>();

  constructor(
    private readonly units: SystemdUnits,
    /** The units of other resources, which are never parts. */
    private readonly otherUnits: readonly string[],
    private readonly deadline: number,
  ) {}

  /** Returns the same object for all aliases of a unit. */
  async read(name: string): Promise<Unit> {
    const known = this.known.get(name);
    if (known) return known;
    const unit = { name, ...(await this.units.stateAndService(name, this.deadline)) };
    for (const alias of [name, ...unit.state.relations.names]) this.known.set(alias, unit);
    return unit;
  }

  /** Returns the units in the order of their names, without the daemon's. */
  async readAll(names: readonly string[]): Promise<Unit[]> {
    const units: Unit[] = [];
    for (const name of [...names].sort()) if (name !== DAEMON_UNIT) units.push(await this.read(name));
    return units;
  }

  isOtherResource({ state }: Unit): boolean {
    return state.relations.names.some((name) => this.otherUnits.includes(name));
  }

  /** Returns whether another resource starts the unit too, so that it may be active without this one. */
  isShared({ state }: Unit): boolean {
    return state.relations.startedBy.some((name) => this.otherUnits.includes(name));
  }

  isTriggeredByOtherResource({ state }: Unit): boolean {
    return state.relations.triggeredBy.some((name) => this.otherUnits.includes(name));
  }

  async findParts(name: string): Promise<UnitParts> {
    const main = await this.read(name);
    const own = new Set([main]);
    const stopped = new Set<Unit>();
    for (const unit of own) {
      await this.addStoppedWith(unit, stopped);
      const candidates = [
        ...(await this.readAll(unit.state.relations.triggeredBy)),
        ...(await this.findStartedParts(unit, stopped)),
        ...(await this.findTriggered(unit)),
      ];
      for (const each of candidates) if (!each.state.relations.isSpecial && !this.isOtherResource(each)) own.add(each);
    }
    const parts = [...own].slice(1);
    const followers = [...stopped].filter((unit) => !own.has(unit));
    return { main, parts, essential: selectEssential(main, parts), followers };
  }

  private async addStoppedWith(unit: Unit, stopped: Set<Unit>): Promise<void> {
    if (stopped.has(unit) || unit.state.relations.isSpecial) return;
    stopped.add(unit);
    for (const next of await this.readAll(unit.state.relations.stops)) await this.addStoppedWith(next, stopped);
  }

  /** Returns the units that `owner` starts and that belong to it. systemd stops those in `stopped` with the service. */
  private async findStartedParts(owner: Unit, stopped: ReadonlySet<Unit>): Promise<Unit[]> {
    const { names, starts, startedBy } = owner.state.relations;
    const isStopped = (name: string) => [...stopped].some((unit) => unit.name === name);
    const isTied = (name: string) => isStopped(name) || startedBy.includes(name);
    // This spares the monitor of an ordinary service from reading all that the service depends on.
    const candidates = starts.filter(
      (name) => isTied(name) || isTrigger(name) || (isUmbrella(owner) && /\.(?:service|target)$/.test(name)),
    );
    return (await this.readAll(candidates)).filter(({ name, state: { relations } }) => {
      if (isStopped(name) || (isUmbrella(owner) && isInstanceOf(owner, name))) return true;
      const isExclusive = relations.startedBy.every((other) => names.includes(other) || isStopped(other));
      // Debian's pg_dump@.timer starts with the database, and its job would start the database again.
      return isExclusive && (relations.stopsWhenUnneeded || [name, ...relations.triggers].some(isTied));
    });
  }

  private async findTriggered({ name, state }: Unit): Promise<Unit[]> {
    const isSocket = name.endsWith(".socket");
    if (isSocket && (await this.units.acceptsConnections(state, this.deadline))) {
      // Instances come and go with the clients, and matter only once the socket is closed.
      if (state.active === "active") return [];
      // The instances of a socket template share one service template, so the names do not tell them apart.
      if (name.includes("@")) return this.readAll(state.relations.triggers);
      return this.readAll(await this.units.listActive(name.replace(/\.socket$/, "@[0-9]*.service"), this.deadline));
    }
    return (await this.readAll(state.relations.triggers)).filter((unit) => {
      if (this.isTriggeredByOtherResource(unit)) return false;
      // A service keeps listening on its socket, however it was started. A timer may merely trigger a unit of the host.
      return isSocket || unit.state.relations.startedBy.every((other) => other === name);
    });
  }
}

function selectEssential(main: Unit, parts: readonly Unit[]): Unit[] {
  const lasting = parts.filter(({ state, service }) => state.load !== "masked" && service.kind !== "task");
  const reached = new Set([main]);
  for (const unit of reached) {
    if (!isUmbrella(unit)) continue;
    for (const part of lasting) if (unit.state.relations.starts.includes(part.name)) reached.add(part);
  }
  return [...reached].slice(1);
}
