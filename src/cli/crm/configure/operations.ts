/** `monitor`, `default-timeouts` and `validate-all`: commands for the operations of an existing primitive. */

import type { OperationConfig, Primitive } from "../../../core/cib/configuration.js";
import { withPrimitive } from "../../../core/cib/editing/map-resources.js";
import { withOperation } from "../../../core/cib/editing/operation-edits.js";
import { primitiveValues } from "../../../core/cib/options/attribute-sets.js";
import { setupNamed } from "../../../core/cib/setups/resource-names.js";
import { parseDuration } from "../../../core/model/duration.js";
import { parseIpAddress } from "../../../core/model/ip-address.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { withSpelling } from "../../../formats/common/spelling.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { definitionOf, requirePrimitives, requireResource } from "../../operations/object-names.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { requireSinglePart } from "../resource/single-part.js";

/** Adds a monitor, given as `RSC[:ROLE] INTERVAL[:TIMEOUT]`. */
export async function addMonitor(call: Invocation): Promise<number> {
  const [target = "", timing = ""] = call.args;
  const [word = "", role] = parseIpAddress(target) ? [target] : target.split(":");
  const [interval = "", timeout] = timing.split(":");
  const state = await call.session.pendingChanges.state();
  const { configuration } = state.revision;
  const commandFor = (part: string) => ["configure", "monitor", role === undefined ? part : `${part}:${role}`, timing];
  const { id } = requireConfiguredPrimitive(state, requireSinglePart(state, word, commandFor));
  const options = { ...(timeout === undefined ? {} : { timeout }), ...(role === undefined ? {} : { role }) };
  const monitor = withSpelling({ name: "monitor", interval: requireDuration(interval), options }, { interval });
  const after = withPrimitive(configuration, id, (primitive) => ({
    ...primitive,
    operations: withOperation(primitive.operations, monitor),
  }));
  return validateAndStage(call, state, after);
}

/** Applies the agent's recommended timeouts to start, stop and every configured operation. */
export async function defaultTimeouts(call: Invocation): Promise<number> {
  const { readAgentMetadata } = await import("../../../agents/metadata-run.js");
  const state = await call.session.pendingChanges.state();
  let { configuration } = state.revision;
  const words = call.args.flatMap((word) =>
    setupNamed(configuration, word) ? requirePrimitives(state, word, "serving").map(({ id }) => id) : word,
  );
  for (const word of words) {
    const { id, agent } = requireConfiguredPrimitive(state, word);
    const result = await readAgentMetadata(agent);
    if (result.kind !== "metadata")
      throw noSuchObject(
        `cannot read the recommended timeouts from the agent of ${id}; check that it is installed on this node`,
      );
    const recommended = result.metadata.actions;
    configuration = withPrimitive(configuration, id, (primitive) => withRecommendedTimeouts(primitive, recommended));
  }
  return validateAndStage(call, state, configuration);
}

/** Runs the agent's validate-all action on this node with the resource's parameters. */
export async function validateAll({ args, session }: Invocation): Promise<void> {
  const state = await session.pendingChanges.state();
  const primitive = requireConfiguredPrimitive(
    state,
    requireSinglePart(state, args[0] ?? "", (id) => ["configure", "validate-all", id]),
  );
  const { params } = primitiveValues(primitive, state.revision.configuration);
  return (await import("../ra.js")).validateWithAgent(primitive.agent, params, session);
}

interface RecommendedAction {
  readonly name: string;
  readonly timeout?: string;
}

function withRecommendedTimeouts(primitive: Primitive, recommended: readonly RecommendedAction[]): Primitive {
  const recommendedTimeout = (name: string) => recommended.find((action) => action.name === name)?.timeout;
  const missing = ["start", "stop"].filter((name) => !primitive.operations.some((each) => each.name === name));
  const candidates = [...missing.map((name) => ({ name, interval: 0, options: {} })), ...primitive.operations];
  const operations = candidates.flatMap((operation) => {
    const timeout = recommendedTimeout(operation.name);
    if (timeout !== undefined) return [withOption(operation, "timeout", timeout)];
    return primitive.operations.includes(operation) ? [operation] : [];
  });
  return { ...primitive, operations };
}

function requireConfiguredPrimitive(state: ClusterState, id: string): Primitive {
  const resource = definitionOf(state, requireResource(state, id));
  if (resource?.kind === "primitive") return resource;
  throw usageError(`${id} is a ${resource?.kind}; only a primitive has an agent`);
}

/** Returns milliseconds. Throws a usage error for an invalid duration. */
export function requireDuration(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs === undefined) throw usageError(`'${text}' is not a valid duration; examples: 10s, 500ms`);
  return durationMs;
}

export function withOption(operation: OperationConfig, name: string, value: string): OperationConfig {
  return { ...operation, options: { ...operation.options, [name]: value } };
}
