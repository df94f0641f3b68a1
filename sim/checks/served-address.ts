/** The beginning of a check that follows one address. */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { World } from "../world/world.js";
import { ClientService } from "./client-service.js";
import { writtenPrimitives } from "./documented-rules.js";

const STARTUP_MS: Millis = 15_000;

interface ServedAddress<State> {
  readonly clients: ClientService<State>;
  readonly holder: NodeName;
  /** A move of the address would restart a unit. */
  readonly hasUnit: boolean;
}

/** Lets a new world start, and returns its first address. Undefined if no client reaches one. */
export function awaitServedAddress<State>(world: World<State>): ServedAddress<State> | undefined {
  world.runFor(STARTUP_MS);
  const { configuration } = world.invariants;
  const primitives = writtenPrimitives(configuration);
  const address = primitives.find(({ agent }) => agent === "ocf:quorate:vip");
  const clients = address && new ClientService(world, configuration, address.id);
  const holder = clients?.reachedNode();
  if (!address || !clients || holder === undefined) return undefined;
  const hasUnit = primitives.some(
    ({ agent, path }) => agent.startsWith("systemd:") && path.some((id) => address.path.includes(id)),
  );
  return { clients, holder, hasUnit };
}
