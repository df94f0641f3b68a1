/** The start guards of the units on one machine. Units are named by their agent types, and have no parts. */
import type { StartGuard } from "../../src/core/protocol/host-io.js";

export class StartGuards {
  #dropIns = new Set<string>();
  #permits = new Set<string>();

  set(guards: readonly StartGuard[]): void {
    const dropIns = new Set<string>();
    const permits = new Set<string>();
    for (const { agent, dropIn, isPermitted } of guards) {
      if (dropIn === "install" || (dropIn !== "remove" && this.#dropIns.has(agent.type))) dropIns.add(agent.type);
      if (isPermitted) permits.add(agent.type);
    }
    this.#dropIns = dropIns;
    this.#permits = permits;
  }

  /** Returns whether systemd would refuse to start the unit, whoever asks. */
  refuses(unit: string): boolean {
    return this.#dropIns.has(unit) && !this.#permits.has(unit);
  }

  /** Returns whether the unit is guarded, and has its permit. */
  permits(unit: string): boolean {
    return this.#dropIns.has(unit) && this.#permits.has(unit);
  }

  powerCut(): void {
    this.#permits.clear();
  }
}
