/**
 * Says what a call means to an agent of fence-agents 4.12: which action, which machine and which limits.
 *
 * This is a model of the agents, so it shares no rule with src/core/resources/fencing. The agents' library reads the input from top
 * to bottom, and a later line replaces an earlier one that has the same name or an alias of it.
 */
import type { Values } from "../../../../../src/core/cib/configuration.js";
import type { FenceAgentProfile } from "../../../../../src/core/cib/health/fence-agents.js";

export interface AgentCall {
  readonly agent: string;
  /** The lines of standard input, in order. */
  readonly input: readonly (readonly [name: string, value: string])[];
  readonly environment: Values;
}

export interface Meaning {
  readonly action: string;
  /** `unnamed` if the agent has no parameter for the machine, and `missing` if the call lacks it. */
  readonly machine: string;
  /** `none`, or the limits for login, power and shell in seconds, such as `9/60/default`. */
  readonly limits: string;
}

/** The parameters that name the machine, in order of precedence, where the metadata does not show them. */
const MACHINE_PARAMETERS: Readonly<Record<string, readonly string[]>> = {
  fence_crosslink: ["crosscableip"],
  fence_kdump: ["nodename"],
  fence_mpath: ["key", "plug"],
  fence_openstack: ["uuid", "plug"],
  fence_powerman: ["plug"],
  fence_scsi: ["key", "nodename", "plug"],
  fence_vmware: ["plug"],
};

export function meaningOf({ agent, input, environment }: AgentCall, profile: FenceAgentProfile): Meaning {
  const options: Values = Object.fromEntries(input.map(([name, value]) => [profile.replacements[name] ?? name, value]));
  const names = MACHINE_PARAMETERS[agent] ?? machineParameters(options, profile);
  const machine = names.map((name) => options[name]).find((value) => value !== undefined);
  return {
    action: options.action ?? "missing",
    machine: names.length === 0 ? "unnamed" : (machine ?? "missing"),
    limits: limitsOf(options, environment, profile),
  };
}

function machineParameters(options: Values, { parameters }: FenceAgentProfile): readonly string[] {
  // The library tests only whether port_as_ip is present, so 0 also turns it on.
  if (parameters.includes("port_as_ip")) return options.port_as_ip === undefined ? ["ip"] : ["plug", "ip"];
  return parameters.includes("plug") ? ["plug"] : [];
}

function limitsOf(options: Values, environment: Values, { parameters }: FenceAgentProfile): string {
  const isUnderPacemaker = environment.PCMK_service === "pacemaker-fenced";
  const isDisabled = /^(1|yes|on|true)$/i.test(options.disable_timeout ?? String(isUnderPacemaker));
  if (isDisabled || !parameters.includes("disable_timeout")) return "none";
  return ["login", "power", "shell"].map((limit) => options[`${limit}_timeout`] ?? "default").join("/");
}
