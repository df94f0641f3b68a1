/** The "Managed Files" section of the text status. It appears only during a rollout or if there is a problem. */
import { listPaths } from "../../core/cib/managed-files.js";
import type { DisplayOptions } from "../display-options.js";
import { describeRolloutStep, fileProblems } from "../files.js";
import { isNodeShown } from "../filter.js";
import type { StatusModel } from "../model.js";
import { heading, item, type Line, styled } from "./lines.js";

export function fileLines(model: StatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("failures")) return [];
  const problems = fileProblems(model.state, model.now)
    .filter(({ node }) => node === undefined || isNodeShown(node, model, options))
    .map(({ kind, text }) => item(1, styled(text, kind === "expired" ? "bad" : "warning")));
  const items = [...rolloutLines(model), ...problems];
  return items.length === 0 ? [] : [heading("Managed Files:"), ...items];
}

function rolloutLines({ state }: StatusModel): Line[] {
  const rollout = state.revision.files?.rollout;
  if (!rollout) return [];
  const paths = listPaths(rollout.files.map(({ path }) => path));
  return [item(1, `rollout of ${paths}: ${describeRolloutStep(state, rollout.id)}`)];
}
