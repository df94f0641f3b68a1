/**
 * The "Node List" section. Nodes that are simply online or offline share a line. For an unclean node, the list also
 * gives the reason, the progress of fencing and the next step for the administrator.
 */

import { usesWatchdogFencing } from "../../core/cib/options/registry.js";
import type { FencingRecord, RestartGrace } from "../../core/cib/status.js";
import { describeLackOfDevices } from "../../core/fencing/plan.js";
import { currentFencing } from "../../core/fencing/summary.js";
import { compareNames, type NodeName, sortedKeys } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import type { NodeView } from "../../core/scheduler/current.js";
import { userAttributes } from "../cluster/attributes.js";
import { hasArmedWatchdog } from "../cluster/membership.js";
import { nodeTone, plainPresence } from "../cluster/node-condition.js";
import { standbyComment } from "../cluster/standby-comments.js";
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
  return [
    heading("Node List:"),
    ...listedSeparately.flatMap((node) => [
      item(1, nodeLabel(node, model, options), ": ", nodeStateSpan(node), ...watchdogSpans(node, model, options)),
      ...standbyCommentLines(node, model, 2),
      ...uncleanNodeLines(node, model, 2),
    ]),
    ...nodeList("Online", "good", online),
    ...nodeList("OFFLINE", "bad", offline),
    ...offline.flatMap((node) => fencedNodeLines(node, model, 2)),
    ...(isLive(model) ? describeWaits(model).map((text) => item(1, styled(text, "warning"))) : []),
  ];
}

export function standbyCommentLines({ name }: NodeView, model: BaseStatusModel, depth: number): Line[] {
  const comment = standbyComment(name, model);
  return comment ? [item(depth, `Comment: ${comment}`)] : [];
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

function fencedNodeLines({ name }: NodeView, { state }: BaseStatusModel, depth: number): Line[] {
  const record = state && currentFencing(state.status, name);
  if (!record?.cause) return [];
  const advice = `${record.device} has only cut ${name} off from its storage: reboot ${name} to bring it back`;
  return [
    item(depth, `${name} was fenced at ${formatDate(record.time)} because ${record.cause}`),
    ...(record.leavesRunning ? [item(depth, styled(advice, "warning"))] : []),
  ];
}

function nodeList(label: string, style: Style, nodes: readonly NodeView[]): Line[] {
  return nodes.length > 0
    ? [item(1, styled(label, style), ": ", bracketedNodeList(nodes.map((node) => node.name)))]
    : [];
}

/** Formats node names as `[ lb1 lb2 ]`. */
export function bracketedNodeList(names: readonly NodeName[]): string {
  return `[ ${names.map((name) => `${name} `).join("")}]`;
}

export function nodeLabel(node: NodeView, model: BaseStatusModel, options: DisplayOptions): string {
  const id = options.detail ? ` (${model.view.settings.nodesByName.get(node.name)?.id ?? "?"})` : "";
  return `Node ${node.name}${id}`;
}

export function nodeStateSpan(node: NodeView): Span {
  return styled(node.statusText, nodeTone(node));
}

/** Shows an online node's watchdog state in the detailed display, if the cluster uses watchdog fencing. */
function watchdogSpans({ name, online }: NodeView, { state }: BaseStatusModel, options: DisplayOptions): Span[] {
  if (!options.detail || !online || !state || !usesWatchdogFencing(state.revision.configuration)) return [];
  const armed = hasArmedWatchdog(name, state);
  return [{ text: ", " }, armed ? styled("watchdog: armed", "good") : styled("watchdog: not used", "warning")];
}

function isLive(model: BaseStatusModel): model is StatusModel {
  return model.state !== undefined;
}

/** Explains why the resources of an unclean node have not been recovered yet, or why a node was fenced. */
export function uncleanNodeLines(node: NodeView, model: BaseStatusModel, depth: number): Line[] {
  if (node.unclean === undefined || !isLive(model)) return fencedNodeLines(node, model, depth);
  if (node.awaited) return [item(depth, styled(restartGraceText(node.name, node.awaited, model), "warning"))];
  const reason = styled(`waiting for fencing: ${node.unclean}`, "bad");
  return [item(depth, reason), item(depth, fencingProgress(node.name, model))];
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
  const newest = [...state.status.fencing]
    .filter(({ target }) => target === node)
    .sort(byTime)
    .at(-1);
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

function byTime(a: FencingRecord, b: FencingRecord): number {
  return a.time - b.time || compareNames(a.id, b.id);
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
