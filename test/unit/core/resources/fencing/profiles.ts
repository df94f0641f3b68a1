/** Profiles in the shapes that the agents of fence-agents have. */
import type { FenceAgentProfile } from "../../../../../src/core/cib/health/fence-agents.js";

const LIMITS = ["login_timeout", "power_timeout", "shell_timeout"];

export const HYPERVISOR: FenceAgentProfile = {
  parameters: ["ip", "plug", "port", "nodename", "node_name", "disable_timeout", ...LIMITS],
  replacements: { port: "plug", node_name: "nodename" },
  actions: ["on", "off", "reboot", "status", "list", "monitor"],
  onTarget: [],
  unfences: false,
};

export const BMC: FenceAgentProfile = {
  ...HYPERVISOR,
  parameters: ["ip", "ipaddr", "plug", "port", "port_as_ip"],
  replacements: { port: "plug", ipaddr: "ip" },
  actions: ["on", "off", "reboot", "status", "monitor"],
};

export const STORAGE: FenceAgentProfile = {
  parameters: ["plug", "port", "key"],
  replacements: { port: "plug" },
  actions: ["on", "off", "status", "monitor"],
  onTarget: ["on"],
  unfences: true,
};

export const CRASH_DUMP: FenceAgentProfile = {
  ...HYPERVISOR,
  parameters: ["nodename"],
  replacements: {},
  actions: ["off", "monitor"],
};

/** From before `plug` and `disable_timeout` were introduced. */
export const OLD_SWITCH: FenceAgentProfile = { ...HYPERVISOR, parameters: ["port", ...LIMITS], replacements: {} };
