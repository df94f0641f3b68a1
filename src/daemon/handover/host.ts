/** Executes the effects of core/handover on this node's kernel, and keeps its state in a file. */
import { spawn } from "node:child_process";
import { closeSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { uptime } from "node:os";
import { join } from "node:path";
import { PACKAGE_ROOT } from "../../agents/agent-files.js";
import { handleFailure } from "../../core/handover/move.js";
import { type Connection, type Effect, type HandoverState, IDLE, type Step } from "../../core/handover/state.js";
import type { Millis } from "../../core/model/duration.js";
import { assertNever } from "../../core/model/invariant.js";
import { addRoutes, listAddresses, removeAddresses, removeRoutes } from "./routes.js";
import { forwardRules, loadRules, relayRules, removeRules, waitRules } from "./rules.js";
import { resetConnections } from "./sockets.js";

/** Unlike the wall clock, the time since boot never jumps, and all processes share it. */
export const now = (): Millis => Math.round(uptime() * 1000);

export class HandoverHost {
  /** The last saved state. */
  state: HandoverState;

  constructor(
    private readonly stateFile: string,
    private readonly offerFile: string,
  ) {
    this.state = JSON.parse(readIfPresent(stateFile) || JSON.stringify(IDLE));
  }

  readOffer(): string {
    return readIfPresent(this.offerFile);
  }

  /** Returns the reasons of any fallbacks. Throws if the state cannot be saved. */
  execute({ effects }: Step): readonly string[] {
    const reasons: string[] = [];
    for (const effect of effects) {
      try {
        if (effect.kind === "fall-back") reasons.push(effect.reason);
        else this.apply(effect);
      } catch (error) {
        if (effect.kind === "save") throw error;
        return [...reasons, ...this.execute(handleFailure(this.state, effect, (error as Error).message))];
      }
    }
    return reasons;
  }

  private apply(effect: Exclude<Effect, { kind: "fall-back" }>): void {
    switch (effect.kind) {
      case "save":
        writeFileSync(`${this.stateFile}.new`, JSON.stringify(effect.state), { mode: 0o600 });
        renameSync(`${this.stateFile}.new`, this.stateFile);
        this.state = effect.state;
        break;
      case "add-routes":
        for (const hold of effect.holds) addRoutes(hold, now());
        break;
      case "load-relay":
        loadRules(effect.holds.map(relayRules));
        break;
      case "remove-addresses":
        removeAddresses(effect.holds, listAddresses());
        break;
      case "load-forwards":
        loadRules([
          ...effect.forwards.map((forward) => forwardRules(forward, now())),
          ...effect.waits.map((wait) => waitRules(wait, now())),
        ]);
        break;
      case "write-offer":
        writeFileSync(this.offerFile, effect.text, { mode: 0o600 });
        break;
      case "reset-connections":
        resetConnections(effect.address);
        break;
      case "remove-hold":
        removeRoutes(effect.hold);
        removeRules(effect.hold.id);
        break;
      case "remove-rules":
        removeRules(effect.id);
        break;
      case "tickle":
        this.tickle(effect.connections);
        break;
      default:
        assertNever(effect);
    }
  }

  /** Runs in the background, so the list is passed in an unlinked file rather than a pipe. */
  private tickle(connections: readonly Connection[]): void {
    const file = `${this.stateFile}.tickle`;
    try {
      writeFileSync(file, `${connections.join("\n")}\n`, { mode: 0o600 });
      const input = openSync(file, "r");
      rmSync(file);
      spawn(join(PACKAGE_ROOT, "resource-agents/lib/tickle-clients"), {
        stdio: [input, "ignore", "ignore"],
        detached: true,
      })
        .on("error", () => undefined)
        .unref();
      closeSync(input);
    } catch {
      // Without a tickle, a client is reset when it next sends.
    }
  }
}

function readIfPresent(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
    throw error;
  }
}
