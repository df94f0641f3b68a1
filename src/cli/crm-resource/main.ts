/** `crm_resource`: queries and changes resources with Pacemaker's options. See crm_resource(8). */

import { usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import type { CommandOutput } from "../common/output.js";
import type { Session } from "../operations/session.js";
import { type Caller, runTool } from "../operations/tool.js";
import type { CommandName } from "./commands.js";
import { ResourceInvocation } from "./invocation.js";
import { COMMANDS_BY_OPTION, CRM_RESOURCE } from "./options.js";

/** Returns the exit code. */
export function crmResource(argv: readonly string[], caller?: Caller): Promise<number> {
  const line = ["crm_resource", ...argv].join(" ");
  return runTool({ ...CRM_RESOURCE, run: (options, session) => run(options, session, line) }, argv, caller);
}

async function run(options: ParsedOptions, session: Session, line: string): Promise<CommandOutput | number> {
  const { COMMANDS } = await import("./commands.js");
  const command = selectCommand(options, Object.keys(COMMANDS) as CommandName[]) ?? "list";
  for (const [name, commands] of Object.entries(COMMANDS_BY_OPTION))
    if (options.has(name) && !commands.includes(command))
      throw usageError(`--${name} cannot be used with --${command}`);
  return COMMANDS[command](new ResourceInvocation(options, session, line));
}
