/**
 * A stack is the software under comparison: Quorate, Pacemaker with corosync, or keepalived. Its job is to keep a
 * floating address on one of two or three machines, each running HAProxy in front of the same two web servers.
 *
 * The benchmark observes a stack only from outside, through its answers to ARP and a client's requests.
 */
import type { Lab } from "../../lab.js";
import type { Machine } from "../../namespaces/machine.js";
import type { Profile } from "./contenders.js";

export interface Stack {
  readonly machines: readonly Machine[];
  readonly witness?: Machine | undefined;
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

export interface StackSettings {
  readonly lab: Lab;
  readonly profile: Profile;
  /** The path of the HAProxy configuration, which all stacks share. */
  readonly haproxyFile: string;
}
