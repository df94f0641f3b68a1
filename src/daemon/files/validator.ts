/** Chooses the operation that validates candidate files for a resource. */
import type { AgentMetadata } from "../../agents/metadata.js";
import type { OperationSpec } from "../../core/cib/operation-spec.js";
import { checkMethod } from "../executor/readiness.js";

/** Units and init scripts cannot validate. For these, our agent checks the configuration at its default path. */
const AGENT_BY_SERVICE: ReadonlyMap<string, string> = new Map([
  ["haproxy", "haproxy"],
  ["nginx", "nginx"],
  ["apache2", "httpd"],
  ["httpd", "httpd"],
]);

/** `metadata` is that of an OCF agent. Undefined if the resource has no way to validate. */
export function validationOperation(
  spec: OperationSpec,
  metadata: AgentMetadata | undefined,
): OperationSpec | undefined {
  if (spec.agent.class === "ocf") {
    // If the metadata cannot be read, running the agent gives the reason.
    const operation = metadata ? checkMethod(metadata) : "validate-all";
    return operation === "none"
      ? undefined
      : { ...spec, operation, params: { ...spec.params, CRM_meta_candidate: "true" } };
  }
  const type = AGENT_BY_SERVICE.get(spec.agent.type.replace(/\.service$/, ""));
  if (type === undefined) return undefined;
  return { ...spec, agent: { class: "ocf", provider: "quorate", type }, operation: "validate-all", params: {} };
}
