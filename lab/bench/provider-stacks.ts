/** The two pairs of the benchmark `provider`. Each has HAProxy on both nodes, and a floating IP of its own. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { Cluster } from "../cluster/cluster.js";
import type { Lab } from "../lab.js";
import { holdsAddress } from "../measure/address-watch.js";
import type { Machine } from "../namespaces/machine.js";
import { API_ENDPOINT, type Cloud, FLOATING_IP, FLOATING_IPS, SECOND_FLOATING_IP } from "../services/cloud.js";
import { isRunning, startMissingProxy, waitUntil } from "./peers/stack.js";

export interface Testbed {
  readonly lab: Lab;
  readonly cloud: Cloud;
  readonly haproxyFile: string;
}

export interface Pair {
  readonly address: string;
  readonly machines: readonly Machine[];
  /** Begins to take the holder out of service. */
  standby(holder: Machine): Promise<void>;
  /** Begins to move the address between the nodes. */
  move(from: Machine, to: Machine): Promise<void>;
  /** Undoes `standby` and `move`. Both machines must be on. */
  restore(): Promise<void>;
}

export async function startQuorate({ lab, cloud, haproxyFile }: Testbed): Promise<Pair> {
  const cluster = await Cluster.start(lab, { size: 2, twoNode: true, tokenMs: TIMING_PROFILES.default });
  const machines = cluster.nodes.map(({ machine }) => machine);
  const crm = async (...args: readonly string[]) => void (await cluster.crm("--yes", ...args));
  await cloud.connect(machines);
  await cluster.waitUntilSettled();
  const options = ["--vip", FLOATING_IP, "--proxy", "haproxy", "--config", haproxyFile, ...cloud.setUpOptions];
  await crm("setup", "load-balancer", ...options);
  return {
    address: FLOATING_IP,
    machines,
    standby: ({ name }) => crm("node", "standby", name),
    move: (_from, { name }) => crm("resource", "move", "lb-vip", name),
    async restore() {
      await cluster.waitUntilSettled();
      for (const { name } of machines) await crm("node", "online", name);
      await crm("resource", "clear", "lb-vip");
      await cluster.waitFor("HAProxy runs on both nodes", () => machines.every((each) => isRunning(each, "haproxy")));
      await cluster.waitUntilSettled();
    },
  };
}

/** The first node has the higher priority, so it is the holder unless its tracked file reports a fault. */
export async function startKeepalived(testbed: Testbed): Promise<Pair> {
  const { lab, cloud } = testbed;
  const machines = ["ka1", "ka2"].map((name) => lab.addMachine(name, "node"));
  const [first, second] = machines as [Machine, Machine];
  for (const machine of machines) machine.boot = () => bootKeepalived(machine, testbed);
  await cloud.connect(machines);
  for (const machine of machines) writeKeepalivedFiles(machine, machines, cloud);
  await Promise.all(machines.map((machine) => machine.powerOn()));
  const setFault = async (hasFault: boolean) => writeFileSync(trackedFile(first), hasFault ? "1\n" : "0\n");
  const holds = (machine: Machine) => holdsAddress(machine, SECOND_FLOATING_IP);
  return {
    address: SECOND_FLOATING_IP,
    machines,
    standby: () => setFault(true),
    move: (from) => setFault(from === first),
    async restore() {
      await setFault(false);
      await waitUntil("only the first node has the address", () => holds(first) && !holds(second));
    },
  };
}

/** Resolves once keepalived takes part in VRRP, which may be seconds after its start. */
async function bootKeepalived(machine: Machine, testbed: Testbed): Promise<void> {
  const log = join(machine.disk, "keepalived.log");
  writeFileSync(log, "");
  await startMissingProxy(machine, testbed);
  const argv = ["keepalived", "--dont-fork", "--log-console", "-f", join(machine.disk, "keepalived.conf")];
  machine.startLogged("keepalived", argv);
  await waitUntil(`keepalived runs on ${machine.name}`, () => readFileSync(log, "utf8").includes("Entering BACKUP"));
}

function trackedFile({ disk }: Machine): string {
  return join(disk, "fault");
}

/** The notify script repeats a failed call for as long as its node has the address. */
function writeKeepalivedFiles(machine: Machine, machines: readonly Machine[], cloud: Cloud): void {
  const script = join(machine.disk, "assign");
  const floatingIpId = FLOATING_IPS.indexOf(SECOND_FLOATING_IP) + 1;
  const notify = `#!/bin/sh
export HCLOUD_TOKEN="$(cat ${cloud.tokenFile})" HCLOUD_ENDPOINT=${API_ENDPOINT}
until hcloud floating-ip assign ${floatingIpId} ${cloud.server(machine.name).id}; do
  sleep 1
  ip -o address show to ${SECOND_FLOATING_IP} | grep -q . || exit
done
`;
  const configuration = `global_defs {
  script_user root
}
track_file fault {
  file ${trackedFile(machine)}
}
vrrp_instance site {
  state BACKUP
  interface eth0
  virtual_router_id 51
  priority ${machine === machines[0] ? 150 : 100}
  advert_int 1
  unicast_src_ip ${machine.address}
  unicast_peer {
    ${machines.find((each) => each !== machine)?.address}
  }
  virtual_ipaddress {
    ${SECOND_FLOATING_IP}/32
  }
  track_file {
    fault weight 0
  }
  notify_master ${script}
}
`;
  writeFileSync(trackedFile(machine), "0\n");
  writeFileSync(script, notify, { mode: 0o755 });
  writeFileSync(join(machine.disk, "keepalived.conf"), configuration);
}
