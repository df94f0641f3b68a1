/**
 * Measures the run time of the status commands and the CPU usage of the idle live screen. As root, also measures
 * Pacemaker's and crmsh's commands, if installed, on three more machines with the same service.
 */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { Cluster } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { programArgv } from "../common/project.js";
import type { Lab } from "../lab.js";
import type { Machine } from "../namespaces/machine.js";
import { SITE_ADDRESS } from "../services/site.js";
import { defineBench, type Log } from "./bench.js";
import { LEASED, UNFENCED } from "./peers/contenders.js";
import { Pacemaker } from "./peers/pacemaker.js";
import { serviceLines } from "./peers/service-lines.js";
import type { StackSettings } from "./peers/stack.js";
import { cpuMsWithChildren } from "./process-usage.js";
import type { Series } from "./series.js";

/** The address of the Quorate cluster. The Pacemaker cluster uses SITE_ADDRESS. */
const QUORATE_ADDRESS = "198.18.0.101";
const TIMEOUT_MS: Millis = 60_000;
/** Time for the live screen to load and draw its first frame. */
const FIRST_FRAME_MS: Millis = 5000;
const HAPROXY_CONFIG = `defaults
  mode http
  timeout connect 1s
  timeout server 10s
  timeout client 10s
frontend site
  bind *:80
  default_backend servers
backend servers
  server web1 198.18.0.21:80
`;

interface TimedCommand {
  readonly label: string;
  readonly machine: Machine;
  readonly argv: readonly string[];
}

export const tools = defineBench(
  "run time of `crm status`, and CPU usage of the idle live screen",
  {
    runs: { description: "runs per command", defaults: [20], min: 1, max: 1000 },
    idle: { description: "seconds to measure the live screen", defaults: [60], min: 1, max: 3600 },
  },
  async (lab, { runs: [runs = 0], idle: [idleSeconds = 0] }, log) => {
    const haproxyFile = join(lab.settings.directory, "haproxy.cfg");
    writeFileSync(haproxyFile, HAPROXY_CONFIG);
    const settings = { lab, profile: UNFENCED, haproxyFile };
    // Start Pacemaker first, because only machines created later share its overlay mounts.
    const pacemakerMachine = await startPacemaker(settings, log);
    const quorate = await startQuorate(lab, settings);
    const commands: readonly TimedCommand[] = [
      { label: "crm status", machine: quorate, argv: programArgv("crm", "status") },
      { label: "crm_mon -1", machine: quorate, argv: programArgv("crm_mon", "-1") },
      { label: "Node.js start-up", machine: quorate, argv: [process.execPath, "-e", "0"] },
      ...(pacemakerMachine
        ? [
            { label: "Pacemaker's crm_mon -1", machine: pacemakerMachine, argv: ["/usr/sbin/crm_mon", "-1"] },
            { label: "crmsh's crm status", machine: pacemakerMachine, argv: ["/usr/sbin/crm", "status"] },
          ]
        : []),
    ];
    const screens: readonly TimedCommand[] = [
      { label: "live crm_mon, idle", machine: quorate, argv: programArgv("crm_mon") },
      ...(pacemakerMachine
        ? [{ label: "Pacemaker's live crm_mon, idle", machine: pacemakerMachine, argv: ["/usr/sbin/crm_mon"] }]
        : []),
    ];
    const times = await timeCommands(commands, runs);
    log(`measuring the live screen for ${idleSeconds} s`);
    return {
      series: [...times, ...(await Promise.all(screens.map((each) => measureIdleCpu(each, idleSeconds))))],
      problems: [],
    };
  },
);

async function startPacemaker(settings: StackSettings, log: Log): Promise<Machine | undefined> {
  if (process.getuid?.() !== 0 || !existsSync("/usr/sbin/pacemakerd") || !existsSync("/usr/sbin/crm")) {
    log("skipping Pacemaker and crmsh: they must be installed, and the benchmark must run as root");
    return undefined;
  }
  const pacemaker = new Pacemaker(settings);
  await pacemaker.start();
  await pacemaker.settle();
  return pacemaker.machines[0];
}

async function startQuorate(lab: Lab, settings: StackSettings): Promise<Machine> {
  const cluster = await Cluster.start(lab, { prefix: "q" });
  const lines = serviceLines({ ...settings, profile: LEASED }, "ocf:quorate:vip");
  await cluster.load(lines.join("\n").replace(SITE_ADDRESS, QUORATE_ADDRESS), "service.crm");
  await cluster.waitUntilSettled(TIMEOUT_MS);
  return cluster.node("q1").machine;
}

/** Alternates the commands, so that background load affects them equally. */
async function timeCommands(commands: readonly TimedCommand[], runs: number): Promise<readonly Series[]> {
  const series = commands.map(({ label }) => ({ label, unit: "ms", values: [] as Millis[] }));
  for (let run = 0; run < runs; run++) {
    for (const [index, { machine, argv }] of commands.entries()) {
      const began = monotonicMs();
      await machine.runOrFail(argv);
      series[index]?.values.push(monotonicMs() - began);
    }
  }
  return series;
}

async function measureIdleCpu({ label, machine, argv }: TimedCommand, seconds: number): Promise<Series> {
  // `script` provides a pseudo-terminal.
  const line = `stty columns 100 rows 40; exec ${argv.join(" ")}`;
  const terminal = machine.spawn(["script", "-qfec", line, "/dev/null"], ["pipe", "ignore", "ignore"], {
    TERM: "xterm",
  });
  await delay(FIRST_FRAME_MS);
  const [screen] = machine.processes().filter(({ command }) => command === argv.join(" "));
  if (!screen) throw new LabError(`${argv.join(" ")} has exited`);
  const [beganMs, before] = [monotonicMs(), cpuMsWithChildren(screen.pid)];
  await delay(seconds * 1000);
  const cpuShare = (cpuMsWithChildren(screen.pid) - before) / (monotonicMs() - beganMs);
  terminal.kill();
  return { label, unit: "% of a core", values: [100 * cpuShare] };
}
