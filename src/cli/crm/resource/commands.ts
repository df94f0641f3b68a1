/** `crm resource`: starts, stops, moves and inspects resources. */

import { applyChange } from "../../../core/change/change.js";
import { descendantsOf } from "../../../core/cib/configuration.js";
import { isCliConstraint } from "../../../core/cib/constraints/cli-constraints.js";
import type { Edit } from "../../../core/cib/editing/edits.js";
import { possibleValues } from "../../../core/cib/options/attribute-sets.js";
import { clearCommand, type SetupPart, setupNamed } from "../../../core/cib/setups/resource-names.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { parseBoolean } from "../../../core/model/boolean.js";
import { INFINITY } from "../../../core/model/score.js";
import type { ClusterState, Request, RequestOf } from "../../../core/protocol/client-api.js";
import { resolve } from "../../../core/resources/scheduler/resolve/resolve.js";
import { describeSuspension } from "../../../core/resources/scheduler/suspension.js";
import { defined } from "../../../formats/common/defined.js";
import { DEFAULT_DISPLAY } from "../../../status/display-options.js";
import { buildStatusModel } from "../../../status/model.js";
import { findResource } from "../../../status/resources/resources.js";
import { plainText } from "../../../status/text/lines.js";
import { resourceLines } from "../../../status/text/resource-lines.js";
import { CommandError, commandFailed, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { currentValues } from "../../operations/current-values.js";
import { scheduleCurrentState } from "../../operations/explanation.js";
import { cleanupRequests } from "../../operations/fail-counts.js";
import { definitionOf, requireNode, requireResource, requireResources } from "../../operations/object-names.js";
import { findActiveNodes, locationLines } from "../../operations/resource-location.js";
import type { ValueKind } from "../../operations/resource-values.js";
import type { Session } from "../../operations/session.js";
import type { Command, Commands, Invocation } from "../command.js";
import { EXPLAIN, WHY } from "./explain.js";
import { onlyActiveNode, onlyPrimaryNode, parseExpiry, parsePlacement } from "./placement-arguments.js";
import { TRACING } from "./tracing.js";

const PROMOTED_OPTION = { flags: "--promoted", summary: "Apply only to the promoted instance of a promotable clone." };

export const RESOURCE: Commands = {
  status: {
    arguments: "[rsc...]",
    summary: "Show all resources, or where the given resources are running.",
    run: (call) => status(call, "outermost"),
  },
  locate: {
    arguments: "<rsc...>",
    summary: "Show where resources are running.",
    run: (call) => status(call, "address"),
  },
  check: {
    arguments: "[rsc] [node]",
    summary:
      "Run the health checks of a resource now, or all checks, and show each node's result. Exits with 1 if one fails.",
    run: async (call) => (await import("./check.js")).checkCommand(call),
  },
  start: {
    arguments: "<rsc...>",
    summary: "Start resources (sets target-role=Started).",
    run: (call) => setMetaAttribute(call, TARGET_ROLE, "Started"),
  },
  stop: {
    arguments: "<rsc...>",
    summary: "Stop resources (sets target-role=Stopped).",
    run: (call) => setMetaAttribute(call, TARGET_ROLE, "Stopped"),
  },
  promote: {
    arguments: "<rsc...>",
    summary: "Allow instances of promotable clones to be promoted.",
    run: (call) => setRole(call, "Promoted"),
  },
  demote: {
    arguments: "<rsc...>",
    summary: "Demote all instances of promotable clones, leaving them running.",
    run: (call) => setRole(call, "Unpromoted"),
  },
  restart: {
    arguments: "<rsc...>",
    summary:
      "Stop and start resources, and wait for the result. A clone restarts on one node at a time, until one comes back worse.",
    run: restart,
  },
  reload: {
    arguments: "<rsc> [node]",
    summary:
      "Make a running resource read its configuration and certificates again: one node at a time, standbys first.",
    run: async (call) => (await import("./reload.js")).reloadCommand(call),
  },
  manage: {
    arguments: "<rsc...>",
    summary: "Let the cluster manage resources again (removes is-managed=false).",
    run: (call) => setMetaAttribute(call, IS_MANAGED, "true"),
  },
  unmanage: {
    arguments: "<rsc...>",
    summary: "Keep monitoring resources, but never start or stop them (sets is-managed=false).",
    run: (call) => setMetaAttribute(call, IS_MANAGED, "false"),
  },
  maintenance: {
    arguments: "<rsc> [on|off]",
    summary: "Turn maintenance mode on (the default) or off for a resource: no starts, stops or monitors.",
    run: maintenance,
  },
  move: {
    arguments: "<rsc> [node] [lifetime] [force]",
    summary:
      "Move a resource to a node without leaving a constraint. With `force` and no node, move it off its current node.",
    options: [
      { flags: "--pin", summary: "Add a location constraint that keeps it there until `crm resource clear`." },
      {
        flags: "--for <lifetime>",
        summary: "Add a location constraint that expires after this time, such as 1h or PT10M.",
      },
      PROMOTED_OPTION,
    ],
    run: move,
  },
  ban: {
    arguments: "<rsc> [node] [lifetime] [force]",
    summary: "Keep a resource off a node (default: its current node).",
    options: [
      { flags: "--for <lifetime>", summary: "End the ban after this time, such as 1h or PT10M." },
      PROMOTED_OPTION,
    ],
    run: ban,
  },
  clear: {
    arguments: "<rsc> [node]",
    summary: "Remove the constraints that `move` and `ban` created for a resource, optionally for one node only.",
    options: [{ flags: "--expired", summary: "Remove only expired constraints." }],
    run: clear,
  },
  cleanup: {
    arguments: "[rsc] [node] [force]",
    summary: "Clear failures and probe the failed resources again.",
    run: (call) => clearHistory(call, "cleanup"),
  },
  refresh: {
    arguments: "[rsc] [node] [force]",
    summary: "Clear the operation history and probe the resources again.",
    run: (call) => clearHistory(call, "refresh"),
  },
  ...TRACING,
  secret: {
    arguments: "<rsc> <action> <name> [value]",
    summary:
      "Store a parameter outside the configuration. Actions: set NAME VALUE (- reads standard input), or stash|unstash|delete|show|check NAME",
    run: async (call) => (await import("./secret.js")).secretCommand(call),
  },
  failcount: {
    arguments: "<rsc> <show|set|delete> <node> [count] [operation] [interval]",
    summary: "Show, set or delete the fail count of a resource on a node.",
    run: async (call) => (await import("./fail-counts.js")).failCountCommand(call),
  },
  param: valueSubcommand("Show, set or delete a parameter of a resource.", "param"),
  meta: valueSubcommand("Show, set or delete a meta-attribute of a resource.", "meta"),
  utilization: valueSubcommand("Show, set or delete a utilization requirement of a resource.", "utilization"),
  constraints: {
    arguments: "<rsc>",
    summary: "Show the location and colocation constraints of a resource.",
    run: showConstraints,
  },
  operations: {
    arguments: "[rsc] [node]",
    summary: "Show the start and monitor operations of active resources.",
    run: showOperations,
  },
  scores: { summary: "Show the score of every resource on every node.", run: showScores },
  explain: EXPLAIN,
  why: { ...WHY, supersededBy: "crm why" },
};

function valueSubcommand(summary: string, kind: ValueKind): Command {
  return {
    arguments: "<rsc> <show|set|delete> <name> [value]",
    summary,
    run: async (call) => (await import("./values.js")).valueCommand(call, kind),
  };
}

async function showConstraints({ args: [word = ""], session }: Invocation): Promise<void> {
  const { listConstraints } = await import("../../operations/resource-constraints.js");
  const state = await session.state();
  const ids = requireResources(state, word, "serving");
  const lines = ids.flatMap((id) => {
    const own = listConstraints(state, id, false).lines;
    return ids.length > 1 && own.length > 0 ? [`${id}:`, ...own.map((line) => `  ${line}`)] : own;
  });
  if (lines.length === 0) session.info(`${word} has no constraints`);
  session.print(lines);
}

async function showOperations({ args: [word, node], session }: Invocation): Promise<void> {
  const { listOperations } = await import("../../operations/resource-operations.js");
  const state = await session.state();
  const resources = word === undefined ? [undefined] : requireResources(state, word, "outermost");
  session.print(resources.flatMap((resource) => listOperations(state, { resource, node, all: false }).lines));
}

async function showScores({ session }: Invocation): Promise<void> {
  const { scoreLines } = await import("../../../core/resources/scheduler/explain/scores.js");
  session.print(scoreLines(await scheduleCurrentState(await session.state())));
}

async function status({ args, session }: Invocation, part: SetupPart): Promise<void> {
  const state = await session.state(args.length > 0 ? { kind: "locations", names: args } : undefined);
  const model = buildStatusModel(state, Date.now());
  if (args.length === 0) {
    const lines = resourceLines(model, { ...DEFAULT_DISPLAY, inactive: true });
    session.print(session.options.colour ? lines : lines.map(plainText));
    return;
  }
  for (const id of args.flatMap((word) => requireResources(state, word, part))) {
    const resource = findResource(model.view.resources, id);
    if (resource) session.print(locationLines(id, resource));
  }
}

const TARGET_ROLE = "target-role";
const IS_MANAGED = "is-managed";

/** Sets target-role on the clone, even if its child was named. */
async function setRole(call: Invocation, role: "Promoted" | "Unpromoted"): Promise<void> {
  const state = await call.session.state();
  const args = call.args
    .flatMap((word) => requireResources(state, word, "address"))
    .map((id) => promotableClone(state, id));
  return setMetaAttribute({ ...call, args }, TARGET_ROLE, role);
}

function promotableClone({ revision }: ClusterState, id: string): string {
  const { resources } = revision.configuration;
  const topLevel = resources.find(
    (resource) => resource.id === id || (resource.kind === "clone" && resource.child.id === id),
  );
  if (topLevel?.kind === "clone" && parseBoolean(currentValues(topLevel.meta).promotable ?? "")) return topLevel.id;
  throw commandFailed(`${id} is not a promotable resource; specify a clone with promotable=true`);
}

async function setMetaAttribute({ args, session, line }: Invocation, option: string, value: string): Promise<void> {
  const state = await session.state();
  const ids = args.flatMap((word) => requireResources(state, word, "serving"));
  const resumes = option === IS_MANAGED ? value === "true" : option === "maintenance" && value === "false";
  // The name of a set-up includes its parts, so their own settings need no question.
  const parts = args.flatMap((word) => setupNamed(state.revision.configuration, word)?.resources ?? []);
  const requests: Request[] = [];
  for (const id of ids) {
    for (const child of conflictingChildren(state, id, option, value)) {
      const isNamed = parts.some((part) => part.id === child);
      if (isNamed || (await session.offer(`Do you want to override ${option} for child resource ${child} of ${id}`))) {
        requests.push(editRequest({ kind: "resource-meta", resource: child, set: {}, remove: [option] }, line));
      } else session.warn(`${child} keeps its own ${option} setting`);
    }
    if (resumes) requests.push(resumeRequest(line, state, id, option, value));
    else requests.push(metaAttributeRequest(id, option, value, line));
  }
  await session.requestAll(requests);
  if (!resumes) return;
  const after = requests.reduce((each, request) => applyChange(each, request, Date.now()), state);
  const { view } = buildStatusModel(after, Date.now());
  for (const id of ids) {
    const suspension = describeSuspension(view, id);
    if (suspension) session.warn(`${id} stays unmanaged: ${suspension}`);
  }
}

/**
 * Removes the option, because an explicit `value` would exempt the resource from a later maintenance of its group or
 * clone. Only rsc_defaults and templates are overridden.
 */
function resumeRequest(line: string, state: ClusterState, id: string, option: string, value: string) {
  const removal = editRequest({ kind: "resource-meta", resource: id, set: {}, remove: [option] }, line);
  const after = resolve(inputWithSecrets(applyChange(state, removal, Date.now()), Date.now())).resourcesById;
  if (isSameValue(after.get(id)?.meta[option] ?? value, value)) return removal;
  const origin = after.get(id)?.originOf(option) ?? id;
  if (origin === id || !after.has(origin)) return metaAttributeRequest(id, option, value, line);
  return removal;
}

export function maintenance(call: Invocation): Promise<void> {
  const [rsc = "", stateText = "on"] = call.args;
  const isEnabled = parseBoolean(stateText);
  if (isEnabled === undefined) throw usageError(`invalid state '${stateText}': use on or off`);
  return setMetaAttribute({ ...call, args: [rsc] }, "maintenance", String(isEnabled));
}

export function metaAttributeRequest(resource: string, option: string, value: string, comment: string): Request {
  return editRequest({ kind: "resource-meta", resource, set: { [option]: value }, remove: [] }, comment);
}

function editRequest(edit: Edit, comment: string): Request {
  return { kind: "edit", edit, comment };
}

/** Returns the descendants of a group or clone that override `option` with a different value. */
export function conflictingChildren(state: ClusterState, id: string, option: string, value: string): string[] {
  const resource = definitionOf(state, id);
  if (!resource) return [];
  const conflicts = (childValue: string) => !isSameValue(childValue, value);
  return descendantsOf(resource)
    .filter(({ meta }) => possibleValues(meta, option).some(conflicts))
    .map((child) => child.id);
}

function isSameValue(a: string, b: string): boolean {
  const normalize = (text: string) => parseBoolean(text) ?? text.toLowerCase();
  return normalize(a) === normalize(b);
}

async function restart({ args, options, session }: Invocation): Promise<void> {
  const { restartResource } = await import("./restart.js");
  const state = await session.state();
  const ids = args.flatMap((word) => requireResources(state, word, "restart"));
  const requests = ids.map((resource) => ({ kind: "restart", resource }) as const);
  // Validate first: a refusal must precede every restart, and is more helpful than the error "is not running".
  if (session.isLive) for (const request of requests) await session.validate(request);
  if (requests.length > 1) await session.approve(requests);
  for (const id of ids)
    await restartResource(id, await session.state(), session, options.timeoutMs as number | undefined);
}

async function move({ args, options, session, line }: Invocation): Promise<void> {
  const state = await session.state();
  const request = parseMove(args, options, state, session.options.force, Date.now());
  applyForceWord(session, parsePlacement(args, state, Date.now()));
  (await import("./move-effect.js")).requireEffect(session, state, request);
  const claim = await (await import("./outside-owner.js")).planClaim(session, state, request.resource);
  const confirmation = claim?.confirmation;
  try {
    if (request.kind === "add-location")
      reportConstraint(await session.request(editRequest(request, line), confirmation), request, state, session);
    else if (claim && findActiveNodes(request.resource, state, Date.now()).includes(request.to ?? ""))
      await session.approveLocal("take the address from a server outside the cluster", confirmation);
    else session.info(`${await session.request(request, confirmation)}; no constraint was added`);
  } catch (error) {
    if (!(error instanceof CommandError) || error.exitCode !== ExitCode.alreadyExists) throw error;
    throw new CommandError(error.exitCode, `${error.message} (Requested item already exists)`);
  }
  await claim?.finish();
}

/**
 * Gives the word `force` the effect of `--force` if a node is named. Without a node, it only selects the current one.
 */
function applyForceWord(session: Session, { node, force }: ReturnType<typeof parsePlacement>): void {
  if (force && node !== undefined) session.beginCommand({ ...session.options, force });
}

/**
 * Returns a location constraint if --pin, --promoted or a lifetime is given, and a one-shot move otherwise. Without a
 * node, the resource moves off its current node.
 */
export function parseMove(
  args: readonly string[],
  options: Readonly<Record<string, unknown>>,
  state: ClusterState,
  hasForceOption: boolean,
  nowMs: number,
): LocationEdit | RequestOf<"move"> {
  const { resource, node, force, until: positionalExpiry } = parsePlacement(args, state, nowMs);
  const until = typeof options.for === "string" ? parseExpiry(options.for, nowMs) : positionalExpiry;
  if (node === undefined && !force && !hasForceOption)
    throw usageError("Move requires either a target node or 'force'");
  const from = node === undefined ? currentNode(resource, state, nowMs) : undefined;
  if (options.pin !== true && until === undefined && options.promoted !== true)
    return from === undefined ? { kind: "move", resource, to: node } : { kind: "move", resource, from };
  if (node !== undefined) return locationEdit({ resource, node, until }, INFINITY, options);
  // A primary leaves a replica behind. crm_resource always states the role, as in Pacemaker.
  const promoted = options.promoted ?? onlyPrimaryNode(resource, state, nowMs) !== undefined;
  return locationEdit({ resource, node: from ?? "", until }, -INFINITY, { promoted });
}

async function ban({ args, options, session, line }: Invocation): Promise<void> {
  const state = await session.state();
  const edit = parseBan(args, options, state, Date.now());
  applyForceWord(session, parsePlacement(args, state, Date.now()));
  reportConstraint(await session.request(editRequest(edit, line)), edit, state, session);
}

/** Returns a -INFINITY location constraint. Without a node, the resource is banned from its current node. */
export function parseBan(
  args: readonly string[],
  options: Readonly<Record<string, unknown>>,
  state: ClusterState,
  nowMs: number,
): LocationEdit {
  const { resource, node, until: positionalExpiry } = parsePlacement(args, state, nowMs);
  const until = typeof options.for === "string" ? parseExpiry(options.for, nowMs) : positionalExpiry;
  return locationEdit({ resource, node: node ?? currentNode(resource, state, nowMs), until }, -INFINITY, options);
}

function currentNode(resource: string, state: ClusterState, nowMs: number): string {
  return onlyPrimaryNode(resource, state, nowMs) ?? onlyActiveNode(resource, state, nowMs);
}

type LocationEdit = Extract<Edit, { kind: "add-location" }>;

function locationEdit(
  target: Pick<LocationEdit, "resource" | "node" | "until">,
  score: number,
  options: Invocation["options"],
): LocationEdit {
  return { kind: "add-location", ...defined(target), score, ...(options.promoted === true && { role: "Promoted" }) };
}

function reportConstraint(
  message: string,
  { resource, until }: LocationEdit,
  state: ClusterState,
  session: Session,
): void {
  session.info(until === undefined ? message : `${message}, until ${until}`);
  session.info(`Use \`${clearCommand(state.revision.configuration, resource)}\` to remove this constraint`);
}

async function clear({ args, options, session, line }: Invocation): Promise<void> {
  const state = await session.state();
  const [word = ""] = args;
  const { configuration } = state.revision;
  const scope = {
    ...(args[1] === undefined ? {} : { node: requireNode(state, args[1]) }),
    ...(options.expired === true ? { expiredBy: Date.now() } : {}),
  };
  const parts = session.options.isTool ? [] : (setupNamed(configuration, word)?.resources ?? []);
  const constraints = configuration.constraints.filter(isCliConstraint);
  const constrained = parts.map(({ id }) => id).filter((id) => constraints.some(({ resource }) => resource === id));
  const ids = constrained.length > 0 ? constrained : [requireResource(state, word, "leader")];
  await session.requestAndReport(
    ids.map((resource) => editRequest({ kind: "clear-locations", resource, ...scope }, line)),
  );
}

async function clearHistory({ args, session }: Invocation, kind: "cleanup" | "refresh"): Promise<void> {
  await session.requestAndReport(clearHistoryRequests(kind, args, await session.state()));
}

/**
 * Returns the requests for `cleanup` or `refresh`. `args` is `[RSC] [NODE] [force]`. `force` is accepted for crmsh
 * compatibility and ignored.
 */
export function clearHistoryRequests(
  kind: "cleanup" | "refresh",
  args: readonly string[],
  state: ClusterState,
): Request[] {
  const names = args.at(-1) === "force" ? args.slice(0, -1) : args;
  const [id, name, extraArg] = names;
  if (extraArg !== undefined) throw usageError(`unexpected argument '${extraArg}'; expected [RSC] [NODE] [force]`);
  return cleanupRequests(kind, { resource: id, node: name }, state);
}
