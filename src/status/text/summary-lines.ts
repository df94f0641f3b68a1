/** The "Cluster Summary" section: DC, quorum, timestamps, counts and cluster-wide warnings. */

import { describeSchedulerError } from "../../core/cib/status.js";
import { describeMissingVotes } from "../../core/client/missing-votes.js";
import { assessClusterFencing } from "../cluster/fencing-readiness.js";
import { dcVersion } from "../cluster/membership.js";
import { ADD_WITNESS, usesAvailabilityMode } from "../cluster/two-node.js";
import type { DisplayOptions, Section } from "../display-options.js";
import type { BaseStatusModel, StatusModel } from "../model.js";
import { summaryProblems } from "../problems/cluster-problems.js";
import { ProblemWriter } from "../problems/group.js";
import { resourceCounts } from "../resources/resources.js";
import { formatDate } from "./date.js";
import { heading, item, type Line, line, pluralize, type Span, styled } from "./lines.js";
import { describeStall } from "./stall-lines.js";
import { witnessLines } from "./witness-lines.js";

/** This is no warning, because the administrator has chosen the mode. */
const AVAILABILITY_NOTE = `Availability mode: both nodes may hold an address during a network split; to rule that out, ${ADD_WITNESS}`;

export function summaryLines(model: StatusModel, options: DisplayOptions): Line[] {
  const ifShown = (section: Section, lines: () => readonly Line[]) => (options.sections.has(section) ? lines() : []);
  const items = [
    ...ifShown("stack", () => [item(1, "Stack: quorate")]),
    ...ifShown("dc", () => dcLines(model, options)),
    ...ifShown("times", () => timeLines(model)),
    ...ifShown("counts", () => countLines(model)),
    ...ifShown("options", () => optionLines(model)),
    ...ifShown("dc", () => warningLines(model, options)),
    ...ifShown("dc", () => witnessLines(model, options.detail)),
  ];
  return items.length > 0 ? [heading("Cluster Summary:"), ...items] : [];
}

/** Renders the maintenance mode banner that follows the summary. */
export function maintenanceLines({ view }: BaseStatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("maint-mode") || !view.settings.options["maintenance-mode"]) return [];
  return [
    line("              ", styled("*** Resource management is DISABLED ***", "warning")),
    line("  The cluster will not attempt to start, stop or recover services"),
  ];
}

function dcLines({ state }: StatusModel, options: DisplayOptions): Line[] {
  if (state.dc === undefined) return [item(1, "Current DC: ", styled("NONE", "bad"))];
  const id = options.detail ? ` (${state.membership.nodes[state.dc]?.id ?? "?"})` : "";
  const quorum: Span = state.quorate ? styled("with quorum", "good") : styled("WITHOUT quorum", "bad");
  return [item(1, `Current DC: ${state.dc}${id} (version ${dcVersion(state)}) - partition `, quorum)];
}

function timeLines({ state, now }: StatusModel): Line[] {
  const { time, author, comment } = state.revision;
  const updated = item(1, `Last updated: ${formatDate(now)}`);
  if (time === 0) return [updated];
  const via = comment ? ` via ${comment}` : "";
  return [updated, item(1, `Last change:  ${formatDate(time)} by ${author}${via}`)];
}

function countLines(model: StatusModel): Line[] {
  const { total, disabled, blocked } = resourceCounts(model);
  const notes = [
    ...(disabled > 0 ? [`${disabled} DISABLED`] : []),
    ...(blocked > 0 ? [`${blocked} BLOCKED from further action due to failure`] : []),
  ];
  const note = notes.length > 0 ? [styled(` (${notes.join(", ")})`, "warning")] : [];
  return [
    item(1, pluralize(Object.keys(model.state.membership.nodes).length, "node"), " configured"),
    item(1, pluralize(total, "resource instance"), " configured", ...note),
  ];
}

function optionLines({ view }: StatusModel): Line[] {
  const { options } = view.settings;
  return [
    item(1, `STONITH of failed nodes ${options["stonith-enabled"] ? "enabled" : "disabled"}`),
    item(1, `Cluster is ${options["symmetric-cluster"] ? "symmetric" : "asymmetric"}`),
    item(1, `No quorum policy: ${options["no-quorum-policy"]}`),
  ];
}

/** Renders cluster-wide warnings and the fencing readiness. */
function warningLines(model: StatusModel, { followsVerdict }: DisplayOptions): Line[] {
  const { state } = model;
  const missingVotes = state.quorate || followsVerdict ? [] : describeMissingVotes(state);
  const { schedulerError } = state.status;
  const fencing = assessClusterFencing(model);
  return [
    ...(state.quorate ? [] : [item(1, "Quorum: ", styled(`no, ${state.quorumNote}`, "bad"))]),
    ...missingVotes.map((sentence) => item(2, sentence)),
    ...(schedulerError === undefined ? [] : [item(1, styled(describeSchedulerError(schedulerError), "bad"))]),
    ...(fencing === undefined ? [] : [item(1, "Fencing: ", styled(fencing.text, fencing.style))]),
    ...(usesAvailabilityMode(model) ? [item(1, AVAILABILITY_NOTE)] : []),
    ...state.stalls.map((stall) => item(1, styled(describeStall(stall, ` at ${formatDate(stall.time)}`), "warning"))),
    ...(followsVerdict ? [] : problemLines(model)),
  ];
}

/** Returns the warnings that the verdict has in the same words. */
function problemLines(model: StatusModel): Line[] {
  const lines = new ProblemWriter(model, summaryProblems(model)).lines();
  return lines.map(({ text, problems }) =>
    item(1, styled(text, problems.every(({ effect }) => effect === "risk") ? "warning" : "bad")),
  );
}
