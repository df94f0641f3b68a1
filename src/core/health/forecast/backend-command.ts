/** Builds the `crm backend` commands that the status advises and the live screen runs. */
import { shellLine } from "../../model/shell.js";

/**
 * Returns the arguments of `crm`. The name of a backend may begin with a hyphen, and a worker that is not root chooses it.
 * Such a name follows `--`, so that it cannot become an option.
 */
export function backendArguments(verb: string, operands: readonly string[], resource?: string): string[] {
  const options = resource === undefined ? [] : ["--resource", resource];
  const looksLikeOption = operands.some((operand) => operand.startsWith("-"));
  return ["backend", verb, ...(looksLikeOption ? [...options, "--", ...operands] : [...operands, ...options])];
}

/** Returns the command line for a shell. */
export function backendCommand(verb: string, operands: readonly string[], resource?: string): string {
  return shellLine(["crm", ...backendArguments(verb, operands, resource)]);
}
