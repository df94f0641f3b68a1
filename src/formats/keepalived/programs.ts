/**
 * Turns services that keepalived only watches into resources that the cluster starts, monitors and restarts.
 *
 * Check scripts are inspected to find the service, and whether they restart it (script-analysis.ts).
 */
import type { OperationConfig, Primitive } from "../../core/cib/configuration.js";
import { parseDuration } from "../../core/model/duration.js";
import type { PathSource } from "./builder.js";
import type { FailoverUnit } from "./failover-units.js";
import { findTestedProgram, isPlainProcessTest, startsProgram } from "./script-analysis.js";
import type { Check } from "./settings.js";

/** Maps process names to ocf:quorate agents. */
const AGENTS_BY_PROCESS: ReadonlyMap<string, string> = new Map([
  ["haproxy", "haproxy"],
  ["nginx", "nginx"],
  ["httpd", "httpd"],
  ["apache2", "httpd"],
]);

/**
 * Returns the text of the script that `command` runs, or undefined if it is not a readable script. `configFile` is the
 * file that contains the command.
 */
export type ReadScript = (command: string, configFile: string) => string | undefined;

export interface Program {
  readonly name: string;
  readonly agent: string;
  /** The check script restarts the program, so the cluster tries one restart before it moves the address. */
  readonly restarts: boolean;
}

/** Returns the program that a check watches, if Quorate has an agent for it. */
export function detectProgram({ probe }: Check, readScript: ReadScript): Program | undefined {
  if (probe.kind === "interface") return undefined;
  if (probe.kind === "program") return toProgram(probe.target.replace(/^.*\//, ""), false);
  if (isPlainProcessTest(probe.target)) return toProgram(findTestedProgram(probe.target), false);
  const script = readScript(probe.target, probe.from.at.file) ?? "";
  const name = findTestedProgram(script);
  return toProgram(name, name !== undefined && startsProgram(script, name));
}

function toProgram(name: string | undefined, restarts: boolean): Program | undefined {
  const agent = name === undefined ? undefined : AGENTS_BY_PROCESS.get(name);
  return name === undefined || agent === undefined ? undefined : { name, agent, restarts };
}

/** True if a `notify_master` script starts the program, which means that it runs only with the address. */
export function isStartedByNotify({ definitions }: FailoverUnit, program: Program, readScript: ReadScript): boolean {
  const scripts = definitions.flatMap(({ instance }) =>
    instance.notify.filter(({ keyword }) => keyword === "notify_master"),
  );
  return scripts.some(({ values, at }) => startsProgram(readScript(values.join(" "), at.file) ?? "", program.name));
}

export function programPrimitive({ agent, restarts }: Program, { interval }: Check): Omit<Primitive, "id"> {
  return {
    kind: "primitive",
    agent: { class: "ocf", provider: "quorate", type: agent },
    params: {},
    meta: { "migration-threshold": restarts ? "2" : "1", requires: "quorum" },
    operations: [monitorOperation(interval)],
  };
}

/** The source statements of a check's agent, parameters and monitor. */
export function checkSources({ probe, intervalFrom }: Check): readonly PathSource[] {
  return [
    [["agent"], probe.from],
    [["params"], probe.from],
    [["op"], intervalFrom],
  ];
}

/** `seconds` may have a fraction. The default of 1 s is keepalived's. */
export function monitorOperation(seconds: string): OperationConfig {
  return { name: "monitor", interval: parseDuration(seconds) ?? 1000, options: {} };
}
