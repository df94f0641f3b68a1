/** The commands of `crm_resource`. */

import { parseDuration } from "../../core/model/duration.js";
import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { cleanupRequest, cleanupRequests, failureOperationKey } from "../operations/fail-counts.js";
import { definitionOf, requireNode, requireResource } from "../operations/object-names.js";
import type { ValueKind } from "../operations/resource-values.js";
import type { ResourceInvocation } from "./invocation.js";
import * as queries from "./queries.js";

type Handler = (invocation: ResourceInvocation) => Promise<CommandOutput | number>;

/** By the option that selects the command. Only one can be given. */
export const COMMANDS = {
  list: async ({ session }) => queries.listResources(await session.state()),
  "list-raw": async ({ session }) => queries.listInstances(await session.state()),
  "list-operations": (invocation) => showOperations(invocation, false),
  "list-all-operations": (invocation) => showOperations(invocation, true),
  "list-standards": async () => (await import("./agent-queries.js")).listStandards(),
  "list-ocf-providers": async () => (await import("./agent-queries.js")).listProviders(),
  "list-agents": async ({ options }) =>
    (await import("./agent-queries.js")).listAgents(options.get("list-agents") ?? ""),
  "list-ocf-alternatives": async ({ options }) =>
    (await import("./agent-queries.js")).listProviders(options.get("list-ocf-alternatives")),
  "show-metadata": async ({ options }) =>
    (await import("./agent-queries.js")).showMetadata(options.get("show-metadata") ?? ""),
  "query-xml": async (invocation) =>
    queries.showResourceXml(await invocation.session.state(), invocation.resource, false),
  "query-xml-raw": async (invocation) =>
    queries.showResourceXml(await invocation.session.state(), invocation.resource, true),
  "get-parameter": async (invocation) => {
    const { queryValue } = await import("../operations/resource-values.js");
    return queryValue(
      await invocation.session.state(),
      valueKind(invocation),
      invocation.configuredResource,
      invocation.options.get("get-parameter") ?? "",
    );
  },
  locate: async ({ session, resource, options }) =>
    queries.locateResource(
      await session.state({ kind: "locations", names: [resource] }),
      resource,
      options.has("quiet"),
    ),
  constraints: (invocation) => showConstraints(invocation, invocation.options.has("recursive")),
  stack: (invocation) => showConstraints(invocation, true),
  why: async (invocation) => {
    const { explainResources } = await import("../operations/explanation.js");
    return explainResources(
      await invocation.session.state(),
      invocation.options.get("resource"),
      invocation.options.get("node"),
    );
  },
  cleanup: (invocation) => clearHistory(invocation, "cleanup"),
  refresh: (invocation) => clearHistory(invocation, "refresh"),
  "set-parameter": (invocation) => {
    const value = invocation.options.get("parameter-value");
    if (value === undefined) throw usageError("no value given: add --parameter-value VALUE");
    return changeParameter(invocation, invocation.options.get("set-parameter") ?? "", value);
  },
  "delete-parameter": (invocation) => changeParameter(invocation, invocation.options.get("delete-parameter") ?? ""),
  // As in Pacemaker, the constraint stays until --clear. Plain `crm resource move` creates none.
  move: (invocation) =>
    invocation.runCrm("move", placementArguments(invocation, true), { ...constraintOptions(invocation), pin: true }),
  ban: (invocation) => invocation.runCrm("ban", placementArguments(invocation, false), constraintOptions(invocation)),
  clear: (invocation) =>
    invocation.runCrm("clear", [invocation.resource, invocation.options.get("node")], {
      expired: invocation.options.has("expired"),
    }),
  restart: (invocation) =>
    invocation.runCrm("restart", [invocation.resource], { timeoutMs: waitTimeoutMs(invocation) }),
  wait: async (invocation) => {
    await (await import("../operations/changes/wait.js")).waitUntilIdle(invocation.session, waitTimeoutMs(invocation));
    return ExitCode.ok;
  },
  fail: async ({ session, options, resource }) => {
    const node = options.get("node");
    if (!node) throw usageError("no node given: add --node NAME");
    const state = await session.state();
    const id = requireResource(state, resource);
    requireNode(state, node);
    session.info(await session.request({ kind: "fail", resource: id, node }));
    return ExitCode.ok;
  },
  delete: async (invocation) => (await import("./deletion.js")).deleteResource(invocation),
  validate: async (invocation) => (await import("./validation.js")).validate(invocation),
  "force-check": (invocation) => forceOperation(invocation, "monitor", invocation.options.get("force-check")),
  "force-start": (invocation) => forceOperation(invocation, "start"),
  "force-stop": (invocation) => forceOperation(invocation, "stop"),
  "force-promote": (invocation) => forceOperation(invocation, "promote"),
  "force-demote": (invocation) => forceOperation(invocation, "demote"),
} satisfies Record<string, Handler>;

