/** The services under the names that `crm status` gives them. */
import { setupContaining } from "../../core/cib/setups/setups.js";
import type { ResourceId } from "../../core/model/names.js";
import { primitivesIn } from "../../core/resources/scheduler/resolve/settings.js";
import type { Assessment } from "../health/assessment.js";
import type { StatusModel } from "../model.js";

export interface NamedService {
  readonly name: string;
  /** A set-up with an IPv4 and an IPv6 address has two. */
  readonly assessed: Assessment;
  /** The ids of its top-level resources and of all primitives that it needs. */
  readonly resources: readonly ResourceId[];
  /** The primitives that a failover starts or promotes on another node. */
  readonly movable: readonly ResourceId[];
}

export function listServices({ view }: StatusModel, services: Assessment): NamedService[] {
  const { configuration } = view.input;
  const rootOf = (id: ResourceId) => view.settings.resourcesById.get(id);
  const nameOf = ({ id }: Assessment[number]) =>
    (rootOf(id)?.kind === "clone" ? undefined : setupContaining(configuration, id)?.name) ?? id;
  return [...Map.groupBy(services, nameOf)].map(([name, assessed]) => ({
    name,
    assessed,
    resources: assessed.flatMap(({ id, parts }) => [id, ...parts.map((part) => part.id)]),
    movable: assessed.flatMap(({ id }) => rootOf(id) ?? []).flatMap((root) => primitivesIn(root).map(({ id }) => id)),
  }));
}
