/**
 * A stack is the software under comparison: Quorate, Pacemaker with corosync, or keepalived. Its job is to keep a
 * floating address on one of two or three machines, each running HAProxy in front of the same two web servers.
 *
 * The benchmark measures a stack from outside, through its answers to ARP and a client's requests.
 */
import { setTimeout as delay } from "node:timers/promises";
import { LabError } from "../../common/command.js";
import { monotonicMs } from "../../common/monotonic.js";
import type { Lab } from "../../lab.js";
import type { Machine } from "../../namespaces/machine.js";
import type { Layout } from "./contenders.js";
import type { Metrics } from "./outcome.js";

export const MACHINE_NAMES = ["lb1", "lb2", "lb3"];
/** The links of a machine in a layout with an inner network. */
export const OUTER_LINK = 0;
export const INNER_LINK = 1;

export interface Stack {
  readonly machines: readonly Machine[];
  /** The floating address that the client uses. */
  readonly address: string;
  /** The interval at which the stack checks HAProxy. */
  readonly checkPeriodMs: number;
  /** Powers the machines on and configures the service, which may not be up yet. */
  start(): Promise<void>;
  /**
   * Waits until all machines are members and nothing is failed or in progress. Also clears the constraints of a planned
   * move and restarts programs that the stack does not restart itself. Rejects on timeout.
   */
  settle(): Promise<void>;
  /** Starts moving the address. Stacks that cannot choose a target ignore `to`. */
  move(from: Machine, to: Machine): Promise<void>;
  /** Kills the stack's daemon, which stays dead until the machine boots. HAProxy keeps running. */
  killDaemon?(machine: Machine): void;
  /** Returns a number that grows with every change of the membership. */
  viewEpoch?(): Promise<number>;
  /** Returns the phases of the failover since `since`, in ms since 1970, if the stack has logged them. */
  phases?(since: number, outageMs: number): Metrics | undefined;
  /** Returns what only the stack knows about the time since the last call, in which a fault has hit `victim`. */
  takeMetrics?(victim?: Machine): Metrics;
}

export interface StackSettings {
  readonly lab: Lab;
  readonly client: Machine;
  /** The path of the HAProxy configuration, which all stacks share. */
  readonly haproxyFile: string;
}

/** Returns the number of links of each node and backend. */
export function countLinks({ hasInnerNetwork }: Layout): number {
  return hasInnerNetwork ? 2 : 1;
}

/** Polls until the condition holds. Rejects with LabError after the timeout. */
export async function waitUntil(
  description: string,
  condition: () => boolean | Promise<boolean>,
  { pollMs, timeoutMs } = { pollMs: 100, timeoutMs: 40_000 },
): Promise<void> {
  for (const deadline = monotonicMs() + timeoutMs; !(await condition()); await delay(pollMs)) {
    if (monotonicMs() > deadline) throw new LabError(`timed out waiting until ${description}`);
  }
}

export function isRunning(machine: Machine, program: string): boolean {
  return machine.processes().some(({ name }) => name === program);
}

/** Starts HAProxy for a stack that does not manage it. */
export async function startMissingProxy(
  machine: Machine,
  { haproxyFile }: Pick<StackSettings, "haproxyFile">,
): Promise<void> {
  if (!isRunning(machine, "haproxy"))
    await machine.runOrFail(["haproxy", "-W", "-D", "-f", haproxyFile, "-p", "/run/haproxy.pid"]);
}