export type CommandName = keyof typeof COMMANDS;

/** Returns the value of `--timeout`, or undefined for the default, which 0 also selects. */
function waitTimeoutMs({ options }: ResourceInvocation): number | undefined {
  const text = options.get("timeout") ?? "0";
  const timeoutMs = parseDuration(text);
  if (timeoutMs === undefined) throw usageError(`invalid --timeout '${text}': use seconds, or a duration such as 2min`);
  return timeoutMs || undefined;
}

async function forceOperation({ session, options, resource }: ResourceInvocation, operation: string, level?: string) {
  const { runForcedOperation } = await import("../operations/forced-operations.js");
  return runForcedOperation(session, { resource, operation, level, timeout: options.get("timeout") });
}

async function showOperations({ session, options }: ResourceInvocation, all: boolean): Promise<CommandOutput> {
  const { listOperations } = await import("../operations/resource-operations.js");
  return listOperations(await session.state(), { resource: options.get("resource"), node: options.get("node"), all });
}

async function showConstraints(invocation: ResourceInvocation, recursive: boolean): Promise<CommandOutput> {
  const { listConstraints } = await import("../operations/resource-constraints.js");
  return listConstraints(await invocation.session.state(), invocation.resource, recursive);
}

async function clearHistory({ options, session }: ResourceInvocation, kind: "cleanup" | "refresh"): Promise<number> {
  const operation = failureOperationKey(options.get("operation"), options.get("interval"));
  const scope = { resource: options.get("resource"), node: options.get("node"), operation };
  const state = await session.state();
  // As in Pacemaker, the id of a group means only that group, even if a set-up has the same name.
  const requests = definitionOf(state, scope.resource)
    ? [cleanupRequest(kind, scope, state)]
    : cleanupRequests(kind, scope, state);
  for (const request of requests) session.info(await session.request(request));
  return ExitCode.ok;
}

async function changeParameter(invocation: ResourceInvocation, name: string, value?: string): Promise<CommandOutput> {
  const { changeValue } = await import("../operations/resource-values.js");
  const valueChange = { kind: valueKind(invocation), id: invocation.configuredResource, name, value };
  const lines = await changeValue(invocation.session, valueChange, invocation.line);
  return { lines: invocation.options.has("quiet") ? [] : lines, xml: [] };
}

function valueKind({ options }: ResourceInvocation): ValueKind {
  if (options.has("meta") && options.has("utilization"))
    throw usageError("--meta and --utilization cannot be combined");
  return options.has("meta") ? "meta" : options.has("utilization") ? "utilization" : "param";
}

/**
 * Returns the arguments for `crm resource move` or `ban`. A move without a target node needs `force` there, but not
 * here.
 */
function placementArguments(
  { resource, options }: ResourceInvocation,
  isMove: boolean,
): readonly (string | undefined)[] {
  const node = options.get("node");
  return [resource, node, isMove && node === undefined ? "force" : undefined];
}

function constraintOptions({ options }: ResourceInvocation): Readonly<Record<string, unknown>> {
  return { promoted: options.has("promoted"), for: options.get("lifetime") };
}
