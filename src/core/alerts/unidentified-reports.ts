/** Up to version 0.8.0, a message identified its problems by their words. This gives them today's ids, so that an upgrade sends nothing. */
import type { ReportedProblem } from "../journal/verdict-message.js";
import { type ObservedProblem, toReport } from "./verdict-news.js";

/** Replaces each report without an effect by the observed problems that it has stated. If there is none, it stays. */
export function identifyReports(
  reports: readonly ReportedProblem[],
  observed: readonly ObservedProblem[],
): ReportedProblem[] {
  return reports.flatMap((report) => {
    if (report.effect) return report;
    const words = withoutNumbers(report.title);
    const stated = observed.filter(
      ({ service, level, title, line }) =>
        (service !== undefined && service === report.service && level === report.level) ||
        words === withoutNumbers(line) ||
        words.includes(withoutNumbers(title)),
    );
    return stated.length > 0 ? stated.map((problem) => toReport(problem, report.level, false)) : report;
  });
}

function withoutNumbers(text: string): string {
  return text.replace(/(?<=[\s(])\d[\d.]*/g, "#");
}
