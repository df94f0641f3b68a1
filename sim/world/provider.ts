/**
 * A hosting provider, which delivers each address to one server, and the driver that calls its API.
 *
 * A call takes effect some time after it was accepted, even if its caller has died by then. Faults of the API do not
 * affect the delivery of packets.
 */

import {
  combineResults,
  DRIVER_TIMEOUTS_MS,
  type DriverCall,
  type DriverOperation,
  type DriverResult,
} from "../../src/core/addresses/providers/driver.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { EventQueue } from "../event-queue.js";
import type { TraceLine } from "../trace-log.js";
import type { Machine } from "./machine.js";

/** The parts of the world that the provider uses. */
interface Surroundings {
  readonly queue: EventQueue;
  readonly segment: { reachesGateway(node: NodeName): boolean };
  machine(node: NodeName): Machine<unknown>;
  record(node: NodeName, line: Omit<TraceLine, "at" | "node">): void;
}

/** A server outside the cluster answers on every port. */
export type Destination = { readonly kind: "node"; readonly node: NodeName } | { readonly kind: "outside" | "nobody" };

/**
 * What a node's calls meet.
 *
 * - `fails`: an error at once. `hangs`: no reply until the driver's timeout.
 * - `refuses`: the token is wrong.
 * - `locked`: only `assign` fails. `stalls`: only `assign` hangs, and has no effect.
 * - `ignores`: each `assign` is accepted, and has no effect.
 */
export const API_CONDITIONS = ["works", "fails", "hangs", "refuses", "locked", "stalls", "ignores"] as const;
export type ApiCondition = (typeof API_CONDITIONS)[number];

/** The fate of one `assign`. A late call locks nothing meanwhile, so later calls overtake it. */
export type AssignFault =
  | { readonly kind: "late"; readonly delayMs: Millis }
  /** The call is accepted, and never takes effect. */
  | { readonly kind: "lost-call" }
  /** The call takes effect, but the driver times out. */
  | { readonly kind: "lost-reply" };

/** For `durationMs` after each switch, a node's readings follow the `pattern` again and again. `old` names the former owner. */
export interface Lag {
  readonly durationMs: Millis;
  readonly pattern: readonly ("old" | "new")[];
}

export interface RecordedCall {
  readonly at: Millis;
  readonly node: NodeName;
  readonly call: DriverCall;
}

const REPLY_MS: Millis = 200;
const TIMED_OUT: DriverResult = { kind: "unknown", reason: "simulated: timed out" };

export class Provider {
  /** The optional operations that the driver implements. */
  operations: readonly DriverOperation[] = ["owner", "ready"];
  /** The time from an accepted call to its effect. */
  switchMs: Millis = 1000;
  /** The address is locked until a call has taken effect. Otherwise further calls are accepted, and follow it in order. */
  locks = true;
  /** The only token that the API accepts. Undefined if it accepts any. */
  token: string | undefined;
  /** Oldest first. A driver makes no call for an operation that it lacks. */
  readonly calls: RecordedCall[] = [];
  /** The faults of the next calls of `assign`, in order. */
  readonly assignFaults: AssignFault[] = [];
  readonly #conditions = new Map<NodeName, ApiCondition>();
  readonly #destinations = new Map<string, Destination>();
  readonly #lastSwitches = new Map<string, { readonly at: Millis; readonly from: Destination }>();
  /** The number of each node's readings. */
  readonly #readings = new Map<string, number>();
  readonly #locked = new Set<string>();
  #lag: Lag | undefined;
  #pendingCalls = 0;

  constructor(private readonly world: Surroundings) {}

  /** Returns whether an accepted call has yet to take effect. */
  get isSwitching(): boolean {
    return this.#pendingCalls > 0;
  }

  destination(address: string): Destination {
    return this.#destinations.get(address) ?? { kind: "nobody" };
  }

  deliversTo(node: NodeName, address: string): boolean {
    const destination = this.destination(address);
    return destination.kind === "node" && destination.node === node;
  }

