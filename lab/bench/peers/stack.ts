/**
 * A stack is the software under comparison: Quorate, Pacemaker with corosync, or keepalived. Its job is to keep a
 * floating address on one of three machines, each running HAProxy in front of the same two web servers.
 *
 * The benchmark observes a stack only from outside, through the kernels' address tables and a client's requests.
 */
import type { Lab } from "../../lab.js";
import type { Machine } from "../../namespaces/machine.js";

export interface Stack {
  readonly machines: readonly Machine[];
  /** Powers the machines on and configures the service, which may not be up yet. */
  start(): Promise<void>;
  /**
   * Waits until all machines are members and nothing is failed or in progress. Also clears the constraints of a planned
   * move and restarts programs that the stack does not restart itself. Rejects on timeout.
   */
  settle(): Promise<void>;
  /** Starts moving the address. Stacks that cannot choose a target ignore `to`. */
  move(from: Machine, to: Machine): Promise<void>;
}

/** A stack that has a DC and manages arbitrary resources. */
export interface ClusterManager extends Stack {
  dc(): Promise<Machine>;
  /** Adds `count` Dummy resources with the state files `/run/dummy-N`. Resolves when the change is committed. */
  addDummies(count: number): Promise<void>;
}

export function isClusterManager(stack: Stack): stack is ClusterManager {
  return "dc" in stack;
}

/**
 * A configuration profile.
 * - `default`: default settings, with a fence device if the stack supports one.
 * - `unfenced`: default settings without a fence device.
 * - `tuned`: shorter timeouts.
 * - `quick`: the shortest timeouts that are stable on a busy host.
 * - `limit`: the shortest possible timeouts, for dedicated hosts and links.
 */
export type Profile = "default" | "unfenced" | "tuned" | "quick" | "limit";

export function isTuned(profile: Profile): boolean {
  return profile !== "default" && profile !== "unfenced";
}

export interface StackSettings {
  readonly lab: Lab;
  readonly profile: Profile;
  /** The path of the HAProxy configuration, which all stacks share. */
  readonly haproxyFile: string;
}

export const MACHINE_NAMES = ["lb1", "lb2", "lb3"] as const;
