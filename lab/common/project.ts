/** Paths of the project's programs, relative to the compiled lab in dist/lab. */
import { fileURLToPath } from "node:url";

export const PROJECT = fileURLToPath(new URL("../../..", import.meta.url)).replace(/\/$/, "");

export const PROGRAMS = [
  "quorate",
  "quorated",
  "quorate-witness",
  "quorate-web",
  "crm",
  "crm_mon",
  "crm_simulate",
  "stonith_admin",
] as const;
export type Program = (typeof PROGRAMS)[number];

/** Returns the argv that runs a Quorate program with the current Node.js. */
export function programArgv(program: Program, ...args: readonly string[]): string[] {
  return [process.execPath, `${PROJECT}/bin/${program}.js`, ...args];
}

export function agentToolArgv(name: string, ...args: readonly string[]): string[] {
  return [`${PROJECT}/bin/agent/${name}`, ...args];
}
