/** Scenarios for agents of local resources: file systems, files, node health and dummies. */
import { missing } from "../../../unit/resource-agents/agent-under-test.js";
import { singleUserSkipReason } from "../server-fixtures.js";
import { type AgentScenario, cloned, monitored, type NodeObservation, promotable, succeeds } from "./scenario.js";

export const LOCAL_SCENARIOS: readonly AgentScenario[] = [
  {
    id: "files",
    agent: "ocf:heartbeat:Filesystem",
    skipReason: missing("mkfs.ext4", "modprobe") || (singleUserSkipReason() && "no loop device in a user namespace"),
    resources: ({ directory }) => ({
      files: monitored("ocf:heartbeat:Filesystem", {
        device: `${directory}/files.img`,
        directory: "/run/files",
        fstype: "ext4",
        options: "loop",
      }),
    }),
    setUpOnce: async (machine, { directory }) => {
      await machine.runOrFail(["mkfs.ext4", "-q", `${directory}/files.img`, "8M"]);
    },
    prepare: async (machine) => {
      await machine.runOrFail(["mkdir", "-p", "/run/files"]);
    },
    isWorking: (machine) => succeeds(machine, "test", "-d", "/run/files/lost+found"),
    injectFault: (machine) => machine.runOrFail(["umount", "/run/files"]),
  },
  {
    id: "link-file",
    agent: "ocf:heartbeat:symlink",
    skipReason: false,
    resources: () => ({
      "link-file": monitored("ocf:heartbeat:symlink", { link: "/run/the-link", target: "/etc/hostname" }),
    }),
    isWorking: (machine) => succeeds(machine, "test", "-L", "/run/the-link"),
    injectFault: (machine) => machine.runOrFail(["rm", "/run/the-link"]),
  },
  ...["heartbeat", "pacemaker"].map(
    (provider): AgentScenario => ({
      id: `dummy-${provider}`,
      agent: `ocf:${provider}:Dummy`,
      skipReason: false,
      resources: () => ({
        [`dummy-${provider}`]: monitored(`ocf:${provider}:Dummy`, { state: `/run/dummy-${provider}` }),
      }),
      isWorking: (machine) => succeeds(machine, "test", "-e", `/run/dummy-${provider}`),
      injectFault: (machine) => machine.runOrFail(["rm", `/run/dummy-${provider}`]),
    }),
  ),
  {
    id: "roles",
    agent: "ocf:pacemaker:Stateful",
    skipReason: false,
    clone: "promotable",
    resources: () => promotable("roles", "ocf:pacemaker:Stateful", { state: "/run/roles" }),
    isWorking: (machine) => succeeds(machine, "test", "-e", "/run/roles"),
    injectFault: (machine) => machine.runOrFail(["rm", "/run/roles"]),
  },
  {
    id: "health",
    agent: "ocf:pacemaker:HealthCPU",
    skipReason: missing("top"),
    clone: "all",
    resources: () => cloned("health", "ocf:pacemaker:HealthCPU", { state: "/run/health" }),
    isWorking: async (machine, observation) =>
      hasHealthAttribute(observation) && (await succeeds(machine, "test", "-e", "/run/health")),
    injectFault: (machine) => machine.runOrFail(["rm", "/run/health"]),
  },
  {
    id: "label",
    agent: "ocf:pacemaker:attribute",
    skipReason: false,
    clone: "all",
    resources: () => {
      const values = { name: "label", active_value: "here", inactive_value: "gone" };
      return cloned("label", "ocf:pacemaker:attribute", { state: "/run/label", ...values });
    },
    isWorking: async (_machine, { attribute }) => attribute("label") === "here",
    injectFault: (machine) => machine.runOrFail(["rm", "/run/label"]),
  },
  {
    id: "facts",
    agent: "ocf:pacemaker:SysInfo",
    skipReason: false,
    clone: "all",
    resources: () => cloned("facts", "ocf:pacemaker:SysInfo", { pidfile: "/run/facts", delay: "0s" }),
    isWorking: async (machine, { attribute }) =>
      attribute("os") !== undefined && (await succeeds(machine, "test", "-e", "/run/facts")),
    injectFault: (machine) => machine.runOrFail(["rm", "/run/facts"]),
  },
];

/** Accepts any colour, because the test does not control the CPU load. */
function hasHealthAttribute({ attribute }: NodeObservation): boolean {
  return ["green", "yellow", "red"].includes(attribute("#health-cpu") ?? "");
}
