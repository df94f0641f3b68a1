/** Combines the counts that proxies report with the stored expectations. node-faults.ts decides which states are faults. */

import type { ResourceId } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import { type Configuration, primitivesOf, type Values } from "../configuration.js";
import { primitiveValues } from "../options/attribute-sets.js";
import { type BackendCounts, backendsIn, belongsToProxy, isUnusedBackend } from "./backend-attributes.js";
import { BACKEND_EXPECT, type Expectation, type Expectations, parseExpectations } from "./backend-expectations.js";

/** A backend as the proxy on one node sees it. */
export interface Backend extends BackendCounts {
  readonly resource: ResourceId;
  /** The name in the proxy's configuration. */
  readonly backend: string;
  /** No frontend sends clients to it. */
  readonly isUnused: boolean;
  readonly expectation: Expectation;
  /** `backup-only`: no regular server is up, but a backup is. `disabled`: the administrator has disabled every server. */
  readonly state: "up" | "backup-only" | "empty" | "disabled";
}

/** Returns `RESOURCE.BACKEND`, which is the `id` of a backend. */
export function backendId({ resource, backend }: Pick<Backend, "resource" | "backend">): string {
  return `${resource}.${backend}`;
}

const expectationsByPrimitive = memoize((configuration: Configuration) => {
  const entries = configuration.resources.flatMap(primitivesOf).map((primitive) => {
    const text = primitiveValues(primitive, configuration).meta[BACKEND_EXPECT] ?? "";
    return [primitive.id, parseExpectations(text)] as const;
  });
  return new Map(entries);
});

/** Returns the expectations that are stored for a proxy. */
export function expectationsOf(configuration: Configuration, proxy: ResourceId): Expectations {
  return expectationsByPrimitive(configuration).get(proxy) ?? new Map();
}

/** Returns the stored expectation of a backend. The default is `all`, or `optional` if the backend gets no clients. */
export function expectationOf(
  configuration: Configuration,
  proxy: ResourceId,
  backend: string,
  isUnused = false,
): Expectation {
  return expectationsOf(configuration, proxy).get(backend) ?? (isUnused ? "optional" : "all");
}

const backendReader = memoize((configuration: Configuration) => {
  // The ids of resources and the names of backends may both contain dots, so the longest id wins.
  const primitives = [...expectationsByPrimitive(configuration).keys()].sort((a, b) => b.length - a.length);
  return memoize((attributes: Values) =>
    backendsIn(attributes).flatMap((counts): Backend | [] => {
      const resource = primitives.find((id) => belongsToProxy(counts.id, id));
      if (resource === undefined || counts.up + counts.down === 0) return [];
      const backend = counts.id.slice(resource.length + 1);
      const isUnused = isUnusedBackend(attributes, counts.id);
      const expectation = expectationOf(configuration, resource, backend, isUnused);
      return { ...counts, resource, backend, isUnused, expectation, state: backendState(counts) };
    }),
  );
});

/** Returns the backends in a node's attributes, ordered by id. One without servers, such as a redirect, is not listed. */
export function reportedBackends(configuration: Configuration, attributes: Values): readonly Backend[] {
  return backendsIn(attributes).length > 0 ? backendReader(configuration)(attributes) : [];
}

/** Returns the reported backends that are not optional. */
export function requiredBackends(configuration: Configuration, attributes: Values): readonly Backend[] {
  return reportedBackends(configuration, attributes).filter(({ expectation }) => expectation !== "optional");
}

/** Returns the state of a backend that has servers. */
export function backendState({ up, down, backup, disabled }: BackendCounts): Backend["state"] {
  if (up > 0) return up > backup ? "up" : "backup-only";
  return down > disabled ? "empty" : "disabled";
}
