/**
 * The "Node List" section. Nodes that are simply online or offline share a line. For an unclean node, the list also
 * gives the reason, the progress of fencing and the next step for the administrator.
 */

import { usesWatchdogFencing } from "../../core/cib/options/registry.js";
import type { FencingRecord, RestartGrace } from "../../core/cib/status.js";
import { compareNames, type NodeName, sortedKeys } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import { describeLackOfDevices } from "../../core/resources/fencing/plan.js";
import { currentFencing } from "../../core/resources/fencing/summary.js";
import type { NodeView } from "../../core/resources/scheduler/current.js";
import { nodeTone, plainPresence, standbyComment, userAttributes } from "../cluster/nodes.js";
import type { DisplayOptions } from "../display-options.js";
import { filterNodes } from "../filter.js";
import type { BaseStatusModel, StatusModel } from "../model.js";
import { formatDate } from "./date.js";
import { describeFencing } from "./fencing-lines.js";
import { heading, item, type Line, nodeItem, type Span, type Style, section, styled } from "./lines.js";

export function nodeLines(model: BaseStatusModel, options: DisplayOptions): Line[] {
  const nodes = filterNodes(model, options);
  const grouped = options.detail ? [] : nodes;
  const online = grouped.filter((node) => plainPresence(node) === "online");
  const offline = grouped.filter((node) => plainPresence(node) === "offline");
  const listedSeparately = nodes.filter((node) => !online.includes(node) && !offline.includes(node));
  const nameOf = ({ name }: NodeView) => name;
  return [
    heading("Node List:"),
    ...listedSeparately.flatMap((node) => nodeEntry(node, model, options, watchdogSpans(node, model, options))),
    ...nodeList(1, "Online", "good", online.map(nameOf)),
    ...nodeList(1, "OFFLINE", "bad", offline.map(nameOf)),
    ...offline.flatMap((node) => explainFencing(node, model)).map((text) => item(2, text)),
    ...(isLive(model) ? describeWaits(model).map((text) => item(1, styled(text, "warning"))) : []),
  ];
}

/** Returns the line of a node, which ends with `suffix`, and the notes below it. */
export function nodeEntry(node: NodeView, model: BaseStatusModel, options: DisplayOptions, suffix: Line): Line[] {
  const id = options.detail ? ` (${model.view.settings.nodesByName.get(node.name)?.id ?? "?"})` : "";
  const comment = standbyComment(node.name, model);
  return [
    item(1, `Node ${node.name}${id}: `, styled(node.statusText, nodeTone(node)), ...suffix),
    ...(comment ? [item(2, `Comment: ${comment}`)] : []),
    ...explainFencing(node, model).map((text) => item(2, text)),
  ];
}

/** Returns a line for each wait for absent nodes that ends by itself. */
function describeWaits({ state, view, now }: StatusModel): string[] {
  const { leases, startupWaitUntil = 0, nodes } = state.status;
  const seconds = (until: number) => Math.ceil((until - now) / 1000);
  const absent = (states: readonly string[]) =>
    view.nodes.flatMap(({ name }) => (states.includes(nodes[name]?.state ?? "unseen") ? name : [])).join(", ");
  const unseen = absent(["unseen"]);
  const unreachable = absent(["unseen", "lost"]);
  const waits: string[] = [];
  if (unseen && startupWaitUntil > now)
    waits.push(`Waiting ${seconds(startupWaitUntil)} s more for ${unseen} to join (dc-deadtime)`);
  if (unreachable && state.quorate && leases?.expired === false && leases.until > now)
    waits.push(`Waiting ${seconds(leases.until)} s more for the address leases of ${unreachable} to expire`);
  return waits;
}

/** Returns a line such as `Online: [ lb1 lb2 ]`, or nothing if there are no nodes. */
export function nodeList(depth: number, label: string, style: Style, nodes: readonly NodeName[]): Line[] {
  return nodes.length > 0 ? [item(depth, styled(label, style), ": ", bracketedNodeList(nodes))] : [];
}

/** Formats node names as `[ lb1 lb2 ]`. */
export function bracketedNodeList(names: readonly NodeName[]): string {
  return `[ ${names.map((name) => `${name} `).join("")}]`;
}

