/**
 * The traits of particular resource agents, with one row for each. Code that treats a kind of agent
 * specially asks this table, so that all of it agrees on which agents are of that kind.
 *
 * Never: an agent of another provider gets a lease or a weaker `requires` because it has the name of one of ours.
 */
import { memoize } from "../model/records.js";
import { type AgentName, formatAgent } from "./configuration.js";

interface AgentTraits {
  /**
   * - `address`: manages nothing but IP addresses.
   * - `proxy`: a proxy or web server. It provides no file, device or interface to other resources.
   * - `route`: manages nothing but a route.
   * - `observer`: only reports on its own node.
   * - `notifier`: only tells a script about other resources.
   * - `application`: may do anything.
   */
  readonly role: "address" | "proxy" | "route" | "observer" | "notifier" | "application";
  /** The parameter that holds the addresses. */
  readonly addressParameter?: string;
  /**
   * The default of `requires`; without one, the resource needs fencing. `lease` also means that the kernel stops the
   * resource when its lease ends.
   */
  readonly requires?: "lease" | "quorum";
  /** The resource gets a recurring monitor if it has none. */
  readonly hasDefaultMonitor?: true;
  /** The agent keeps serving clients through a migration, so `allow-migrate` is true by default. */
  readonly supportsHandover?: true;
  /**
   * Routers, and not ARP, decide which node gets the packets for the address. Such an address stays on the source of a
   * migration until the stop. Unless a provider moves it, an anonymous clone holds it on many nodes.
   */
  readonly isRouted?: true;
  /** The node that has the address asks a provider to deliver it there (docs/internals/providers.md). */
  readonly usesProvider?: true;
  /**
   * Its part in a drain (docs/internals/handover.md). `holds`: the old holder of the address keeps its connections for
   * `drain_timeout`. `waits`: the stop waits for those connections.
   */
  readonly drain?: "holds" | "waits";
  /** The directive with which the proxy limits its own graceful stop (core/addresses/handover/stop-limit.ts). */
  readonly stopLimitDirective?: string;
  /** That limit also ends the workers that a reload has replaced. */
  readonly limitsOldWorkers?: true;
  /**
   * A reload adds and removes single addresses. The metadata does not call `ip` reloadable, because the agent must be told
   * the previous value, which Pacemaker would not do.
   */
  readonly reloadsAddresses?: true;
  /** No other host on the link may answer for the addresses, unless `conflict_wait` is 0. */
  readonly detectsConflicts?: true;
  /** The agent watches one process that lives exactly as long as the resource, so its exit needs no monitor to confirm it. */
  readonly watchesMainProcess?: true;
  /** The parameters that only a start applies. A clone takes new values on one node at a time. */
  readonly startParameters?: readonly string[];
  /** The agent adopts a running systemd unit, and leaves it running when the resource is deleted. */
  readonly adoptsUnit?: true;
  /** The `ready` action warns about certificates. They also expire while the resource runs. */
  readonly checksCertificates?: true;
  /** The agent reports each backend server. `controlled`: `crm backend` can change them too. */
  readonly servers?: "reported" | "controlled";
  /** The agent can list the files that its server reads. */
  readonly listsInputs?: true;
  /** A unit or init script cannot validate its configuration. Our agent of this type can, at the default path. */
  readonly validatedBy?: string;
}

const APPLICATION: AgentTraits = { role: "application" };
const OBSERVER: AgentTraits = { role: "observer" };
const PROXY: AgentTraits = { role: "proxy" };
const ADDRESS: AgentTraits = { role: "address", addressParameter: "ip" };
const OWN_PROXY: AgentTraits = {
  ...PROXY,
  requires: "quorum",
  hasDefaultMonitor: true,
  listsInputs: true,
  startParameters: ["conf", "binary", "pidfile"],
};
const OWN_HTTP_PROXY: AgentTraits = {
  ...OWN_PROXY,
  startParameters: ["conf", "binary", "pidfile", "envfile", "unit"],
  adoptsUnit: true,
  checksCertificates: true,
  supportsHandover: true,
  drain: "waits",
};
const OWN_ADDRESS: AgentTraits = { ...ADDRESS, requires: "lease", hasDefaultMonitor: true, supportsHandover: true };

/**
 * By class, provider and type. `*` is any other provider, because sites keep patched copies of agents under their own.
 * `service` includes `systemd` and `lsb`.
 */
