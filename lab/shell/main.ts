/**
 * `npm run lab` opens a shell in a lab with idle nodes lb1 to lb3, web servers, a client and a power switch. The lab is
 * destroyed when the shell exits.
 *
 * In the shell, `on MACHINE COMMAND...` runs a command on a machine, and `power on|off|reboot|status NODE` controls the
 * power switch. `quorated`, `quorate-witness`, `crm` and `crm_mon` run this checkout.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { PROJECT, programArgv } from "../common/project.js";
import { labToolsMissing } from "../common/tools.js";
import { Lab } from "../lab.js";
import { insideLab, runIsolated, whyLabUnavailable } from "../namespaces/isolation.js";
import type { Machine } from "../namespaces/machine.js";
import { mountPrivateDirectories } from "../namespaces/private-mounts.js";

const NODES = ["lb1", "lb2", "lb3"];
const SERVERS = ["web1", "web2"];

/** The `on` command. Restores the working directory if it exists, because entering a mount namespace resets it to /. */
const ON_SCRIPT = `#!/bin/sh
# on MACHINE COMMAND...
[ $# -ge 2 ] && [ -e "$LAB/pids/$1" ] || { echo "usage: on MACHINE COMMAND... (machines: $(ls "$LAB/pids" | xargs))" >&2; exit 64; }
export HOSTNAME="$1"
pid=$(cat "$LAB/pids/$1"); shift
exec nsenter --target "$pid" --mount --uts --ipc --net --pid -- sh -c 'cd "$0" 2>/dev/null; exec "$@"' "$PWD" "$@"
`;

const POWER_SCRIPT = `#!/bin/sh
# power ACTION NODE
[ $# -eq 2 ] || { echo "usage: power on|off|reboot|status NODE" >&2; exit 64; }
exec "${PROJECT}/resource-agents/fence_lab" --switch="$LAB/power" --action="$1" --plug="$2"
`;

async function launch(): Promise<number> {
  const reason = labToolsMissing() ?? whyLabUnavailable();
  if (reason) {
    console.error(`cannot create a lab: ${reason}`);
    return 1;
  }
  const directory = mkdtempSync(join(tmpdir(), "quorate-lab-"));
  try {
    return await runIsolated(fileURLToPath(import.meta.url), process.argv.slice(2), {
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
    ...NODES.map((name) => lab.addMachine(name, "node")),
    ...(await Promise.all([...SERVERS.map((name) => lab.startWebServer(name))])).map((server) => server.machine),
    await lab.startClient("client"),
  ];
  const pids = join(directory, "pids");
  mkdirSync(pids);
  const writePidFile = (machine: Machine) => writeFileSync(join(pids, machine.name), `${machine.initPid}\n`);
  for (const machine of machines) {
    if (machine.powered) writePidFile(machine);
    else {
      machine.boot = async () => {
        await mountPrivateDirectories(machine, lab);
        writePidFile(machine);
      };
    }
  }
  await Promise.all(machines.map((machine) => machine.powerOn()));
  writeCommands(directory);
  console.log(welcomeText(machines, directory));
  // Pass all arguments, such as `-c COMMAND`, on to bash.
  const shell = spawn("bash", ["--norc", ...process.argv.slice(2)], {
    stdio: "inherit",
    env: { ...process.env, PATH: `${join(directory, "bin")}:${process.env.PATH}`, PS1: "lab# " },
  });
  process.on("SIGINT", () => undefined); // the shell handles Ctrl-C
  const [code] = await once(shell, "exit");
  return code ?? 1;
}

function writeCommands(directory: string): void {
  const bin = join(directory, "bin");
  mkdirSync(bin);
  const scripts: Record<string, string> = { on: ON_SCRIPT, power: POWER_SCRIPT };
  for (const program of ["quorated", "quorate-witness", "crm", "crm_mon"] as const) {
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
    `Shared directory:            $LAB (${directory}), deleted when this shell exits`,
  ].join("\n");
}

// Exiting also kills all remaining processes of the lab.
if (insideLab()) process.exit(await openShell(process.env.LAB ?? ""));
process.exitCode = await launch();
