/** The part of `crm why` that says how each standby compares with the holder. */

import type { Comparison } from "../../../core/cib/health/comparisons.js";
import type { ServiceAssessment } from "../../../core/health/forecast/assessment.js";
import { adviseOnDifference } from "../../../core/health/forecast/fault-texts.js";
import { listNames } from "../../../core/health/forecast/faults.js";
import { comparedServices, comparisonOf, describeLacks } from "../../../core/health/forecast/standbys.js";
import { at } from "../../../core/model/collections.js";
import { formatRoundedDuration } from "../../../core/model/duration.js";
import type { NodeName } from "../../../core/model/names.js";
import { describeArpDoubt, describeUntested } from "../../../status/health/standbys.js";
import type { StatusModel } from "../../../status/model.js";
import type { Detail } from "./why-detail.js";

const DRILL_NOTE = "  Some faults show only in a real move. `crm cluster drill` tries each standby.";

/**
 * Returns the section for these services, optionally for one node only. Empty if they have no standby to compare.
 * Services that share a proxy mostly have the same results, which are then stated once.
 */
export function standbyLines(
  model: StatusModel,
  services: readonly ServiceAssessment[],
  onlyOn: NodeName | undefined,
  detail: Detail["standbys"],
): string[] {
  const { view } = model;
  const compared = services.filter(({ id, nodes }) => nodes.length > 0 && comparedServices(view).has(id));
  const entries = view.nodes
    .filter(({ name, online }) => online && name === (onlyOn ?? name))
    .flatMap(({ name }) =>
      compared
        .filter(({ id, nodes }) => !nodes.includes(name) || comparisonOf(view, id, name)?.isInherited)
        .map(({ id }) => ({ id, lines: entryLines(model, name, comparisonOf(view, id, name), detail) })),
    )
    .filter(({ lines }) => lines.length > 0);
  const lines = [...Map.groupBy(entries, (entry) => entry.lines.join()).values()].flatMap((alike) => {
    const label = compared.length > 1 ? `For ${listNames(alike.map(({ id }) => id))}: ` : "";
    return at(alike, 0).lines.map((text, index) => (index === 0 ? `  * ${label}${text}` : `    ${text}`));
  });
  return lines.length > 0 ? ["Standbys:", ...lines, ...(detail === "all" ? [DRILL_NOTE] : [])] : [];
}

function entryLines(
  model: StatusModel,
  node: NodeName,
  comparison: Comparison | undefined,
  detail: Detail["standbys"],
): string[] {
  const problems = comparison ? problemLines(model, node, comparison) : [];
  if (detail === "problems" || comparison?.isInherited) return problems;
  if (detail === "untested")
    return [...problems, ...describeUntested(comparison?.untested ?? []).map((text) => `${node}: ${text}`)];
  if (!comparison) return [`${node} has not been compared yet, or may not run the service.`];
  return [...summarize(node, comparison, model.now), ...problems, ...describeUntested(comparison.untested)];
}

function summarize(node: NodeName, { holder, compared, servedAt }: Comparison, now: number): string[] {
  const comparison =
    compared.length > 0
      ? `was compared with ${holder}: ${compared.join(", ")}`
      : `could not be compared with ${holder}`;
  const history =
    servedAt === undefined
      ? "It has never served clients, as far as the cluster knows"
      : `It last served clients ${formatRoundedDuration(Math.max(0, now - servedAt))} ago`;
  return [`${node} ${comparison}.`, `${history}.`];
}

function problemLines(
  { view }: StatusModel,
  node: NodeName,
  { differences, arpDoubt, isInherited }: Comparison,
): string[] {
  const byCure = Map.groupBy(differences, (each) => adviseOnDifference(view.input.configuration, each, node));
  return [
    ...[...byCure].map(([cure, group]) => {
      const age = group.some(({ isConfirmed }) => isConfirmed) ? "" : " (just found)";
      return `${node} ${isInherited ? "has the address, but probably does" : "would"} not serve ${describeLacks(group)}${age}; ${cure}.`;
    }),
    ...(arpDoubt ? [`${describeArpDoubt(arpDoubt)}.`] : []),
  ];
}