export const AGENT_TRAITS: ReadonlyMap<string, AgentTraits> = new Map<string, AgentTraits>([
  ["ocf:quorate:vip", { ...OWN_ADDRESS, drain: "holds", reloadsAddresses: true, detectsConflicts: true }],
  ["ocf:quorate:routed-vip", { ...OWN_ADDRESS, isRouted: true }],
  ["ocf:quorate:provider-vip", { ...OWN_ADDRESS, isRouted: true, usesProvider: true }],
  [
    "ocf:quorate:haproxy",
    {
      ...OWN_HTTP_PROXY,
      watchesMainProcess: true,
      servers: "controlled",
      stopLimitDirective: "hard-stop-after",
      limitsOldWorkers: true,
    },
  ],
  ["ocf:quorate:httpd", { ...OWN_HTTP_PROXY, watchesMainProcess: true, stopLimitDirective: "GracefulShutdownTimeout" }],
  // nginx replaces its main process during an upgrade of its binary.
  ["ocf:quorate:nginx", { ...OWN_HTTP_PROXY, stopLimitDirective: "worker_shutdown_timeout", limitsOldWorkers: true }],
  ["ocf:quorate:lvs", { ...OWN_PROXY, watchesMainProcess: true, servers: "reported" }],
  ["ocf:quorate:check", { ...OBSERVER, requires: "quorum" }],
  ["ocf:quorate:ping", { ...OBSERVER, requires: "quorum" }],
  ["ocf:quorate:notify", { role: "notifier", requires: "quorum" }],
  ["ocf:quorate:route", { role: "route", requires: "quorum", hasDefaultMonitor: true }],
  ["ocf:quorate:process", APPLICATION],

  ["ocf:*:IPaddr", ADDRESS],
  ["ocf:*:IPaddr2", ADDRESS],
  ["ocf:*:IPv6addr", { ...ADDRESS, addressParameter: "ipv6addr" }],
  ["ocf:*:vip", ADDRESS],
  ["ocf:*:apache", PROXY],
  ["ocf:*:haproxy", PROXY],
  ["ocf:*:nginx", PROXY],
  ["ocf:*:attribute", OBSERVER],
  ["ocf:*:ClusterMon", OBSERVER],
  ["ocf:*:ethmonitor", OBSERVER],
  ["ocf:*:HealthCPU", OBSERVER],
  ["ocf:*:HealthIOWait", OBSERVER],
  ["ocf:*:HealthSMART", OBSERVER],
  ["ocf:*:ifspeed", OBSERVER],
  ["ocf:*:ping", OBSERVER],
  ["ocf:*:pingd", OBSERVER],
  ["ocf:*:SysInfo", OBSERVER],

  ["service:apache2", { ...PROXY, validatedBy: "httpd" }],
  ["service:haproxy", { ...PROXY, validatedBy: "haproxy" }],
  ["service:httpd", { ...PROXY, validatedBy: "httpd" }],
  ["service:nginx", { ...PROXY, validatedBy: "nginx" }],
]);

/** Returns the traits of an agent. An agent without a row is an application. */
export const traitsOf = memoize((agent: AgentName): AgentTraits => findRow(agent) ?? APPLICATION);

function findRow(agent: AgentName): AgentTraits | undefined {
  if (agent.class === "stonith") return undefined;
  if (agent.class === "ocf") return AGENT_TRAITS.get(formatAgent(agent)) ?? AGENT_TRAITS.get(`ocf:*:${agent.type}`);
  return AGENT_TRAITS.get(`service:${agent.type.replace(/\.service$/, "")}`);
}

export function isAddressAgent(agent: AgentName): boolean {
  return traitsOf(agent).role === "address";
}

export function isRoutedAddress(agent: AgentName): boolean {
  return traitsOf(agent).isRouted === true;
}

export function isProviderAddress(agent: AgentName): boolean {
  return traitsOf(agent).usesProvider === true;
}

/** Returns whether the address is announced over BGP, where other nodes and sites may announce it too. */
export function isAnnouncedAddress(agent: AgentName): boolean {
  return isRoutedAddress(agent) && !isProviderAddress(agent);
}

/** Returns whether the agent implements a lease. Only such agents can have `requires=lease`. */
export function implementsLease(agent: AgentName): boolean {
  return traitsOf(agent).requires === "lease";
}

/** Returns the full names of the agents that implement a lease. */
export function leaseAgents(): string[] {
  return [...AGENT_TRAITS].filter(([, traits]) => traits.requires === "lease").map(([name]) => name);
}

/** Returns whether the agent serves the cluster and not its clients. */
export function isHelperAgent(agent: AgentName): boolean {
  const { role } = traitsOf(agent);
  return role === "observer" || role === "notifier";
}

/** Returns whether the agent is a helper that is known to hold nothing that fencing would protect. */
export function isStateless(agent: AgentName): boolean {
  return isHelperAgent(agent) && traitsOf(agent).requires === "quorum";
}

export function waitsForDrain(agent: AgentName): boolean {
  return traitsOf(agent).drain === "waits";
}

/** Returns whether the operation is the stop of a proxy, which can last as long as a drain. */
export function isDrainingStop({
  operation,
  agent,
}: {
  readonly operation: string;
  readonly agent: AgentName;
}): boolean {
  return operation === "stop" && waitsForDrain(agent);
}

/**
 * Returns whether the agent may be a systemd unit. The class `service` means a systemd unit on each node that has no
 * init script of that name.
 */
export function mayBeUnit(agent: AgentName): boolean {
  return agent.class === "systemd" || agent.class === "service";
}

/** Returns the type of our agent that lists the files which a resource reads, or undefined if none can. */
export function inputListerOf(agent: AgentName): string | undefined {
  const { listsInputs, validatedBy } = traitsOf(agent);
  return listsInputs ? agent.type : validatedBy;
}