  /** Returns what the node's calls meet now. The API is on the clients' network. */
  condition(node: NodeName): ApiCondition {
    return this.world.segment.reachesGateway(node) ? (this.#conditions.get(node) ?? "works") : "hangs";
  }

  /** Returns whether the node's calls of `owner` are answered. */
  answersReadings(node: NodeName): boolean {
    return !["fails", "hangs", "refuses"].includes(this.condition(node));
  }

  setCondition(node: NodeName, condition: ApiCondition): void {
    this.#conditions.set(node, condition);
  }

  /** Lets the readings lag after future switches. */
  setLag(lag: Lag): void {
    this.#lag = lag;
    this.#lastSwitches.clear();
  }

  /** Ends all faults of the API. Late calls that it has accepted still take effect. */
  heal(): void {
    this.#conditions.clear();
    this.#lag = undefined;
    this.assignFaults.length = 0;
  }

  /** Delivers the address to the destination from now on. */
  switchTo(address: string, destination: Destination): void {
    const from = this.destination(address);
    const to = describeDestination(destination);
    this.#destinations.set(address, destination);
    if (to === describeDestination(from)) return;
    this.#lastSwitches.set(address, { at: this.world.queue.now, from });
    const text = `the provider delivers ${address} to ${to}`;
    this.world.record("", { name: "world.provider-switched", level: "info", fields: { address, to }, text });
  }

  /** Runs the node's driver, and passes its result to `done` within the operation's timeout. */
  runDriver(node: NodeName, call: DriverCall, done: (result: DriverResult) => void): void {
    const { operation, resource } = call;
    const result = this.#answer(node, call);
    this.world.record(node, {
      name: `world.driver-${operation}`,
      level: "debug",
      fields: {},
      text: `${operation} ${resource}: ${Object.values(result).join(" ")}`,
    });
    const delayMs = result === TIMED_OUT ? DRIVER_TIMEOUTS_MS[operation] : REPLY_MS;
    this.world.machine(node).clock.after(delayMs, () => done(result));
  }

  #answer(node: NodeName, call: DriverCall): DriverResult {
    const { operation, addresses } = call;
    if (operation !== "assign" && !this.operations.includes(operation)) return { kind: "unsupported" };
    this.calls.push({ at: this.world.queue.now, node, call });
    const condition = this.condition(node);
    if (condition === "hangs") return TIMED_OUT;
    if (condition === "fails") return { kind: "unknown", reason: "simulated: service unavailable" };
    if (condition === "refuses" || call.token !== (this.token ?? call.token))
      return { kind: "refused", reason: "simulated: the token is not valid" };
    if (operation === "ready") return { kind: "ready", server: serverOf(node) };
    if (operation === "owner") return this.#read(node, addresses);
    if (condition === "stalls") return TIMED_OUT;
    if (condition === "ignores") return { kind: "accepted" };
    if (condition === "locked" || addresses.some((address) => this.#locked.has(address)))
      return { kind: "unknown", reason: "simulated: the address is locked" };
    return this.#assign(node, addresses);
  }

  #read(node: NodeName, addresses: readonly string[]): DriverResult {
    const { durationMs = 0, pattern = [] } = this.#lag ?? {};
    // Each resource gets the whole pattern. Two that shared it would each see a different one.
    const reader = [node, ...addresses].join(" ");
    const count = this.#readings.get(reader) ?? 0;
    this.#readings.set(reader, count + 1);
    const isOld = pattern[count % pattern.length] === "old";
    const results = addresses.map((address): DriverResult => {
      const last = this.#lastSwitches.get(address);
      const seen = isOld && last && this.world.queue.now < last.at + durationMs ? last.from : this.destination(address);
      if (seen.kind === "nobody") return { kind: "nobody" };
      if (seen.kind === "node" && seen.node === node) return { kind: "self" };
      return { kind: "server", server: serverOf(describeDestination(seen)) };
    });
    return combineResults(addresses, results);
  }

  #assign(node: NodeName, addresses: readonly string[]): DriverResult {
    const fault = this.assignFaults.shift();
    if (fault?.kind === "lost-call") return { kind: "accepted" };
    const locked = fault?.kind === "late" || !this.locks ? [] : addresses;
    for (const address of locked) this.#locked.add(address);
    this.#pendingCalls++;
    this.world.queue.after(fault?.kind === "late" ? fault.delayMs : this.switchMs, () => {
      this.#pendingCalls--;
      for (const address of locked) this.#locked.delete(address);
      for (const address of addresses) this.switchTo(address, { kind: "node", node });
    });
    return fault?.kind === "lost-reply" ? TIMED_OUT : { kind: "accepted" };
  }
}

/** Returns the node's name, `outside` or `nobody`. */
export function describeDestination(destination: Destination): string {
  return destination.kind === "node" ? destination.node : destination.kind;
}

/** Returns the id at the provider of a node, or of `outside`. */
export function serverOf(name: string): string {
  return `server-${name}`;
}