/** Shows an online node's watchdog state in the detailed display, if the cluster uses watchdog fencing. */
function watchdogSpans({ name, online }: NodeView, { state }: BaseStatusModel, options: DisplayOptions): Span[] {
  if (!options.detail || !online || !state || !usesWatchdogFencing(state.revision.configuration)) return [];
  const armed = state.status.nodes[name]?.watchdogMs !== undefined;
  return [{ text: ", " }, armed ? styled("watchdog: armed", "good") : styled("watchdog: not used", "warning")];
}

function isLive(model: BaseStatusModel): model is StatusModel {
  return model.state !== undefined;
}

/** Explains why the resources of an unclean node have not been recovered yet, or why a node was fenced. */
export function explainFencing(node: NodeView, model: BaseStatusModel): Span[] {
  const { name, unclean, awaited } = node;
  if (!isLive(model)) return [];
  if (unclean !== undefined && awaited) return [styled(restartGraceText(name, awaited, model), "warning")];
  if (unclean !== undefined) return [styled(`waiting for fencing: ${unclean}`, "bad"), fencingProgress(name, model)];
  const record = currentFencing(model.state.status, name);
  if (!record?.cause) return [];
  const cause = { text: `${name} was fenced at ${formatDate(record.time)} because ${record.cause}` };
  const advice = `${record.device} has only cut ${name} off from its storage: reboot ${name} to bring it back`;
  return record.leavesRunning ? [cause, styled(advice, "warning")] : [cause];
}

/** Clamps durations to zero, because they compare the DC's clock with the local one. */
function restartGraceText(node: NodeName, { since, until }: RestartGrace, { now, view, state }: StatusModel): string {
  const seconds = (ms: number) => `${(Math.max(0, ms) / 1000).toFixed(1)} s`;
  const consequence = view.settings.options["stonith-enabled"]
    ? "the node will be fenced"
    : "its resources will be recovered";
  const reason = state.status.nodes[node]?.restartTimeoutMs === undefined ? "" : " for an announced restart";
  return `daemon exited ${seconds(now - since)} ago${reason}; unless it restarts within ${seconds(until - since)} of the exit, ${consequence}`;
}

function fencingProgress(node: NodeName, { state, view, now }: StatusModel): Span {
  if (!state.quorate && view.settings.options["no-quorum-policy"] !== "ignore")
    return styled("fencing requires quorum: bring more nodes online", "warning");
  if (!view.settings.hasFenceDevice)
    return styled(`${describeLackOfDevices(view.input.configuration).text}; ${confirmHint(node)}`, "warning");
  const records = state.status.fencing.filter(({ target }) => target === node);
  const newest = records.sort((a, b) => a.time - b.time || compareNames(a.id, b.id)).at(-1);
  if (newest?.state === "pending") return styled(pendingText(newest, now), "warning");
  if (newest?.state !== "failed") return styled("fencing has not started yet", "warning");
  const reason = newest.reason ? ` (${newest.reason})` : "";
  return styled(
    `${describeFencing(newest)} failed at ${formatDate(newest.time)}${reason}; ${confirmHint(node)}`,
    "bad",
  );
}

function pendingText(record: FencingRecord, now: number): string {
  const secondsTo = (time: number) => Math.ceil(Math.max(0, time - now) / 1000);
  if (record.until !== undefined)
    return `waiting ${secondsTo(record.until)} s more for the watchdog to reset ${record.target}`;
  const wait =
    record.timesOutAt === undefined
      ? ""
      : `; waiting up to ${secondsTo(record.timesOutAt)} s more for ${record.device}`;
  return `${describeFencing(record)} pending since ${formatDate(record.time)}${wait}`;
}

function confirmHint(node: NodeName): string {
  return `if the node is powered off, confirm with: crm node clearstate ${shellQuote(node)}`;
}

/** Returns the "Node Attributes" section. */
export function attributeLines(model: BaseStatusModel, options: DisplayOptions): Line[] {
  const nodeItems = filterNodes(model, options).flatMap(({ name, online }) => {
    const attributes = online ? userAttributes(name, model) : {};
    const lines = sortedKeys(attributes).map((key) =>
      item(2, `${key.padEnd(32)}\t: ${(attributes[key] ?? "").padEnd(10)}`),
    );
    return nodeItem(name, lines);
  });
  return section("Node Attributes:", nodeItems);
}
