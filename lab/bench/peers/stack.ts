/**
 * What is compared: something that keeps an address on one of three machines, each of which has HAProxy in front of the same two web servers.
 *
 * Who has the address, and what the client gets, is looked up outside of the stack: in the kernels' tables and by the prober.
 */
import type { Lab } from "../../lab.js";
import type { Machine } from "../../namespaces/machine.js";

export interface Stack {
  readonly machines: readonly Machine[];
  /** From machines without power to a service that is configured; it may not be up yet. */
  start(): Promise<void>;
  /**
   * Waits until all machines belong to it and nothing is failed or under way. Before that it undoes what a planned move leaves behind, and
   * starts what nobody else would start again. Rejects when that takes too long.
   */
  settle(): Promise<void>;
  /** Takes the address from one machine, for another one if it can be told which. It may still be under way afterwards. */
  move(from: Machine, to: Machine): Promise<void>;
}

/** One that has a DC and runs resources of any kind. */
export interface ClusterManager extends Stack {
  coordinator(): Promise<Machine>;
  /** Adds so many resources that are a file each while they run: `/run/dummy-N` of the machine. Resolves when that is acknowledged. */
  addDummies(count: number): Promise<void>;
}

export function isClusterManager(stack: Stack): stack is ClusterManager {
  return "coordinator" in stack;
}

/**
 * `default`: as it comes, with a fence device where it knows any. `unfenced`: that without a fence device. `tuned`: faster; `quick`: as fast as is steady on
 * a busy machine; `limit`: as fast as it goes, for machines and links that do nothing else.
 */
export type Manner = "default" | "unfenced" | "tuned" | "quick" | "limit";

export function isTuned(manner: Manner): boolean {
  return manner !== "default" && manner !== "unfenced";
}

export interface StackSettings {
  readonly lab: Lab;
  readonly manner: Manner;
  /** HAProxy's configuration, the same for all. */
  readonly haproxyFile: string;
}

export const MACHINE_NAMES = ["lb1", "lb2", "lb3"] as const;
