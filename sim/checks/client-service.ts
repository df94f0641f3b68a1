/** Whether clients are served, judged from the machines and the configuration as written. It needs no DC or quorum. */
import { type Configuration, primitivesOf } from "../../src/core/cib/configuration.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { serversOf } from "../world/health-checks.js";
import type { World } from "../world/world.js";
import { dependenciesOf, follow, primitivesBelow, writtenPrimitives } from "./documented-rules.js";
import { Violation } from "./violation.js";

const SAMPLE_MS: Millis = 50;

interface Requirement {
  /** Completes "clients are not served ...", as in "during maintenance". */
  readonly situation: string;
  /** The time that the cluster has to react. With 0, no interruption is allowed. */
  readonly withinMs: Millis;
  readonly steadyMs: Millis;
}

/** The clients of one address. */
export class ClientService<State> {
  constructor(
    private readonly world: World<State>,
    private readonly configuration: Configuration,
    private readonly address: ResourceId,
  ) {}

  /** Returns the node that a client's packets reach now, whether or not its service works. */
  reachedNode(): NodeName | undefined {
    const { segment } = this.world;
    const responders = segment.responders(this.address);
    const followsArp = segment.deliveredAddresses(this.address).length === 0;
    return followsArp && responders.length === 1 ? responders[0] : segment.server(this.address);
  }

  /** Returns the node that would serve a client now, if any. */
  servingNode(): NodeName | undefined {
    const reached = this.reachedNode();
    return servingNodes(this.world, this.configuration, this.address).find((node) => node === reached);
  }

  /**
   * Returns the node that serves after `withinMs`. Throws a `Violation` unless there is one, and it goes on serving
   * without interruption for `steadyMs`.
   */
  requireServed({ situation, withinMs, steadyMs }: Requirement): NodeName {
    this.world.runFor(withinMs);
    const server = this.servingNode();
    if (server === undefined) this.#violate(`clients are not served ${situation}`);
    for (let elapsed = 0; elapsed < steadyMs; elapsed += SAMPLE_MS) {
      this.world.runFor(SAMPLE_MS);
      if (this.servingNode() !== server) this.#violate(`clients are not served steadily ${situation}`);
    }
    return server;
  }

  #violate(rule: string): never {
    throw new Violation(rule, { address: this.address, holders: this.world.holders(this.address) });
  }
}

/** Returns the nodes that run the service, all that it needs and the `otherParts`, and whose checks would pass. */
export function servingNodes<State>(
  world: World<State>,
  configuration: Configuration,
  service: ResourceId,
  otherParts: readonly { readonly id: ResourceId; readonly mustBePromoted: boolean }[] = [],
): NodeName[] {
  const parts = [...otherParts, ...neededBy(configuration, service).map((id) => ({ id, mustBePromoted: false }))];
  const ids = parts.map(({ id }) => id);
  const checks = [...ids, ...ids.map(serversOf), ...checksReadBy(configuration, ids)];
  const serving = world.machines.filter(
    ({ name, resources }) =>
      parts.every(
        ({ id, mustBePromoted }) =>
          resources.serves(id) &&
          world.segment.isDeliveredTo(name, id) &&
          (!mustBePromoted || resources.promoted.has(id)),
      ) && checks.every((check) => resources.checks.isSound(check)),
  );
  return serving.map(({ name }) => name);
}

/**
 * Returns the primitives of a service and those that they are colocated with, so that the truth does not rest on the
 * product's list alone. Omits those that the administrator has stopped or called dispensable, and whatever depends on
 * them.
 */
function neededBy(configuration: Configuration, service: string): string[] {
  const colocations = dependenciesOf(configuration).filter(({ kind }) => kind === "with");
  const own = primitivesBelow(configuration, service).map(({ id }) => id);
  const excused = writtenPrimitives(configuration).flatMap(({ id, meta }) =>
    meta["target-role"] === "Stopped" || meta.critical === "false" ? id : [],
  );
  const optional = follow(colocations, "dependent", excused);
  return [
    ...follow(
      colocations,
      "primary",
      own.filter((id) => !optional.has(id)),
    ),
  ];
}

/**
 * Returns the checks that the location rules of these primitives read. Supports rules on top-level resources, and
 * checks whose attribute is their id.
 */
function checksReadBy({ resources, constraints }: Configuration, primitives: readonly string[]): string[] {
  const owners = resources.filter((each) => primitivesOf(each).some(({ id }) => primitives.includes(id)));
  return constraints.flatMap((constraint) => {
    if (constraint.kind !== "location-rule") return [];
    const { of, rules } = constraint;
    if (of.kind !== "resource" || !owners.some(({ id }) => id === of.id)) return [];
    return rules.flatMap(({ conditions }) =>
      conditions.flatMap((each) => (each.kind === "attribute" ? each.attribute : [])),
    );
  });
}
