/** Gives a cluster of two nodes one device for each agent, and has it unfence and fence the second node. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { corosyncConf, MOUNT_SCRIPT, START_DAEMONS } from "../../../lab/bench/peers/pacemaker.js";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { runOrFail } from "../../../lab/common/command.js";
import { Lab } from "../../../lab/lab.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { overlaySystemDirectories } from "../../../lab/namespaces/system-overlay.js";
import type { AgentMetadata } from "../../../src/agents/metadata.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import { eventually } from "../../lab/support/eventually.js";
import { deviceParams, type Form, type Stack, TARGET } from "../../unit/core/resources/fencing/agent-kinds.js";
import { actionOf, declaredProfile, installRecorders, recordedCalls, savedMetadata } from "./recorders.js";

const NODES: readonly string[] = ["lb1", TARGET];
const TIMEOUT_MS = 90_000;
const POLL_MS = 500;
const WATCHDOG_S = 60;

interface Device {
  readonly agent: string;
  readonly params: Values;
  readonly unfences: boolean;
}

/** Requests about TARGET. They do not wait for the result. */
interface Requests {
  /** Absent if the cluster unfences by itself. */
  readonly unfence?: () => void;
  readonly fence: () => void;
}

export async function record(stack: Stack, form: Form, directory: string, runDirectory: string): Promise<void> {
  const devices = [...savedMetadata(directory)].flatMap(([agent, metadata]) => deviceFor(agent, metadata, form) ?? []);
  const waitForCalls = (actions: readonly string[], expected: readonly Device[]): Promise<void> =>
    eventually(
      `${stack} runs ${actions.join(" or ")}`,
      async () => {
        await delay(POLL_MS);
        const calls = recordedCalls(runDirectory).filter((call) => actions.includes(actionOf(call) ?? ""));
        const missing = expected.filter(({ agent }) => !calls.some((call) => call.agent === agent));
        assert.equal(missing.map(({ agent }) => agent).join(" "), "");
      },
      TIMEOUT_MS,
    );
  await overlaySystemDirectories();
  const lab = await Lab.open({ directory: runDirectory });
  try {
    await installRecorders(directory, runDirectory);
    const { device: disk } = await lab.addSharedDisk("disk", 4 << 20);
    const requests = await (stack === "pacemaker" ? startPacemaker : startQuorate)(lab, cibXml(devices, disk), disk);
    await waitForCalls(["monitor"], devices);
    requests.unfence?.();
    await waitForCalls(
      ["on"],
      devices.filter(({ unfences }) => unfences),
    );
    requests.fence();
    await waitForCalls(["reboot", "off"], devices);
  } finally {
    await lab.close();
  }
}

function deviceFor(agent: string, metadata: AgentMetadata, form: Form): Device | undefined {
  const profile = declaredProfile(metadata);
  const params = deviceParams(profile, form);
  if (!params) return undefined;
  const required = metadata.parameters.filter(({ name, required }) => {
    return required && !["action", "plug"].includes(name) && !Object.hasOwn(profile.replacements, name);
  });
  const placeholders = Object.fromEntries(required.map(({ name, defaultValue }) => [name, defaultValue ?? "1"]));
  const oneTry = { pcmk_reboot_retries: "1", pcmk_off_retries: "1" };
  return { agent, params: { ...placeholders, ...params, ...oneTry }, unfences: profile.unfences };
}

function cibXml(devices: readonly Device[], disk: string): string {
  const nvpairs = (id: string, values: Values): string =>
    Object.entries(values)
      .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
      .join("");
  const primitives = devices.map(({ agent, params }) => {
    const values = agent === "fence_sbd" ? { ...params, devices: disk } : params;
    return `<primitive id="${agent}" class="stonith" type="${agent}">
      <instance_attributes id="${agent}-params">${nvpairs(agent, values)}</instance_attributes></primitive>`;
  });
  const properties = nvpairs("options", { "dc-deadtime": "5s", "startup-fencing": "false", "stonith-timeout": "60s" });
  return `<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">${properties}</cluster_property_set></crm_config>
    <nodes>${NODES.map((node, index) => `<node id="${index + 1}" uname="${node}"/>`).join("")}</nodes>
    <resources>${primitives.join("\n")}</resources><constraints/></configuration><status/></cib>\n`;
}

async function startPacemaker(lab: Lab, cib: string): Promise<Requests> {
  const machines = NODES.map((name) => lab.addMachine(name, "node"));
  const cibFile = "/var/lib/pacemaker/cib/cib.xml";
  writeFileSync(cibFile, cib);
  await runOrFail(["chown", "hacluster:haclient", cibFile]);
  writeFileSync("/etc/corosync/corosync.conf", corosyncConf(machines));
  for (const machine of machines) {
    await machine.powerOn();
    await machine.runOrFail(["sh", "-c", MOUNT_SCRIPT, machine.disk]);
    machine.spawn(["sh", "-c", START_DAEMONS, machine.disk], "ignore");
  }
  const request = (option: string) => (): void =>
    machines[0]?.startLogged("requests", ["/usr/sbin/stonith_admin", option, TARGET]);
  return { unfence: request("--unfence"), fence: request("--reboot") };
}

async function startQuorate(lab: Lab, cib: string, disk: string): Promise<Requests> {
  const cluster = await Cluster.start(lab, { size: NODES.length });
  await startSbd(lab, cluster.node(TARGET).machine, disk);
  await cluster.waitUntilSettled();
  await cluster.load(cib, "cib.xml");
  return { fence: () => void cluster.nodes[0]?.command("crm", "--yes", "node", "fence", TARGET) };
}

/** Quorate calls fence_sbd only for a node on which sbd watches the disk. */
async function startSbd(lab: Lab, machine: Machine, disk: string): Promise<void> {
  await machine.runOrFail(["sbd", "-d", disk, "-1", `${WATCHDOG_S}`, "-4", `${2 * WATCHDOG_S}`, "create"]);
  await machine.runOrFail(["sbd", "-d", disk, "allocate", machine.name]);
  const watchdog = lab.addWatchdog(machine, WATCHDOG_S * 1000).device;
  // -P twice: no Pacemaker integration. -T: the mock watchdog has no timeout ioctl. -R: no real-time priority.
  const watch = `sbd -d ${disk} -n ${machine.name} -P -P -w ${watchdog} -T -R watch </dev/null >/dev/null 2>&1`;
  await machine.runOrFail(["sh", "-c", watch], { env: { SBD_SYNC_RESOURCE_STARTUP: "no" } });
}
