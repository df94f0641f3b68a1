/** The "Readiness Problems" section of the text status. */
import type { DisplayOptions } from "../display-options.js";
import { isHistoryShown, isNodeShown } from "../filter.js";
import type { StatusModel } from "../model.js";
import { describeTakeoverProblem, takeoverProblems } from "../readiness.js";
import { formatDate } from "./date.js";
import { heading, item, type Line, styled } from "./lines.js";

export function readinessLines(model: StatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("failures")) return [];
  const problems = takeoverProblems(model.view).filter(
    ({ node, resource }) =>
      isNodeShown(node, model, options) && (!resource || isHistoryShown(resource, model, options)),
  );
  if (problems.length === 0) return [];
  const items = problems.map((problem) => {
    const text = styled(describeTakeoverProblem(problem), problem.state === "warning" ? "warning" : "bad");
    return item(1, text, `, since ${formatDate(problem.since * 1000)}`);
  });
  return [heading("Readiness Problems:"), ...items];
}
