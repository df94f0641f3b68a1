/**
 * The agents of fence-agents 4.12.1 by kind, and what a call must mean to each.
 *
 * `npm run conformance -- fence-agents` checks this table against the installed agents, a running Pacemaker and a
 * running Quorate. agent-kinds.test.ts checks the core against it. docs/reference/fence-agents.md explains the differences.
 */
import type { Values } from "../../../../../src/core/cib/configuration.js";
import type { FenceAgentProfile } from "../../../../../src/core/cib/health/fence-agents.js";
import type { Meaning } from "./call-meaning.js";

export const TARGET = "lb2";
const DEVICE_ADDRESS = "198.18.0.200";

/** The parameters of the devices that are compared. */
const FORMS = {
  list: { pcmk_host_list: TARGET },
  map: { pcmk_host_map: `${TARGET}:7` },
  port: { pcmk_host_list: TARGET, port: "3" },
  "map-and-port": { pcmk_host_map: `${TARGET}:7`, port: "3" },
  limit: { pcmk_host_list: TARGET, login_timeout: "9" },
} as const satisfies Record<string, Values>;
export type Form = keyof typeof FORMS;
export const FORM_NAMES = Object.keys(FORMS) as readonly Form[];

export type Stack = "pacemaker" | "quorate";

export interface AgentKind {
  /** Names without `fence_`, separated by white space. */
  readonly agents: string;
  /** Has only the parameters and actions that decide a call. */
  readonly profile: FenceAgentProfile;
  readonly action: "reboot" | "off";
  /** What selects the machine: the plug, the node's name, the device's address, or nothing. */
  readonly machine: "plug" | "node" | "address" | "unnamed";
  /** Quorate's limits without and with `login_timeout=9`, if they are not the usual ones. */
  readonly limits?: readonly [string, string];
}

const LIMITS: readonly string[] = ["disable_timeout", "login_timeout", "power_timeout", "shell_timeout"];

function profile(
  parameters: readonly string[],
  actions: string,
  unfencing?: "anywhere" | "on-target",
): FenceAgentProfile {
  return {
    parameters,
    replacements: parameters.includes("plug") ? { port: "plug" } : {},
    actions: actions.split(" "),
    onTarget: unfencing === "on-target" ? ["on"] : [],
    unfences: unfencing !== undefined,
  };
}

const PLUG: readonly string[] = ["plug", "port", ...LIMITS];
const POWER = "on off reboot";
const SWITCH = { profile: profile(["ip", ...PLUG], POWER), action: "reboot", machine: "plug" } as const;
const CLOUD = { ...SWITCH, profile: profile(PLUG, POWER) } as const;
const BMC = { ...SWITCH, profile: profile(["ip", "port_as_ip", ...PLUG], POWER), machine: "address" } as const;
const FABRIC = { profile: profile(["ip", ...PLUG], "on off", "anywhere"), action: "off", machine: "plug" } as const;
const DISK = { ...FABRIC, profile: profile(["key", ...PLUG], "on off", "on-target") } as const;

export const AGENT_KINDS: readonly AgentKind[] = [
  {
    ...SWITCH,
    agents: `apc apc_snmp bladecenter cdu cisco_ucs cyberpower_ssh docker drac5 eaton_snmp emerson eps hds_cb hpblade
      ibmblade ibmz ilo_moonshot intelmodular ipdu lindypdu lpar netio raritan rhevm skalar tripplite_snmp vbox virsh
      vmware_rest vmware_vcloud wti zvmip`,
  },
  { ...SWITCH, agents: "raritan_px3 vmware_soap", limits: ["60/60/60", "9/60/60"] },
  { ...SWITCH, agents: "ldom", limits: ["60/60/default", "9/60/default"] },
  { ...SWITCH, agents: "pve", profile: profile(["ip", "nodename", ...PLUG], POWER) },
  { ...CLOUD, agents: "aliyun aws azure_arm ecloud evacuate gce ibm_powervs ibm_vpc ironic kubevirt ovh sbd xenapi" },
  { ...CLOUD, agents: "openstack", profile: profile(["uuid", ...PLUG], POWER) },
  { ...CLOUD, agents: "crosslink", profile: profile(["crosscableip", ...PLUG], POWER), machine: "address" },
  {
    ...BMC,
    agents: `amt drac idrac ilo ilo2 ilo3 ilo3_ssh ilo4 ilo4_ssh ilo5 ilo5_ssh ilo_mp ilo_ssh imm ipmilan ipmilanplus
      redfish rsa rsb`,
  },
  { ...BMC, agents: "alom", limits: ["none", "9/default/60"] },
  { ...BMC, agents: "powerman vmware", machine: "plug" },
  { ...FABRIC, agents: "brocade cisco_mds ifmib sanbox2" },
  { ...FABRIC, agents: "compute", profile: profile(PLUG, "on off", "anywhere") },
  { ...DISK, agents: "mpath" },
  { ...DISK, agents: "scsi", machine: "node" },
  { agents: "kdump", profile: profile(["nodename"], "off"), action: "off", machine: "node" },
  { agents: "dummy heuristics_ping", profile: profile(LIMITS, POWER), action: "reboot", machine: "unnamed" },
  { agents: "rcd_serial", profile: profile(LIMITS, "reboot"), action: "reboot", machine: "unnamed" },
];

export function agentsOf(kind: AgentKind): readonly string[] {
  return kind.agents.split(/\s+/).map((name) => `fence_${name}`);
}

/** Returns the parameters of the device, or undefined if the agent lacks one that the form needs. */
export function deviceParams({ parameters }: FenceAgentProfile, form: Form): Values | undefined {
  if (!Object.keys(FORMS[form]).every((name) => name.startsWith("pcmk_") || parameters.includes(name)))
    return undefined;
  const addresses = ["ip", "crosscableip"].filter((name) => parameters.includes(name));
  return { ...Object.fromEntries(addresses.map((name) => [name, DEVICE_ADDRESS])), ...FORMS[form] };
}

const PLUGS: Readonly<Record<Stack, Readonly<Record<Form, string>>>> = {
  quorate: { list: TARGET, map: "7", port: "3", "map-and-port": "7", limit: TARGET },
  pacemaker: { list: TARGET, map: "7", port: "3", "map-and-port": "3", limit: TARGET },
};

/** Returns what the call to fence TARGET must mean. Unfencing differs only in its action. */
export function expectedMeaning(stack: Stack, kind: AgentKind, form: Form): Meaning {
  const machines = { plug: PLUGS[stack][form], node: TARGET, address: DEVICE_ADDRESS, unnamed: "unnamed" };
  const [usual, withOwnLimit] = kind.limits ?? ["none", "9/60/60"];
  const limits = form === "limit" ? withOwnLimit : usual;
  return { action: kind.action, machine: machines[kind.machine], limits: stack === "quorate" ? limits : "none" };
}
