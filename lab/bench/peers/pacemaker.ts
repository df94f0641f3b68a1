/**
 * The Pacemaker and corosync stack, using the host's Debian packages with separate state directories for each node.
 *
 * The service is configured with crmsh. A minimal HAProxy agent and the lab's fence agent are added to Pacemaker's agent
 * paths.
 */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { LabError, runOrFail } from "../../common/command.js";
import { monotonicMs } from "../../common/monotonic.js";
import { PROJECT } from "../../common/project.js";
import type { Machine } from "../../namespaces/machine.js";
import { overlaySystemDirectories } from "../../namespaces/system-overlay.js";
import { SITE_ADDRESS } from "../../services/site.js";
import { MACHINE_NAMES, type Stack, type StackSettings } from "./stack.js";

const TIMEOUT_MS = 90_000;
const POLL_MS = 200;
/** An absolute path, because `crm` on PATH may be Quorate's. */
const CRMSH = "/usr/sbin/crm";

/** Gives the node its own shared memory, state and logs, initialised from the host's directories at first boot. */
export const MOUNT_SCRIPT = `
mount -t tmpfs tmpfs /dev/shm || exit 1
for folder in lib/pacemaker lib/corosync log/pacemaker; do
  [ -d "$0/$folder" ] || { mkdir -p "$0/\${folder%/*}" && cp -a "/var/$folder" "$0/$folder"; } || exit 1
  mount --bind "$0/$folder" "/var/$folder" || exit 1
done
`;
/** corosync daemonises only when it is ready, so Pacemaker can start right after it. */
export const START_DAEMONS = 'corosync && exec pacemakerd >"$0/pacemakerd.log" 2>&1';

export class Pacemaker implements Stack {
  readonly address = SITE_ADDRESS;
  readonly checkPeriodMs = 10_000;
  readonly machines: readonly Machine[];
  private hasMoveConstraint = false;

  constructor(private readonly settings: StackSettings) {
    this.machines = MACHINE_NAMES.map((name) => settings.lab.addMachine(name, "node"));
    for (const machine of this.machines) {
      machine.boot = async () => {
        await machine.runOrFail(["sh", "-c", MOUNT_SCRIPT, machine.disk]);
        machine.spawn(["sh", "-c", START_DAEMONS, machine.disk], "ignore");
      };
    }
  }

  async start(): Promise<void> {
    await overlaySystemDirectories();
    await this.installAgents();
    const hosts = this.machines.map(({ address, name }) => `${address} ${name}`);
    writeFileSync("/etc/hosts", `${["127.0.0.1 localhost", ...hosts].join("\n")}\n`);
    writeFileSync("/etc/corosync/corosync.conf", corosyncConf(this.machines));
    await Promise.all(this.machines.map((machine) => machine.powerOn()));
    await this.settle();
    await this.loadConfiguration(serviceLines(this.settings));
  }

  async settle(): Promise<void> {
    let lastReason = "no node responds";
    for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(POLL_MS)) {
      lastReason = await whyNotIdle(this.anyMachine, MACHINE_NAMES);
      if (lastReason !== "") continue;
      if (!this.hasMoveConstraint) return;
      await this.anyMachine.runOrFail(["crm_resource", "--clear", "--resource", "vip"]);
      this.hasMoveConstraint = false;
    }
    throw new LabError(`Pacemaker did not become idle: ${lastReason}`);
  }

  /** Creates a location constraint, which `settle` clears. */
  async move(_from: Machine, to: Machine): Promise<void> {
    this.hasMoveConstraint = true;
    await this.anyMachine.runOrFail(["crm_resource", "--move", "--resource", "vip", "--node", to.name]);
  }

  private async loadConfiguration(lines: readonly string[]): Promise<void> {
    const file = join(this.settings.lab.settings.directory, "service.crm");
    writeFileSync(file, `${lines.join("\n")}\n`);
    const env = { HOME: this.anyMachine.disk };
    await this.anyMachine.runOrFail([CRMSH, "configure", "load", "update", file], { env, timeoutMs: TIMEOUT_MS });
  }

  /** Returns any machine that is powered on. */
  private get anyMachine(): Machine {
    const machine = this.machines.find(({ alive }) => alive);
    if (!machine) throw new LabError("no node has power");
    return machine;
  }

  private async installAgents(): Promise<void> {
    const agents = join(this.settings.lab.settings.directory, "agents");
    const fence = join(agents, "fence");
    const ocf = join(agents, "ocf");
    for (const folder of [fence, join(ocf, "bench")]) mkdirSync(folder, { recursive: true });
    symlinkSync(join(PROJECT, "resource-agents", "fence_lab"), join(fence, "fence_lab"));
    symlinkSync(join(PROJECT, "lab/bench/peers/haproxy-agent"), join(ocf, "bench", "haproxy"));
    for (const [source, mountPoint] of [
      [fence, "/usr/sbin"],
      [ocf, "/usr/lib/ocf/resource.d"],
    ] as const) {
      await runOrFail(["mount", "-t", "overlay", "overlay", "-o", `lowerdir=${source}:${mountPoint}`, mountPoint]);
    }
  }
}

