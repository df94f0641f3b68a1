/** Parses and validates a CIB for `crm configure load` and `crm configure import`. */
import {
  type ConfigurationContext,
  type ConfigurationResult,
  isEmptyConfiguration,
  validateParsed,
} from "../common/configuration-result.js";
import { createProblemList, type ReportProblem, sortedProblems } from "../common/problem.js";
import { SourceMap } from "../common/source-map.js";
import { readCib } from "./reader.js";
import { predatesPacemaker2 } from "./upgrade.js";

export function parseCibXml(text: string, file: string, context: ConfigurationContext): ConfigurationResult {
  const sourceMap = new SourceMap();
  const { problems, report } = createProblemList(file);
  const skippedBundles = createProblemList(file, Number.POSITIVE_INFINITY);
  const reportBundle: ReportProblem = context.dropInvalid
    ? (position, message) => skippedBundles.report(position, `skipped: ${message}`)
    : report;
  // `show xml` prints an invalid value that is already stored, and that text must load again.
  const isStored = (value: string) =>
    context.base?.xmlNotes?.some(({ attributes }) => attributes?.some(({ written }) => written === value));
  const refusesInRule = (value: string) => !context.dropInvalid && !isStored(value);
  const document = readCib(text, file, {
    sourceMap,
    reportBundle,
    keepLegacyProperties: true,
    refusesInRule,
  });
  const { configuration, problems: errors, problemKind, warnings } = document;
  if (errors.length > 0)
    return { kind: "problems", problems: errors, ...(problemKind === "data" ? { wrongFormat: true } : {}) };
  const ignoreObsoleteNames =
    /^pacemaker-\d/.test(document.attributes["validate-with"] ?? "") && !predatesPacemaker2(document.attributes);
  const result = validateParsed(configuration, context, { file, sourceMap, problems, report, ignoreObsoleteNames });
  if (result.kind === "problems") return result;
  if (skippedBundles.problems.length > 0 && isEmptyConfiguration(result.configuration))
    return { kind: "problems", problems: skippedBundles.problems };
  return { ...result, warnings: [...warnings, ...sortedProblems([...skippedBundles.problems, ...result.warnings])] };
}
