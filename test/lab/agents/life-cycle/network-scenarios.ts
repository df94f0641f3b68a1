/** Scenarios for agents of addresses, routes, interfaces and packet filters. */
import { missing } from "../../../unit/resource-agents/agent-under-test.js";
import { type AgentScenario, cloned, monitored, succeeds } from "./scenario.js";

const ADDRESS = "198.18.0.110";
const SOURCE_ADDRESS = "198.18.0.111";
const EXTERNAL_ADDRESS = "198.19.0.1";
const BLOCKED_ADDRESS = "198.18.0.112";
/** TCP as iptables lists it. With `tcp`, Debian's portblock agent does not recognise its own rule. */
const PROTOCOL = "6";
const RULE = ["INPUT", "-d", BLOCKED_ADDRESS, "-p", "tcp", "-m", "multiport", "--dports", "8099", "-j", "DROP"];

export const NETWORK_SCENARIOS: readonly AgentScenario[] = [
  {
    id: "address",
    agent: "ocf:heartbeat:IPaddr2",
    skipReason: false,
    resources: () => ({ address: monitored("ocf:heartbeat:IPaddr2", { ip: ADDRESS, cidr_netmask: 24, nic: "eth0" }) }),
    isWorking: async (machine) =>
      (await machine.runOrFail(["ip", "-br", "addr", "show", "eth0"])).includes(`${ADDRESS}/`),
    injectFault: (machine) => machine.runOrFail(["ip", "addr", "del", `${ADDRESS}/24`, "dev", "eth0"]),
  },
  {
    id: "source",
    agent: "ocf:heartbeat:IPsrcaddr",
    skipReason: false,
    resources: () => ({
      "source-group": {
        group: {
          "source-address": monitored("ocf:heartbeat:IPaddr2", { ip: SOURCE_ADDRESS, cidr_netmask: 24, nic: "eth0" }),
          source: monitored("ocf:heartbeat:IPsrcaddr", { ipaddress: SOURCE_ADDRESS, cidr_netmask: 24 }),
        },
      },
    }),
    prepare: async (machine, { neighbour }) => {
      await machine.runOrFail(["ip", "route", "add", "default", "via", neighbour]);
    },
    isWorking: async (machine) =>
      (await machine.runOrFail(["ip", "route", "get", EXTERNAL_ADDRESS])).includes(`src ${SOURCE_ADDRESS} `),
    injectFault: async (machine) => {
      const [route = ""] = (await machine.runOrFail(["ip", "route", "show", "default"])).split("\n");
      await machine.runOrFail([
        "ip",
        "route",
        "replace",
        ...route
          .replace(/ src \S+/, "")
          .trim()
          .split(/\s+/),
      ]);
    },
  },
  {
    id: "route",
    agent: "ocf:heartbeat:Route",
    skipReason: false,
    resources: ({ neighbour }) => ({
      route: monitored("ocf:heartbeat:Route", { destination: "198.19.77.0/24", device: "eth0", gateway: neighbour }),
    }),
    isWorking: async (machine) => (await machine.runOrFail(["ip", "route", "show", "198.19.77.0/24"])).includes("via"),
    injectFault: (machine) => machine.runOrFail(["ip", "route", "del", "198.19.77.0/24"]),
  },
  {
    id: "firewall",
    agent: "ocf:heartbeat:portblock",
    skipReason: missing("iptables"),
    resources: () => ({
      firewall: monitored("ocf:heartbeat:portblock", {
        protocol: PROTOCOL,
        portno: 8099,
        action: "unblock",
        ip: BLOCKED_ADDRESS,
      }),
    }),
    prepare: async (machine) => {
      await machine.runOrFail(["iptables", "-A", ...RULE]);
    },
    isWorking: async (machine) => !(await succeeds(machine, "iptables", "-C", ...RULE)),
    injectFault: (machine) => machine.runOrFail(["iptables", "-A", ...RULE]),
  },
  {
    id: "macvlan",
    agent: "ocf:heartbeat:iface-macvlan",
    skipReason: false,
    resources: () => ({ macvlan: monitored("ocf:heartbeat:iface-macvlan", { device: "eth0", name: "mv0" }) }),
    isWorking: (machine) => succeeds(machine, "ip", "link", "show", "mv0"),
    injectFault: (machine) => machine.runOrFail(["ip", "link", "del", "mv0"]),
  },
  {
    id: "reached",
    agent: "ocf:pacemaker:ping",
    skipReason: missing("ping"),
    clone: "all",
    resources: ({ neighbour }) =>
      cloned("reached", "ocf:pacemaker:ping", {
        host_list: neighbour,
        multiplier: 1000,
        dampen: "0s",
        attempts: 1,
      }),
    isWorking: async (_machine, { attribute }) => attribute("pingd") === "1000",
    injectFault: (machine) => machine.runOrFail(["ip", "route", "add", "blackhole", "198.18.0.51/32"]),
    attributeFault: {
      isVisible: ({ attribute }) => attribute("pingd") === "0",
      repair: (machine) => machine.runOrFail(["ip", "route", "del", "blackhole", "198.18.0.51/32"]),
    },
  },
  {
    id: "link",
    agent: "ocf:heartbeat:ethmonitor",
    skipReason: false,
    clone: "all",
    resources: () =>
      cloned("link", "ocf:heartbeat:ethmonitor", {
        interface: "spare",
        link_status_only: "true",
        repeat_count: 1,
        repeat_interval: 1,
      }),
    prepare: async (machine) => {
      await machine.runOrFail(["ip", "link", "add", "spare", "type", "veth", "peer", "name", "peer0"]);
      for (const nic of ["spare", "peer0"]) await machine.runOrFail(["ip", "link", "set", nic, "up"]);
    },
    isWorking: async (_machine, { attribute }) => attribute("ethmonitor-spare") === "1",
    injectFault: (machine) => machine.runOrFail(["ip", "link", "set", "spare", "down"]),
    attributeFault: {
      isVisible: ({ attribute }) => attribute("ethmonitor-spare") === "0",
      repair: (machine) => machine.runOrFail(["ip", "link", "set", "spare", "up"]),
    },
  },
];
