/**
 * `npm run lab` opens a shell in a lab with idle nodes lb1 to lb3, web servers, a client and a power switch. The lab is
 * destroyed when the shell exits.
 *
 * In the shell, `on MACHINE COMMAND...` runs a command on a machine, and `power on|off|reboot|status NODE` controls the
 * power switch. Quorate's commands run this checkout, even if Pacemaker's commands of the same names are installed.
 *
 * With `--systemd`, the nodes boot Debian with systemd, install the package and form a cluster with a fence device.
 * With `--systemd --bare` they only boot, and the package is in /lab/quorate.deb. A further `--certbot` gives them
 * certbot and nginx, and `--storage` gives them PostgreSQL, Debian's resource agents and an empty shared disk.
 *
 * With `--cloud`, the machines are servers of a cloud with a stand-in for Hetzner's API, which `cloud` controls.
 *
 * With `--devices`, the nodes have BMCs and are the guests of hypervisors, which `devices` controls.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { PROGRAMS, PROJECT, programArgv } from "../common/project.js";
import { labToolsMissing } from "../common/tools.js";
import { BMC_PASSWORD, BMC_USER } from "../devices/bmc.js";
import { FenceDevices } from "../devices/fence-devices.js";
import { Lab } from "../lab.js";
import { insideLab, runIsolated, whyLabUnavailable } from "../namespaces/isolation.js";
import type { Machine } from "../namespaces/machine.js";
import { mountPrivateDirectories } from "../namespaces/private-mounts.js";
import { Cloud, DRIVER_OPTIONS, FLOATING_IPS } from "../services/cloud.js";
import { READ_ONLY_TOKEN } from "../services/hetzner-api.js";
import { SystemdCluster } from "../systemd/cluster.js";
import { prepareSystemdLab, whySystemdLabUnavailable } from "../systemd/host.js";
import { SHARED_DISK } from "../systemd/init.js";
import { executeCloudCommand } from "./cloud-command.js";
import { executeDevicesCommand } from "./devices-command.js";
import { commandScript, serveCommand } from "./lab-command.js";

const NODES = ["lb1", "lb2", "lb3"];
const SERVERS = ["web1", "web2"];
const IMAGES = ["certbot", "storage"] as const;
const SHARED_DISK_BYTES = 512 * 2 ** 20;

const args = process.argv.slice(2);
const useSystemd = args[0] === "--systemd";
const bare = useSystemd && args[1] === "--bare";
const image = bare ? IMAGES.find((name) => args[2] === `--${name}`) : undefined;
const useCloud = args[0] === "--cloud";
const useDevices = args[0] === "--devices";
/** The remaining arguments, such as `-c COMMAND`, are passed on to bash. */
const bashArgs = args.slice([useSystemd, bare, image, useCloud, useDevices].filter(Boolean).length);

/** The `on` command. Restores the working directory if it exists, because entering a mount namespace resets it to /. */
const ON_SCRIPT = `#!/bin/sh
# on MACHINE COMMAND...
[ $# -ge 2 ] && [ -e "$LAB/pids/$1" ] || { echo "usage: on MACHINE COMMAND... (machines: $(ls "$LAB/pids" | xargs))" >&2; exit 64; }
export HOSTNAME="$1"
pid=$(cat "$LAB/pids/$1"); shift
[ -e "/proc/$pid" ] || { echo "$HOSTNAME is off" >&2; exit 69; }
exec nsenter --target "$pid" --mount --uts --ipc --net --pid -- sh -c 'cd "$0" 2>/dev/null; exec "$@"' "$PWD" "$@"
`;

const POWER_SCRIPT = `#!/bin/sh
# power ACTION NODE
[ $# -eq 2 ] || { echo "usage: power on|off|reboot|status NODE" >&2; exit 64; }
exec "${PROJECT}/resource-agents/fence_lab" --switch="$LAB/power" --action="$1" --plug="$2"
`;

