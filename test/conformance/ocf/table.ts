/** Formats the results of the agent survey as an aligned table with totals. */
import { type AgentFinding, formatMetadata, formatResult, type Verdict } from "./survey.js";

export function formatSurvey(findings: readonly AgentFinding[]): readonly string[] {
  const rows = findings.map(({ agent, metadata, result, verdict }) => [
    agent.replace(/^ocf:/, ""),
    formatMetadata(metadata),
    verdict === "failed" ? "FAILED" : verdict,
    formatResult(result),
  ]);
  const count = (kind: Verdict) => findings.filter(({ verdict }) => verdict === kind).length;
  const parsed = findings.filter(({ metadata }) => metadata.kind === "metadata").length;
  const all = findings.length;
  const valid = count("valid");
  const rejected = count("rejected");
  return [
    ...alignedLines([["agent", "meta-data", "verdict", "validate-all"], ...rows]),
    "",
    `meta-data parsed: ${parsed} of ${all}`,
    `passed: ${valid + rejected} of ${all} (${valid} valid; ${rejected} rejected with a standard exit code)`,
  ];
}

export function alignedLines(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => (row[column] ?? "").length)));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join("  ")
      .trimEnd(),
  );
}
