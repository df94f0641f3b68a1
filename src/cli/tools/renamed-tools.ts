/** Pacemaker tools that are aliases of `crm` commands. */
import { ExitCode } from "../common/exit-codes.js";

export async function crmReport(argv: readonly string[]): Promise<number> {
  return typed("report", ...argv);
}

/** `cibsecret ACTION RSC NAME [VALUE]`. `sync` does nothing, because secrets are replicated with the configuration. */
export async function cibsecret(argv: readonly string[]): Promise<number> {
  const [action = "", resource = "", ...rest] = argv.filter((word) => word !== "-C");
  if (action === "sync") return ExitCode.ok;
  if (action.startsWith("-")) return typed(...argv);
  return typed("resource", "secret", resource, action === "get" ? "show" : action, ...rest);
}

async function typed(...words: readonly string[]): Promise<number> {
  return (await import("../crm/main.js")).crm(words);
}
