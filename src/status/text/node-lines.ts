/**
 * The "Node List" section. Nodes that are simply online or offline share a line. For an unclean node, the list also
 * gives the reason, the progress of fencing and the next step for the administrator.
 */

import { usesWatchdogFencing } from "../../core/cib/options/registry.js";
import type { FencingRecord, RestartGrace } from "../../core/cib/status.js";
import { compareNames, type NodeName } from "../../core/model/names.js";
import type { NodeView } from "../../core/scheduler/current.js";
import type { DisplayOptions } from "../display-options.js";
import { nodeTrust } from "../fencing-readiness.js";
import { shownNodes } from "../filter.js";
import { isGuarded } from "../membership.js";
import type { StatusModel, ViewPicture } from "../model.js";
import { formatDate } from "./date.js";
import { describeFencing } from "./fencing-lines.js";
import { counted, heading, item, type Line, naming, type Span, type Style, styled } from "./lines.js";

export function nodeLines(picture: ViewPicture, options: DisplayOptions): Line[] {
  const nodes = shownNodes(picture, options);
  const together = (words: string) =>
    options.detail || options.nodeFacts ? [] : nodes.filter((node) => node.statusText === words);
  const [online, offline] = [together("online"), together("OFFLINE")];
  const alone = nodes.filter((node) => !online.includes(node) && !offline.includes(node));
  return [
    heading("Node List:"),
    ...alone.flatMap((node) => [
      item(
        1,
        ...nodeName(node, picture, options),
        ": ",
        nodeWords(node),
        ...watchdogWords(node, picture, options),
        ...nodeFacts(node, picture, options),
      ),
      ...fencingWait(node, picture, 2),
    ]),
    ...nodeList("Online", "good", online),
    ...nodeList("OFFLINE", "bad", offline),
  ];
}

function nodeList(label: string, style: Style, nodes: readonly NodeView[]): Line[] {
  return nodes.length > 0 ? [item(1, styled(label, style), ": ", ...bracketed(nodes.map((node) => node.name)))] : [];
}

/** Formats node names as `[ lb1 lb2 ]`. */
export function bracketed(names: readonly NodeName[]): Span[] {
  return [{ text: "[ " }, ...names.flatMap((name) => [naming("node", name), { text: " " }]), { text: "]" }];
}

export function nodeName(node: NodeView, picture: ViewPicture, options: DisplayOptions): Span[] {
  const id = options.detail ? ` (${picture.view.settings.nodesByName.get(node.name)?.id ?? "?"})` : "";
  return [{ text: "Node " }, naming("node", node.name), { text: id }];
}

export function nodeWords(node: NodeView): Span {
  return styled(node.statusText, wordStyle(node.statusText));
}

/** Shows an online node's watchdog state in the detailed display, if the cluster uses watchdog fencing. */
function watchdogWords({ name, online }: NodeView, { state }: ViewPicture, options: DisplayOptions): Span[] {
  if (!options.detail || !online || !state || !usesWatchdogFencing(state.revision.configuration)) return [];
  const guarded = isGuarded(name, state);
  return [{ text: ", " }, guarded ? styled("watchdog: fed", "good") : styled("watchdog: not used", "warning")];
}

/** Extra details for the live screen: DC role, votes, links and fencing readiness. */
function nodeFacts({ name }: NodeView, picture: ViewPicture, options: DisplayOptions): Span[] {
  if (!options.nodeFacts || !isLive(picture)) return [];
  const { dc, layout, links } = picture.state;
  const own = links.filter(({ peer }) => peer === name);
  const up = own.filter((link) => link.up).length;
  const fencing = nodeTrust(name, picture);
  const facts = [
    ...(name === dc ? [styled("DC", "heading")] : []),
    { text: counted(layout.nodes[name]?.votes ?? 0, "vote") },
    ...(own.length > 0
      ? [styled(`${up} of ${counted(own.length, "link")} up`, up === own.length ? "good" : "bad")]
      : []),
    ...(fencing ? [styled(fencing.text, fencing.style)] : []),
  ];
  return facts.flatMap((fact) => [{ text: ", " }, fact]);
}

function isLive(picture: ViewPicture): picture is StatusModel {
  return picture.state !== undefined;
}

function wordStyle(words: string): Style {
  if (words === "online") return "good";
  return words.startsWith("UNCLEAN") || words.startsWith("OFFLINE") ? "bad" : "warning";
}

/** Explains why the resources of an unclean node have not been recovered yet. Returns nothing for other nodes. */
export function fencingWait(node: NodeView, picture: ViewPicture, depth: number): Line[] {
  if (node.unclean === undefined || !isLive(picture)) return [];
  if (node.awaited) return [item(depth, styled(awaitedText(node.awaited, picture), "warning"))];
  const why = styled(`waiting for fencing: ${node.unclean}`, "bad");
  return [item(depth, why), item(depth, fencingProgress(node.name, picture))];
}

/** Clamps durations to zero, because they compare the DC's clock with the local one. */
function awaitedText({ since, until }: RestartGrace, { now, view }: StatusModel): string {
  const seconds = (ms: number) => `${(Math.max(0, ms) / 1000).toFixed(1)} s`;
  const then = view.settings.options["stonith-enabled"] ? "it is fenced" : "what it ran is recovered";
  return `its daemon ended ${seconds(now - since)} ago; it has until +${seconds(until - since)} to come back before ${then}`;
}

function fencingProgress(node: NodeName, { state, view, now }: StatusModel): Span {
  if (!state.quorate && view.settings.options["no-quorum-policy"] !== "ignore")
    return styled("nothing is fenced without quorum: bring other nodes back first", "warning");
  if (!view.settings.hasFenceDevice) return styled(`there is no fence device; ${sayItIsOff(node)}`, "warning");
  const newest = [...state.status.fencing]
    .filter(({ target }) => target === node)
    .sort(byTime)
    .at(-1);
  if (newest?.state === "pending") return styled(pendingText(newest, now), "warning");
  if (newest?.state !== "failed") return styled("not tried yet", "warning");
  const reason = newest.reason ? ` (${newest.reason})` : "";
  return styled(`${describeFencing(newest)} failed at ${formatDate(newest.time)}${reason}; ${sayItIsOff(node)}`, "bad");
}

function pendingText(record: FencingRecord, now: number): string {
  if (record.until === undefined) return `${describeFencing(record)} since ${formatDate(record.time)}`;
  const seconds = Math.ceil(Math.max(0, record.until - now) / 1000);
  return `waiting for the watchdog timeout of ${record.target}, ${seconds} s more: then it has been reset for certain`;
}

function sayItIsOff(node: NodeName): string {
  return `if it is off, say so: crm node clearstate ${node}`;
}

function byTime(a: FencingRecord, b: FencingRecord): number {
  return a.time - b.time || compareNames(a.id, b.id);
}
