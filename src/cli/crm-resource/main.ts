/**
 * `crm_resource`: resources asked about and changed, as scripts and agents do it (crm_resource(8)). What it does is what `crm resource` does,
 * in the words of the field's tool: one option says what, others with what.
 */

import { notSupported, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import type { Session } from "../operations/session.js";
import { onlyCommand, runTool, type Tool } from "../operations/tool.js";
import { INSTEAD, ONLY_WITH, OPTIONS, TASK_NAMES, USAGE } from "./options.js";

/** The process's exit code. */
export function crmResource(argv: readonly string[]): Promise<number> {
  const line = ["crm_resource", ...argv].join(" ");
  const tool: Tool = {
    name: "crm_resource",
    usage: USAGE,
    options: OPTIONS,
    run: (given, session, words) => run(given, session, line, words),
  };
  return runTool(tool, argv);
}

async function run(given: Given, session: Session, line: string, words: readonly string[]): Promise<Answer | number> {
  for (const [name, advice] of Object.entries(INSTEAD)) if (given.has(name)) throw notSupported(`--${name}`, advice);
  const task = onlyCommand(given, TASK_NAMES) ?? "list";
  for (const [name, tasks] of Object.entries(ONLY_WITH))
    if (given.has(name) && !tasks.includes(task)) throw usageError(`--${name} means nothing to --${task}`);
  const { Asked, TASKS } = await import("./tasks.js");
  return TASKS[task](new Asked(given, session, line, words));
}
