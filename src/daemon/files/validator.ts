/** Chooses the operation that validates candidate files for a resource. */

import type { AgentMetadata } from "../../agents/metadata.js";
import { traitsOf } from "../../core/cib/agent-traits.js";
import type { ValidationSkipCause } from "../../core/cib/files/skipped-tests.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import { proposalParameters } from "../../core/cib/operations/proposal.js";
import { checkMethod } from "../executor/readiness.js";

/** A resource that has no validation has no objection either. */
export type ValidationResult =
  | { readonly kind: "no-objection" }
  | { readonly kind: "skipped"; readonly cause: ValidationSkipCause }
  | { readonly kind: "rejected"; readonly reason: string };

/**
 * Returns the operation that validates a resource's files, or undefined if it has none. `metadata` is that of an OCF
 * agent.
 */
export function validationOperation(
  spec: OperationSpec,
  metadata: AgentMetadata | undefined,
): OperationSpec | undefined {
  if (spec.agent.class === "ocf") {
    // If the metadata cannot be read, running the agent gives the reason.
    const operation = metadata ? checkMethod(metadata) : "validate-all";
    return operation === "none"
      ? undefined
      : { ...spec, operation, params: { ...spec.params, ...proposalParameters({ isCandidate: true }) } };
  }
  const type = traitsOf(spec.agent).validatedBy;
  if (type === undefined) return undefined;
  return { ...spec, agent: { class: "ocf", provider: "quorate", type }, operation: "validate-all", params: {} };
}
