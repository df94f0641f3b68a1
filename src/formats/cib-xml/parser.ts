/** Parses and validates a CIB for `crm configure load` and `crm configure import`. */
import { type ConfigurationContext, type ConfigurationResult, judged } from "../common/configuration-result.js";
import { problemList, type Report, sortedProblems } from "../common/problem.js";
import { Places } from "../common/source-map.js";
import { readCib } from "./reader.js";

export function parseCibXml(text: string, file: string, context: ConfigurationContext): ConfigurationResult {
  const places = new Places();
  const { problems, report } = problemList(file);
  const leftOut = problemList(file);
  const reportBundle: Report = context.leaveOut ? (at, message) => leftOut.report(at, `left out: ${message}`) : report;
  const { configuration, problems: refused, problemKind, warnings } = readCib(text, file, { places, reportBundle });
  if (refused.length > 0)
    return { kind: "problems", problems: refused, ...(problemKind === "data" ? { data: true } : {}) };
  const result = judged(configuration, context, { file, places, problems, report });
  if (result.kind === "problems") return result;
  return { ...result, warnings: [...warnings, ...sortedProblems([...leftOut.problems, ...result.warnings])] };
}