async function launch(): Promise<number> {
  const reason = labToolsMissing() ?? whyLabUnavailable() ?? (useSystemd ? whySystemdLabUnavailable() : undefined);
  if (reason) {
    console.error(`cannot create a lab: ${reason}`);
    return 1;
  }
  if (useSystemd) await prepareSystemdLab({ image: image ?? "systemd" });
  const directory = mkdtempSync(join(tmpdir(), "quorate-lab-"));
  try {
    return await runIsolated(fileURLToPath(import.meta.url), args, {
      env: { LAB: directory },
      graceMs: 0,
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function openShell(directory: string): Promise<number> {
  const lab = await Lab.open({ directory });
  const machines = [
    ...(useSystemd ? await startSystemdNodes(lab) : await startIdleNodes(lab)),
    ...(await Promise.all([...SERVERS.map((name) => lab.startWebServer(name))])).map((server) => server.machine),
    await lab.startClient("client"),
  ];
  if (useCloud) await startCloud(lab, machines);
  if (useDevices) await startDevices(lab, machines);
  mkdirSync(join(directory, "pids"));
  for (const machine of machines) maintainPidFile(machine, join(directory, "pids", machine.name));
  writeCommands(directory);
  console.log(welcomeText(machines, directory));
  const path = [join(directory, "bin"), join(PROJECT, "bin/agent"), process.env.PATH].join(":");
  const shell = spawn("bash", ["--norc", ...bashArgs], {
    stdio: "inherit",
    env: { ...process.env, PATH: path, PS1: "lab# " },
  });
  process.on("SIGINT", () => undefined); // the shell handles Ctrl-C
  const [code] = await once(shell, "exit");
  return code ?? 1;
}

async function startIdleNodes(lab: Lab): Promise<Machine[]> {
  const machines = NODES.map((name) => lab.addMachine(name, "node"));
  for (const machine of machines) machine.boot = () => mountPrivateDirectories(machine, lab);
  await Promise.all(machines.map((machine) => machine.powerOn()));
  return machines;
}

async function startSystemdNodes(lab: Lab): Promise<Machine[]> {
  const disk = image === "storage" ? await lab.addSharedDisk("shared-disk.img", SHARED_DISK_BYTES) : undefined;
  const cluster = await SystemdCluster.boot(lab, NODES.length, disk);
  // A script writes its own configuration, which `systemctl start` would not load into a running HAProxy.
  for (const node of cluster.nodes) await node.sh("systemctl stop haproxy");
  if (!bare) await cluster.setUp(TIMING_PROFILES.default);
  return cluster.nodes.map((node) => node.machine);
}

async function startCloud(lab: Lab, machines: readonly Machine[]): Promise<void> {
  const { directory } = lab.settings;
  const cloud = await Cloud.start(lab);
  await cloud.connect(machines);
  serveCommand(directory, "cloud", (words) => executeCloudCommand(cloud, words));
  writeFileSync(join(directory, "read-only-token"), `${READ_ONLY_TOKEN}\n`, { mode: 0o600 });
  // Drivers run without privileges, and may be in this directory.
  chmodSync(directory, 0o755);
}

async function startDevices(lab: Lab, machines: readonly Machine[]): Promise<void> {
  const { directory } = lab.settings;
  const devices = await FenceDevices.start(lab, machines.slice(0, NODES.length), machines.slice(NODES.length));
  serveCommand(directory, "devices", (words) => executeDevicesCommand(devices, words));
  writeFileSync(join(directory, "password"), `${BMC_PASSWORD}\n`, { mode: 0o600 });
}

function maintainPidFile(machine: Machine, file: string): void {
  const { boot } = machine;
  const write = () => writeFileSync(file, `${machine.initPid}\n`);
  write();
  machine.boot = () => {
    write();
    return boot();
  };
}

function writeCommands(directory: string): void {
  const bin = join(directory, "bin");
  mkdirSync(bin);
  const scripts: Record<string, string> = {
    on: ON_SCRIPT,
    power: POWER_SCRIPT,
    ...(useCloud && { cloud: commandScript("cloud") }),
    ...(useDevices && { devices: commandScript("devices") }),
  };
  for (const program of PROGRAMS) {
    const line = programArgv(program).map((word) => `'${word}'`);
    scripts[program] = `#!/bin/sh\nexec ${line.join(" ")} "$@"\n`;
  }
  for (const [name, text] of Object.entries(scripts)) writeFileSync(join(bin, name), text, { mode: 0o755 });
}

function welcomeText(machines: readonly Machine[], directory: string): string {
  return [
    ...machines.map(({ name, address }) => `  ${name.padEnd(8)}${address}`),
    "Run a command on a machine:  on lb1 ip address",
    "Power-cycle a node:          power off lb1; power on lb1    (fence_lab: switch=/run/power)",
    "Unplug and reconnect a node: ip link set lb1 down; ip link set lb1 up",
    "List all power operations:   cat $LAB/power/history",
    ...(useSystemd ? ["Files for the nodes:         $LAB/shared is /lab on every node, and contains quorate.deb"] : []),
    ...(image === "storage" ? [`Shared disk:                 ${SHARED_DISK}`] : []),
    ...(useCloud
      ? [
          `Floating IPs:                ${FLOATING_IPS.join(" ")}`,
          `Options for crm setup:       ${DRIVER_OPTIONS.join(" ")} --token-file $LAB/token`,
          "Control the provider:        cloud help",
        ]
      : []),
    ...(useDevices
      ? [
          `IPMI and Redfish:            198.18.0.101 to 198.18.0.103, username=${BMC_USER}`,
          "Proxmox VE and vCenter:      198.18.0.10, username=root@pam and username=fencing@vsphere.local",
          `Their password:              ${BMC_PASSWORD}, also in $LAB/password`,
          "Control the devices:         devices help",
        ]
      : []),
    `Shared directory:            $LAB (${directory}), deleted when this shell exits`,
  ].join("\n");
}

// Exiting also kills all remaining processes of the lab.
if (insideLab()) process.exit(await openShell(process.env.LAB ?? ""));
process.exitCode = await launch();