/**
 * Returns the crm lines for a HAProxy clone, an address colocated with it, and a fence device that responds within
 * milliseconds.
 */
function serviceLines({ lab, haproxyFile }: StackSettings): readonly string[] {
  const monitor = "op monitor interval=10s timeout=20s";
  const hosts = MACHINE_NAMES.join(" ");
  return [
    `primitive power stonith:fence_lab params switch="${lab.powerDirectory}" pcmk_host_list="${hosts}"`,
    `primitive haproxy ocf:bench:haproxy params conf="${haproxyFile}" ${monitor}`,
    "clone proxies haproxy",
    `primitive vip ocf:heartbeat:IPaddr2 params ip=${SITE_ADDRESS} cidr_netmask=24 nic=eth0 ${monitor}`,
    "colocation vip-with-proxy inf: vip proxies",
    "order proxy-first Mandatory: proxies vip",
    "property stonith-enabled=true",
    "rsc_defaults resource-stickiness=100",
  ];
}

/** Returns why the cluster of these nodes is not idle, or "" if it is. Asks `machine`. */
export async function whyNotIdle(machine: Machine, names: readonly string[]): Promise<string> {
  const { stdout: status } = await machine.run(["crm_mon", "-1", "--output-as=xml"]);
  const offline = names.filter((name) => !isOnline(status, name));
  if (offline.length > 0) return `not online: ${offline.join(", ")}`;
  const busy = / pending="[^"]+"|<resource [^>]*(failed="true"|active="false")/.exec(
    status.replace(/<node [^>]*>/g, ""),
  );
  if (busy) return `a resource is pending, failed or stopped: ${busy[0]}`;
  const { stdout, stderr } = await machine.run(["crmadmin", "--status", parseDc(status) ?? ""]);
  return `${stdout}${stderr}`.includes("S_IDLE") ? "" : `the DC is busy: ${stdout}${stderr}`;
}

function parseDc(status: string): string | undefined {
  return /<node name="([^"]+)"[^>]* is_dc="true"/.exec(status)?.[1];
}

function isOnline(status: string, name: string): boolean {
  const node = new RegExp(`<node name="${name}"[^>]*>`).exec(status)?.[0] ?? "";
  return ['online="true"', 'pending="false"', 'unclean="false"'].every((attribute) => node.includes(attribute));
}

export function corosyncConf(machines: readonly Machine[]): string {
  const nodes = machines.map(({ name, address }, index) => {
    return `  node {\n    name: ${name}\n    nodeid: ${index + 1}\n    ring0_addr: ${address}\n  }`;
  });
  return `totem {
  version: 2
  cluster_name: lab
  transport: knet
}
nodelist {
${nodes.join("\n")}
}
quorum {
  provider: corosync_votequorum
}
logging {
  to_syslog: no
  to_logfile: yes
  logfile: /var/log/pacemaker/corosync.log
}
`;
}
