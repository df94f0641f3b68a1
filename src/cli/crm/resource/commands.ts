/** `crm resource`: starts, stops, moves and inspects resources. */

import { allResources, type Resource } from "../../../core/cib/configuration.js";
import type { Edit } from "../../../core/cib/editing/edits.js";
import { parseBoolean } from "../../../core/model/boolean.js";
import { INFINITY } from "../../../core/model/score.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import { DEFAULT_DISPLAY } from "../../../status/display-options.js";
import { takePicture } from "../../../status/model.js";
import { colouredText, plainText } from "../../../status/text/lines.js";
import { findResource, resourceLines } from "../../../status/text/resource-lines.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { currentRun } from "../../operations/explanation.js";
import { forgetting } from "../../operations/fail-counts.js";
import { knownNode, knownResource } from "../../operations/object-names.js";
import { locationLines } from "../../operations/resource-location.js";
import type { ValueKind } from "../../operations/resource-values.js";
import type { Session } from "../../operations/session.js";
import type { Call, Command, Commands } from "../command.js";
import { EXPLAIN, WHY } from "./explain.js";
import { onlyPlace, readEnd, readPlacement } from "./placement-arguments.js";
import { TRACING } from "./tracing.js";

const PROMOTED = { flags: "--promoted", summary: "Apply only to the promoted instance of a promotable clone." };

