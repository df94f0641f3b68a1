/** Pacemaker tools that are aliases of `crm` commands. */

import { formatHelp, HELP_OPTION, type ProgramSpec } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { multiLine } from "../common/output.js";
import { processTerminal } from "../common/terminal.js";

const CIBSECRET: ProgramSpec = {
  name: "cibsecret",
  usage: "ACTION RSC NAME [VALUE]",
  description: [
    "Store resource parameters outside the configuration. An alias of `crm resource secret`.",
    "",
    "Actions:",
    "  set RSC NAME VALUE  Set a secret parameter. The value - reads the first line of standard input.",
    "  get RSC NAME        Print the value of a secret parameter.",
    "  check RSC NAME      Check that the parameter is a secret and that its value can be read.",
    "  stash RSC NAME      Turn an ordinary parameter into a secret.",
    "  unstash RSC NAME    Turn a secret back into an ordinary parameter.",
    "  delete RSC NAME     Delete a secret parameter.",
    "  sync                Does nothing: secrets are replicated automatically.",
  ].join("\n"),
  options: { Options: [["-C", "Accepted for compatibility and ignored."], HELP_OPTION] },
};

export async function crmReport(argv: readonly string[]): Promise<number> {
  return runCrm("report", ...argv);
}

/**
 * Runs `cibsecret ACTION RSC NAME [VALUE]`. `sync` does nothing, because secrets are replicated with the configuration.
 */
export async function cibsecret(argv: readonly string[]): Promise<number> {
  const [action = "", resource = "", ...rest] = argv.filter((argument) => argument !== "-C");
  if (action === "sync") return ExitCode.ok;
  if (["--help", "--help-all", "-?", "-h"].includes(action)) {
    processTerminal().print(multiLine(formatHelp(CIBSECRET)));
    return ExitCode.ok;
  }
  if (action.startsWith("-")) return runCrm(...argv);
  return runCrm("resource", "secret", resource, action === "get" ? "show" : action, ...rest);
}

async function runCrm(...args: readonly string[]): Promise<number> {
  return (await import("../crm/main.js")).crm(args);
}
