/**
 * Builds the environment of an OCF agent: the standard variables (OCF Resource Agent API 1.1, "Parameter passing"),
 * those that Debian's agents expect, and QUORATE_*. The daemon's own environment is not inherited.
 */
import { join } from "node:path";
import { AGENT_FEATURE_SET, agentEnvironment } from "../../agents/agent-environment.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";

export interface AgentDirectories {
  /** HA_RSCTMP: agents' temporary files, cleared on reboot. */
  readonly temporary: string;
  /** One watch file per resource (watch-file.ts). */
  readonly watch: string;
  /** One handover data file per resource (handover-files.ts). */
  readonly handoverData: string;
  /** HA_SBIN_DIR: see agent-sbin.ts. */
  readonly sbin: string;
  readonly socket: string;
  /** QUORATE_TOOLS: the socket that bin/agent-call connects to. */
  readonly tools?: string;
  /** QUORATE_KEEP: agents' files that survive a reboot, such as the last good configuration. */
  readonly persistent: string;
}

/** The names that validation accepts. A shell cannot read all of them, but agents in other languages can. */
const PARAMETER = /^[A-Za-z0-9_.:#-]+$/;
/** The only parameter that the standard passes without the OCF_RESKEY_ prefix. */
const CHECK_LEVEL = "OCF_CHECK_LEVEL";
/**
 * A shell ignores SIGTERM, and the agent of a mount waits half of its timeout before it kills. Debian 12's agent lacks this
 * parameter, so a set-up cannot store it.
 */
const HANG_UP = { term_signals: "TERM HUP" };

export type Environment =
  | { readonly ok: true; readonly variables: Readonly<Record<string, string>> }
  | { readonly ok: false; readonly reason: string };

/**
 * Returns the environment of an OCF agent, or why a parameter cannot be passed. `managedFiles` become
 * QUORATE_MANAGED_FILES, one path per line: the cluster reloads the resource when they change.
 */
export function ocfEnvironment(
  spec: OperationSpec,
  directories: AgentDirectories,
  managedFiles: readonly string[] = [],
): Environment {
  const invalid = Object.entries(spec.params).find(([name, value]) => !PARAMETER.test(name) || value.includes("\0"));
  if (invalid)
    return {
      ok: false,
      reason: `parameter ${JSON.stringify(invalid[0])} has a name or value that is invalid in an environment variable`,
    };
  const defaults = spec.params.CRM_meta_hangs_up ? HANG_UP : {};
  const params = Object.entries({ ...defaults, ...spec.params }).map(([name, value]) => {
    return [name === CHECK_LEVEL ? name : `OCF_RESKEY_${name}`, value] as const;
  });
  const files = managedFiles.length > 0 && { QUORATE_MANAGED_FILES: managedFiles.join("\n") };
  return { ok: true, variables: { ...Object.fromEntries(params), ...standardVariables(spec, directories), ...files } };
}

export function watchFile(resource: string, directories: Pick<AgentDirectories, "watch">): string {
  return join(directories.watch, resource);
}

function standardVariables(spec: OperationSpec, directories: AgentDirectories): Record<string, string> {
  return {
    ...agentEnvironment(spec.agent, spec.resource),
    OCF_RESOURCE_PROVIDER: spec.agent.provider ?? "heartbeat",
    OCF_RESKEY_crm_feature_set: AGENT_FEATURE_SET,
    OCF_EXIT_REASON_PREFIX: "ocf-exit-reason:",
    HA_RSCTMP: directories.temporary,
    HA_SBIN_DIR: directories.sbin,
    HA_debug: "0",
    QUORATE_WATCH: watchFile(spec.resource, directories),
    QUORATE_HANDOVER_DATA: join(directories.handoverData, spec.resource),
    QUORATE_SOCKET: directories.socket,
    QUORATE_KEEP: directories.persistent,
    ...(directories.tools === undefined ? {} : { QUORATE_TOOLS: directories.tools }),
  };
}
