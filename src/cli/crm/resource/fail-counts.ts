/**
 * `crm resource failcount`. Failures are counted per operation, and `show` prints their sum. `set` replaces all of the
 * resource's counts on that node.
 */

import { withDefaultMonitor } from "../../../core/cib/agent-defaults.js";
import { allResources } from "../../../core/cib/configuration.js";
import { failureAttributes } from "../../../core/cib/operations/failure-attributes.js";
import { setupNamed } from "../../../core/cib/setups/resource-names.js";
import { formatScore, parseScore } from "../../../core/model/score.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import { failCountAttributes } from "../../../core/resources/transition/clear-history.js";
import { usageError } from "../../common/command-error.js";
import { failCount, failureOperationKey, resolveFailCountResource } from "../../operations/fail-counts.js";
import { requireNode, requirePrimitives } from "../../operations/object-names.js";
import type { Invocation } from "../command.js";
import { requireSinglePart } from "./single-part.js";

/** Shows or changes a fail count: `RSC show|delete NODE` or `RSC set NODE COUNT [OPERATION] [INTERVAL]`. */
export async function failCountCommand({ args, session }: Invocation): Promise<void> {
  const [word = "", action = "", nodeName = "", ...extraArgs] = args;
  const state = await session.state();
  const resources = setupNamed(state.revision.configuration, word)
    ? requirePrimitives(state, word, "outermost").map(({ id }) => id)
    : [resolveFailCountResource(state, word)];
  const node = requireNode(state, nodeName);
  if (action !== "set" && extraArgs.length > 0)
    throw usageError(`unexpected argument '${extraArgs[0]}' after ${action} ${node}`);
  if (action === "show") {
    session.print(resources.map((id) => `scope=status  name=fail-count-${id} value=${failCount(state, id, node)}`));
  } else if (action === "delete") {
    await session.requestAndReport(resources.map((resource) => ({ kind: "cleanup", resource, node })));
  } else if (action === "set") {
    const part = requireSinglePart(state, word, (id) => ["resource", "failcount", id, ...args.slice(1)]);
    await session.request(setFailCountRequest(state, resolveFailCountResource(state, part), node, extraArgs));
  } else throw usageError(`unknown action '${action}': use set, delete or show`);
}

function setFailCountRequest(state: ClusterState, resource: string, node: string, args: readonly string[]): Request {
  const [countText, operation, interval] = args;
  const count = countText === undefined ? undefined : parseScore(countText);
  if (count === undefined || count < 0)
    throw usageError(`invalid fail count '${countText ?? ""}': use a non-negative integer or INFINITY`);
  const operationKey = failureOperationKey(operation, interval) ?? firstMonitorKey(state, resource);
  const { count: name } = failureAttributes(`${resource}#${operationKey}`);
  const existingAttributes = failCountAttributes(state.status.nodes[node]?.attributes ?? {}, (id) => id === resource);
  const set = count === 0 ? {} : { [name]: formatScore(count) };
  return {
    kind: "set-status-attributes",
    node,
    set,
    remove: existingAttributes.filter((each) => !Object.hasOwn(set, each)),
  };
}

/** Returns the key of the resource's first monitor, which gets the count when no operation is given. */
function firstMonitorKey({ revision }: ClusterState, id: string): string {
  const resource = allResources(revision.configuration).find((each) => each.id === id);
  const operations = resource?.kind === "primitive" ? withDefaultMonitor(resource.agent, resource.operations) : [];
  return `monitor_${operations.find(({ name }) => name === "monitor")?.interval ?? 0}`;
}
