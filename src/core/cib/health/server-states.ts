/**
 * The `server_states` parameter of the haproxy agent, which `crm backend` maintains.
 *
 * It is a list of `BACKEND/SERVER=SETTING`, where SETTING is `drain`, `maint` or a weight. A server can have both a
 * state and a weight. The parameter is reloadable, so the scheduler applies a change with `reload-agent`, and passes the
 * current value to every start.
 */
import { invariant } from "../../model/invariant.js";
import { traitsOf } from "../agent-traits.js";
import { allResources, type Configuration, type Primitive, type Values } from "../configuration.js";
import { applyEdit } from "../editing/edits.js";
import { primitiveValues } from "../options/attribute-sets.js";

export const SERVER_STATES = "server_states";

export const MAX_WEIGHT = 256;

/** The settings of a server that override haproxy.cfg. */
export interface ServerOverride {
  readonly state?: "drain" | "maint";
  readonly weight?: number;
}

/** Keyed by `BACKEND/SERVER`. */
export type ServerOverrides = ReadonlyMap<string, ServerOverride>;

/** Returns whether the text is `BACKEND/SERVER`, in the characters that HAProxy allows in names. */
export function isServerName(text: string): boolean {
  return /^[\w.:-]+\/[\w.:-]+$/.test(text);
}

/** Returns the weight, or undefined unless the text is a whole number from 0 to MAX_WEIGHT. */
export function parseWeight(text: string): number | undefined {
  return /^(0|[1-9]\d*)$/.test(text) && Number(text) <= MAX_WEIGHT ? Number(text) : undefined;
}

/**
 * Returns the overrides in a list of `BACKEND/SERVER=SETTING` entries, by server. Skips malformed entries, as the agent
 * does, which also reports them.
 */
export function parseServerStates(text = ""): ServerOverrides {
  const overrides = new Map<string, ServerOverride>();
  for (const entry of text.split(/\s+/)) {
    const [, name = "", setting = ""] = /^(.*)=(.*)$/.exec(entry) ?? [];
    const weight = parseWeight(setting);
    if (!isServerName(name)) continue;
    if (setting === "drain" || setting === "maint") overrides.set(name, { ...overrides.get(name), state: setting });
    else if (weight !== undefined) overrides.set(name, { ...overrides.get(name), weight });
  }
  return overrides;
}

export function formatServerStates(overrides: ServerOverrides): string {
  return [...overrides]
    .flatMap(([name, { state, weight }]) =>
      [state, weight].flatMap((set) => (set === undefined ? [] : `${name}=${set}`)),
    )
    .sort()
    .join(" ");
}

export function isHaproxy({ agent }: Pick<Primitive, "agent">): boolean {
  return traitsOf(agent).servers === "controlled";
}

/** Returns the resources whose agents describe each server. The servers of LVS can only be changed in its file. */
export function reportingProxies(configuration: Configuration): readonly Primitive[] {
  return allResources(configuration)
    .filter((resource) => resource.kind === "primitive")
    .filter(({ agent }) => traitsOf(agent).servers !== undefined);
}

/** Returns the resources whose servers the cluster can control. */
export function haproxyResources(configuration: Configuration): readonly Primitive[] {
  return reportingProxies(configuration).filter(isHaproxy);
}

/** Returns the value of the parameter `SERVER_STATES`, or undefined if it is not set. */
export function serverStatesOf(resource: Primitive, configuration: Configuration): string | undefined {
  return primitiveValues(resource, configuration).params[SERVER_STATES];
}

/** Sets the parameter of an existing resource. An empty value removes it. */
export function withServerStates(configuration: Configuration, resource: string, value: string): Configuration {
  const set: Values = value ? { [SERVER_STATES]: value } : {};
  const change = { set, remove: value ? [] : [SERVER_STATES] };
  const edited = applyEdit(configuration, { kind: "resource-params", resource, ...change }, []);
  invariant(edited.kind !== "refused", `cannot set ${SERVER_STATES} of ${resource}`);
  return edited.configuration;
}
