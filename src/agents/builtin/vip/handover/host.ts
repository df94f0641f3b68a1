/** Executes the effects of core/addresses/handover on this node's kernel, and keeps its state in a file. */

import { writeFileSync } from "node:fs";
import { hostname, uptime } from "node:os";
import { handleFailure } from "../../../../core/addresses/handover/move.js";
import type { Effect, Forward, HandoverState, Step } from "../../../../core/addresses/handover/state.js";
import type { Millis } from "../../../../core/model/duration.js";
import { assertNever, unlessThrown } from "../../../../core/model/invariant.js";
import type { NodeName } from "../../../../core/model/names.js";
import { type AgentCall, type Environment, readIfPresent, replaceRunFile } from "../../agent.js";
import { batched } from "../../batch.js";
import { removeAddresses } from "../addresses.js";
import { Network, readNetwork } from "../network.js";
import { runNft } from "./nft.js";
import { addRoutes, probeNextHops, removeRoutes } from "./routes.js";
import { addIngressHooks, type DrainRules, forwardRules, relayRules, removeRules, waitRules } from "./rules.js";
import { resetConnections } from "./sockets.js";
import { tickleClients } from "./tickles.js";

/** Returns the time since boot. Unlike the wall clock, it never jumps, and all processes share it. */
export const now = (): Millis => Math.round(uptime() * 1000);

type CleanUp = Extract<Effect, { kind: "reset-connections" | "remove-hold" | "remove-rules" }>;

export class HandoverHost {
  readonly self: NodeName;
  private readonly offerFile: string;

  /** `state` is always the last saved state. A poll has no `call`. */
  constructor(
    private readonly stateFile: string,
    public state: HandoverState,
    private readonly environment: Environment,
    private readonly call?: AgentCall,
    private readonly signal = call?.signal,
  ) {
    this.self = environment.OCF_RESKEY_CRM_meta_on_node || hostname();
    this.offerFile = environment.QUORATE_HANDOVER_DATA ?? "";
  }

  readOffer(): string {
    return readIfPresent(this.offerFile);
  }

  /** Returns the reasons of any fallbacks. Throws if the state cannot be saved. */
  async execute({ effects }: Step): Promise<readonly string[]> {
    const reasons: string[] = [];
    const cleanUps: CleanUp[] = [];
    for (const effect of effects) {
      try {
        if (effect.kind === "fall-back") reasons.push(effect.reason);
        else if (isCleanUp(effect)) cleanUps.push(effect);
        else {
          if (cleanUps.length > 0) await cleanUp(cleanUps.splice(0));
          await this.apply(effect);
        }
      } catch (error) {
        if (effect.kind === "save") throw error;
        return [...reasons, ...(await this.execute(handleFailure(this.state, effect, (error as Error).message)))];
      }
    }
    if (cleanUps.length > 0) await cleanUp(cleanUps);
    return reasons;
  }

  private async apply(effect: Exclude<Effect, CleanUp | { kind: "fall-back" }>): Promise<void> {
    switch (effect.kind) {
      case "save":
        replaceRunFile(this.stateFile, JSON.stringify(effect.state));
        this.state = effect.state;
        return;
      case "add-routes":
        return addRoutes(effect.holds, await readNetwork(), now());
      case "load-relay": {
        const network = await readNetwork();
        return this.loadRules(effect.holds.map((hold) => relayRules(hold, indexOf(hold.nic, network))));
      }
      case "remove-addresses":
        await this.call?.endWatch();
        return removeAddresses((await readNetwork()).holders(effect.holds.map(({ address }) => address)));
      case "load-forwards": {
        const [network] = await Promise.all([readNetwork(), resolveNextHops(effect.forwards)]);
        return this.loadRules([
          ...effect.forwards.map((forward) => forwardRules(forward, indexOf(forward.nic, network), now())),
          ...effect.waits.map((wait) => waitRules(wait, now())),
        ]);
      }
      case "write-offer":
        return writeFileSync(this.offerFile, effect.text, { mode: 0o600 });
      case "tickle":
        return tickleClients(effect.connections);
      default:
        return assertNever(effect);
    }
  }

  private async loadRules(rules: readonly DrainRules[]): Promise<void> {
    if (rules.length === 0) return;
    this.signal?.throwIfAborted();
    addIngressHooks(rules);
    await runNft(rules.map(({ script }) => script).join("\n"), this.environment, this.signal);
  }
}

function indexOf(nic: string, network: Network): number {
  const link = network.link(nic);
  if (!link) throw new Error(`the interface ${nic} no longer exists`);
  return link.index;
}

function isCleanUp(effect: Effect): effect is CleanUp {
  return effect.kind === "reset-connections" || effect.kind === "remove-hold" || effect.kind === "remove-rules";
}

const resolveNextHops = batched((forwards: readonly (readonly Forward[])[]) =>
  probeNextHops(forwards.flat(), new Network()),
);

/** Executes the consecutive clean-up effects of all resources together. They never fail, and the resets come first. */
const cleanUp = batched((requests: readonly (readonly CleanUp[])[]) => {
  const effects = requests.flat();
  const addresses = effects.flatMap((effect) => (effect.kind === "reset-connections" ? [effect.address] : []));
  const holds = effects.flatMap((effect) => (effect.kind === "remove-hold" ? [effect.hold] : []));
  const ids = [...holds, ...effects.flatMap((effect) => (effect.kind === "remove-rules" ? [effect] : []))].map(
    ({ id }) => id,
  );
  // If the kernel lacks a feature, there is nothing to clean up.
  if (addresses.length > 0) unlessThrown(() => resetConnections(addresses));
  if (holds.length > 0) unlessThrown(() => removeRoutes(holds));
  if (ids.length > 0) unlessThrown(() => removeRules(ids));
});