export const RESOURCE: Commands = {
  status: {
    arguments: "[rsc...]",
    summary: "Show all resources, or where the given resources are running.",
    run: status,
  },
  locate: { arguments: "<rsc...>", summary: "Show where resources are running.", run: status },
  start: {
    arguments: "<rsc...>",
    summary: "Start resources (sets target-role=Started).",
    run: (call) => setOption(call, TARGET_ROLE, "Started"),
  },
  stop: {
    arguments: "<rsc...>",
    summary: "Stop resources (sets target-role=Stopped).",
    run: (call) => setOption(call, TARGET_ROLE, "Stopped"),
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
  restart: { arguments: "<rsc...>", summary: "Stop and start resources, and wait for the result.", run: restart },
  manage: {
    arguments: "<rsc...>",
    summary: "Let the cluster manage resources again (sets is-managed=true).",
    run: (call) => setOption(call, IS_MANAGED, "true"),
  },
  unmanage: {
    arguments: "<rsc...>",
    summary: "Keep monitoring resources, but never start or stop them (sets is-managed=false).",
    run: (call) => setOption(call, IS_MANAGED, "false"),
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
      PROMOTED,
    ],
    run: move,
  },
  ban: {
    arguments: "<rsc> [node] [lifetime] [force]",
    summary: "Keep a resource off a node (default: its current node).",
    options: [{ flags: "--for <lifetime>", summary: "End the ban after this time, such as 1h or PT10M." }, PROMOTED],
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
    run: (call) => forget(call, "cleanup"),
  },
  refresh: {
    arguments: "[rsc] [node] [force]",
    summary: "Clear the operation history and probe the resources again.",
    run: (call) => forget(call, "refresh"),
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
  param: valueCommands("Show, set or delete a parameter of a resource.", "param"),
  meta: valueCommands("Show, set or delete a meta-attribute of a resource.", "meta"),
  utilization: valueCommands("Show, set or delete a utilization requirement of a resource.", "utilization"),
  constraints: {
    arguments: "<rsc>",
    summary: "Show the location and colocation constraints of a resource.",
    run: async ({ words, session }) => {
      const { constraintsAnswer } = await import("../../operations/resource-constraints.js");
      const { lines } = constraintsAnswer(await session.state(), words[0] ?? "", false);
      if (lines.length === 0) session.info(`${words[0]} has no constraints`);
      session.print(lines);
      return ExitCode.ok;
    },
  },
  operations: {
    arguments: "[rsc] [node]",
    summary: "Show the start and monitor operations of active resources.",
    run: async ({ words: [resource, node], session }) => {
      const { operationsAnswer } = await import("../../operations/resource-operations.js");
      session.print(operationsAnswer(await session.state(), { resource, node, all: false }).lines);
      return ExitCode.ok;
    },
  },
  scores: { arguments: "", summary: "Show the score of every resource on every node.", run: scores },
  explain: EXPLAIN,
  why: WHY,
};

function valueCommands(summary: string, kind: ValueKind): Command {
  return {
    arguments: "<rsc> <show|set|delete> <name> [value]",
    summary,
    run: async (call) => (await import("./values.js")).valueCommand(call, kind),
  };
}

async function scores({ session }: Call): Promise<number> {
  const { scoreLines } = await import("../../../core/scheduler/explain/scores.js");
  session.print(scoreLines(await currentRun(await session.state())));
  return ExitCode.ok;
}

async function status({ words, session }: Call): Promise<number> {
  const state = await session.state();
  const picture = takePicture(state, Date.now());
  if (words.length === 0) {
    const print = session.options.colour ? colouredText : plainText;
    session.print(resourceLines(picture, { ...DEFAULT_DISPLAY, inactive: true }).map(print));
    return ExitCode.ok;
  }
  for (const id of words.map((word) => knownResource(state, word))) {
    const resource = findResource(picture.view.resources, id);
    if (resource) session.print(locationLines(id, resource));
  }
  return ExitCode.ok;
}

const TARGET_ROLE = "target-role";
const IS_MANAGED = "is-managed";

/** Sets target-role on the clone, even if its child was named. */
async function setRole(call: Call, role: "Promoted" | "Unpromoted"): Promise<number> {
  const state = await call.session.state();
  const words = call.words.map((word) => promotableClone(state, knownResource(state, word)));
  return setOption({ ...call, words }, TARGET_ROLE, role);
}

function promotableClone({ revision }: ClusterState, id: string): string {
  const { resources } = revision.configuration;
  const top = resources.find(
    (resource) => resource.id === id || (resource.kind === "clone" && resource.child.id === id),
  );
  if (top?.kind === "clone" && parseBoolean(top.meta.promotable ?? "")) return top.id;
  throw new CommandError(ExitCode.error, `${id} is not a promotable resource`);
}

async function setOption({ words, session, line }: Call, option: string, value: string): Promise<number> {
  const state = await session.state();
  const ids = words.map((word) => knownResource(state, word));
  for (const id of ids) {
    for (const child of contraryChildren(state, id, option, value)) {
      if (await session.offer(`Do you want to override ${option} for child resource ${child} of ${id}`)) {
        await session.request(editRequest({ kind: "resource-meta", resource: child, set: {}, remove: [option] }, line));
      } else session.warn(`${child} keeps its own ${option} setting`);
    }
    await session.request(optionRequest(id, option, value, line));
  }
  return ExitCode.ok;
}

export function maintenance(call: Call): Promise<number> {
  const [rsc = "", word = "on"] = call.words;
  const state = parseBoolean(word);
  if (state === undefined) throw usageError(`invalid state '${word}': use on or off`);
  return setOption({ ...call, words: [rsc] }, "maintenance", String(state));
}

export function optionRequest(resource: string, option: string, value: string, comment: string): Request {
  return editRequest({ kind: "resource-meta", resource, set: { [option]: value }, remove: [] }, comment);
}

function editRequest(edit: Edit, comment: string): Request {
  return { kind: "edit", edit, comment };
}

/** The descendants of a group or clone that override `option` with a different value. */
export function contraryChildren(state: ClusterState, id: string, option: string, value: string): string[] {
  const configuration = state.revision.configuration;
  const resource = allResources(configuration).find((candidate) => candidate.id === id);
  if (!resource) return [];
  const isContrary = (own: string | undefined) => own !== undefined && !isSameValue(own, value);
  return childrenOf(resource)
    .filter(({ meta }) => isContrary(meta[option]))
    .map((child) => child.id);
}

function isSameValue(a: string, b: string): boolean {
  const meaning = (text: string) => parseBoolean(text) ?? text.toLowerCase();
  return meaning(a) === meaning(b);
}

function childrenOf(resource: Resource): readonly Resource[] {
  switch (resource.kind) {
    case "primitive":
      return [];
    case "group":
      return resource.members;
    case "clone":
      return [resource.child, ...childrenOf(resource.child)];
  }
}

async function restart({ words, session }: Call): Promise<number> {
  const { restartResource } = await import("./restart.js");
  for (const word of words) {
    const state = await session.state();
    await restartResource(knownResource(state, word), state, session);
  }
  return ExitCode.ok;
}

async function move({ words, options, session, line }: Call): Promise<number> {
  const wanted = readMove(words, options, await session.state(), session.options.force, Date.now());
  try {
    if (wanted.kind === "pin") tellOfPin(await session.request(editRequest(wanted, line)), wanted, session);
    else session.info(`${await session.request(wanted)}; no constraint was added`);
  } catch (error) {
    if (!(error instanceof CommandError) || error.exitCode !== ExitCode.alreadySo) throw error;
    throw new CommandError(error.exitCode, `${error.message} (Requested item already exists)`);
  }
  return ExitCode.ok;
}

/**
 * Returns a location constraint if --pin, --promoted or a lifetime is given, and a one-shot move otherwise. Without a
 * node, the resource moves off its current node.
 */
export function readMove(
  words: readonly string[],
  options: Readonly<Record<string, unknown>>,
  state: ClusterState,
  forced: boolean,
  now: number,
): PinEdit | Extract<Request, { kind: "move" }> {
  const { resource, node, force, until: typed } = readPlacement(words, state, now);
  const until = typeof options.for === "string" ? readEnd(options.for, now) : typed;
  if (node === undefined && !force && !forced) throw usageError("Move requires either a target node or 'force'");
  const from = node === undefined ? onlyPlace(resource, state, now) : undefined;
  if (options.pin !== true && until === undefined && options.promoted !== true) {
    return from === undefined ? { kind: "move", resource, to: node } : { kind: "move", resource, from };
  }
  return pinEdit(
    resource,
    node ?? from ?? "",
    from === undefined ? INFINITY : -INFINITY,
    until,
    options.promoted === true,
  );
}

async function ban({ words, options, session, line }: Call): Promise<number> {
  const edit = readBan(words, options, await session.state(), Date.now());
  tellOfPin(await session.request(editRequest(edit, line)), edit, session);
  return ExitCode.ok;
}

export function readBan(
  words: readonly string[],
  options: Readonly<Record<string, unknown>>,
  state: ClusterState,
  now: number,
): PinEdit {
  const { resource, node, until: typed } = readPlacement(words, state, now);
  const until = typeof options.for === "string" ? readEnd(options.for, now) : typed;
  return pinEdit(resource, node ?? onlyPlace(resource, state, now), -INFINITY, until, options.promoted === true);
}

type PinEdit = Extract<Edit, { kind: "pin" }>;

function pinEdit(resource: string, node: string, score: number, until: string | undefined, promoted: boolean): PinEdit {
  const role = promoted ? { role: "Promoted" as const } : {};
  return { kind: "pin", resource, node, score, ...(until === undefined ? {} : { until }), ...role };
}

function tellOfPin(message: string, { resource, until }: PinEdit, session: Session): void {
  session.info(until === undefined ? message : `${message}, until ${until}`);
  session.info(`Use \`crm resource clear ${resource}\` to remove this constraint`);
}

async function clear({ words, options, session, line }: Call): Promise<number> {
  const state = await session.state();
  const edit: Edit = {
    kind: "clear-pins",
    resource: knownResource(state, words[0] ?? ""),
    ...(words[1] === undefined ? {} : { node: knownNode(state, words[1]) }),
    ...(options.expired === true ? { endedBy: Date.now() } : {}),
  };
  session.info(await session.request(editRequest(edit, line)));
  return ExitCode.ok;
}

async function forget({ words, session }: Call, kind: "cleanup" | "refresh"): Promise<number> {
  session.info(await session.request(forgetRequest(kind, words, await session.state())));
  return ExitCode.ok;
}

export function forgetRequest(kind: "cleanup" | "refresh", words: readonly string[], state: ClusterState): Request {
  const names = words.at(-1) === "force" ? words.slice(0, -1) : words;
  const [id, name, surplus] = names;
  if (surplus !== undefined) throw usageError(`too much: '${surplus}'; expected [RSC] [NODE] [force]`);
  return forgetting(kind, { resource: id, node: name }, state);
}
