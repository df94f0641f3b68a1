/** Pacemaker tools that are aliases of `crm` commands. */
import { ExitCode } from "../common/exit-codes.js";

export async function crmReport(argv: readonly string[]): Promise<number> {
  return runCrm("report", ...argv);
}

/** `cibsecret ACTION RSC NAME [VALUE]`. `sync` does nothing, because secrets are replicated with the configuration. */
export async function cibsecret(argv: readonly string[]): Promise<number> {
  const [action = "", resource = "", ...rest] = argv.filter((argument) => argument !== "-C");
  if (action === "sync") return ExitCode.ok;
  if (action.startsWith("-")) return runCrm(...argv);
  return runCrm("resource", "secret", resource, action === "get" ? "show" : action, ...rest);
}

async function runCrm(...args: readonly string[]): Promise<number> {
  return (await import("../crm/main.js")).crm(args);
}
