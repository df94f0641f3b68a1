/** Runs the system programs of the handover. It has nothing else to do meanwhile, so all calls block. */
import { spawnSync } from "node:child_process";

const TIMEOUT_MS = 10_000;
const PACKAGES: Readonly<Record<string, string>> = { nft: "nftables", ip: "iproute2", ss: "iproute2" };

export function spawnCommand([program = "", ...args]: readonly string[], input = "") {
  return spawnSync(program, args, { input, encoding: "utf8", timeout: TIMEOUT_MS, maxBuffer: Infinity });
}

/** Returns the standard output. Throws an error with a one-line message unless the program succeeds. */
export function run(command: readonly string[], input = ""): string {
  const [program = ""] = command;
  const { status, stdout, stderr, error } = spawnCommand(command, input);
  if (status === 0) return stdout;
  if (["ENOENT", "EACCES"].includes((error as NodeJS.ErrnoException | undefined)?.code ?? ""))
    throw new Error(`${program} is not installed: install the package ${PACKAGES[program] ?? program}`);
  throw new Error(`${program}: ${stderr?.split("\n")[0] || error?.message || `exit code ${status}`}`);
}

/** Returns undefined if the program fails. */
export function tryRun(command: readonly string[], input = ""): string | undefined {
  const { status, stdout } = spawnCommand(command, input);
  return status === 0 ? stdout : undefined;
}
