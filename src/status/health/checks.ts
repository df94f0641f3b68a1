/** The result of each health check on each online node. */

import { findCheck, listChecks } from "../../core/cib/health/checks.js";
import { getOwn } from "../../core/model/records.js";
import { shellQuote } from "../../core/model/shell.js";
import type { StatusModel } from "../model.js";
import type { CheckRow, Label } from "../overview/schema.js";

/**
 * Returns a row for each check on each online node, in configuration order, then by node. A node that does not run the
 * check has no row, and neither has a timer.
 */
export function checkRows({ view }: StatusModel): CheckRow[] {
  const checks = listChecks(view.input.configuration).filter(({ isTimer }) => !isTimer);
  return checks.flatMap(({ id, description, passesOn, isPaused, isReversed }) => {
    const results = view.nodes.flatMap(({ name: node, online }) => {
      const result = online ? getOwn(view.settings.nodesByName.get(node)?.conditions.checks, id) : undefined;
      return result ? { node, ...result } : [];
    });
    const passing = results.filter(({ state }) => state === "passing").length;
    return results.map(({ node, state, since, reason, output }) => {
      const { text, tone } = isReversed
        ? ({ text: `${state} (reversed)`, tone: "quiet" } as const)
        : labelOf(state, passesOn === "one" ? passing : undefined);
      const status = { text: isPaused ? `${text} (paused)` : text, tone };
      return { id, description, node, state, status, since, reason, ...(output && { output }) };
    });
  });
}

/**
 * Returns the text and tone for the state of a check. `passing` is the number of nodes that pass a check which should
 * pass on one node only.
 */
function labelOf(state: CheckRow["state"], passing: number | undefined): Label {
  if (state === "failing")
    return passing ? { text: "failing, as expected", tone: "quiet" } : { text: "FAILING", tone: "bad" };
  return passing && passing > 1
    ? { text: `passing on ${passing} nodes`, tone: "warning" }
    : { text: state, tone: "good" };
}

/** Returns the reason for a check's result with its output, such as `exit code 127: sh: crul: not found`. */
export function describeResult({ reason, output }: Pick<CheckRow, "reason" | "output">): string {
  return output ? `${reason}: ${output}` : reason;
}

/**
 * Returns advice if a strict check passes on one node and fails on the others. keepalived's file does not say whether a
 * script tests for a primary, and the results cannot tell a replica from a broken server, so the administrator decides.
 */
export function suggestPrimaryCheck(model: StatusModel, id: string): string | undefined {
  const check = findCheck(model.view.input.configuration, id);
  if (!check?.strict || check.passesOn === "one" || check.isReversed) return undefined;
  const rows = checkRows(model).filter((row) => row.id === id);
  const [passing, another] = rows.filter(({ state }) => state === "passing");
  if (!passing || another || !rows.some(({ state }) => state === "failing")) return undefined;
  return (
    `${id} passes only on ${passing.node}. If that is by design, as for a database's primary, make it a primary check ` +
    `(--primary-check in \`crm setup address\`): crm resource param ${shellQuote(id)} set passes_on one`
  );
}
