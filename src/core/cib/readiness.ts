/**
 * Readiness: whether a node could start a resource. Each node checks this itself (node/readiness). Only problems are
 * stored, as transient node attributes: `#readiness-RESOURCE`, or `#readiness` for the node as a whole. The value is
 * `STATE SINCE REASON`, with SINCE in seconds since 1970.
 *
 * The DC adds `#outdated-RESOURCE`, in the same format, to a node that lacks the resource's managed files.
 */

import type { ResourceId } from "../model/names.js";
import type { Values } from "./configuration.js";
import { twoNodeAttributeResource } from "./two-node.js";

/**
 * - `warning`: the resource could start, but something needs attention. Placement is not affected.
 * - `unready`: a check predicts that a start would fail. The node is used only as a last resort.
 * - `blocked`: a start or monitor has failed, and a check has found the cause; or managed files are outdated. The
 *   node is not used.
 */
type ReadinessState = "warning" | "unready" | "blocked";

export interface ReadinessProblem {
  readonly state: ReadinessState;
  /** Seconds since 1970, by the node's clock. */
  readonly since: number;
  readonly reason: string;
}

/** Takes the place of a resource id for the checks of the node as a whole. */
export const WHOLE_NODE = "";

const NAME = /^#readiness(?:-(.+))?$/;
const OUTDATED = "#outdated-";
const VALUE = /^(warning|unready|blocked) (\d{1,12}) (.*)$/s;

export function readinessAttribute(resource: ResourceId): string {
  return resource === WHOLE_NODE ? "#readiness" : `#readiness-${resource}`;
}

export function outdatedAttribute(resource: ResourceId): string {
  return `${OUTDATED}${resource}`;
}

export function isOutdatedAttribute(attribute: string): boolean {
  return attribute.startsWith(OUTDATED);
}

/** The resource that a readiness attribute belongs to, or `WHOLE_NODE`. Undefined for any other attribute. */
export function readinessAttributeResource(attribute: string): ResourceId | undefined {
  if (isOutdatedAttribute(attribute)) return attribute.slice(OUTDATED.length);
  const match = NAME.exec(attribute);
  return match ? (match[1] ?? WHOLE_NODE) : undefined;
}

/** The attributes of a readiness report, which also carries those of cib/two-node.ts. */
export function readinessAttributes(attributes: Values): Values {
  return Object.fromEntries(
    Object.entries(attributes).filter(([name]) => NAME.test(name) || twoNodeAttributeResource(name)),
  );
}

export function formatReadiness({ state, since, reason }: ReadinessProblem): string {
  return `${state} ${since} ${reason}`;
}

/** The problem that a node's attributes record for a resource. Undefined if there is none or it is malformed. */
export function readinessProblem(attributes: Values, resource: ResourceId): ReadinessProblem | undefined {
  return parseReadiness(attributes[outdatedAttribute(resource)] ?? attributes[readinessAttribute(resource)]);
}

export function parseReadiness(value: string | undefined): ReadinessProblem | undefined {
  const [, state, since, reason = ""] = VALUE.exec(value ?? "") ?? [];
  return state ? { state: state as ReadinessState, since: Number(since), reason } : undefined;
}

/** Whether the problem means that a start is expected to fail. */
export function preventsStart(problem: ReadinessProblem | undefined): problem is ReadinessProblem {
  return problem !== undefined && problem.state !== "warning";
}
