/**
 * Times each feature from the command line, the live screen and HTTP, on a pair at several scales. See
 * benchmarks/README.md.
 */
import { once } from "node:events";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { LabError } from "../common/command.js";
import { type Program, programArgv } from "../common/project.js";
import type { Lab } from "../lab.js";
import type { Machine } from "../namespaces/machine.js";
import { mountPrivateDirectories } from "../namespaces/private-mounts.js";
import { type Bench, defineBench, type Log } from "./bench.js";
import { formatMarkdownTable, type Series } from "./series.js";

/** The inputs at scale 1. Ten times as many files reach the limit. */
const USUAL = { services: 3, sites: 5, files: 50 } as const;
const TIMEOUT_MS: Millis = 600_000;
const CONFIG = "/etc/haproxy/haproxy.cfg";
const WORK = "/var/lib/features";
const WEB = "127.0.0.1:9665";

type Size = { readonly [Input in keyof typeof USUAL]: number };

const bench = defineBench(
  "the time of each feature on a pair, at the usual size and at ten times that",
  { scales: { description: "multiples of the usual size", defaults: [1, 10], min: 1, max: 10 } },
  async (lab, { scales }, log) => {
    const servers = await Promise.all(["web1", "web2"].map((name) => lab.startWebServer(name)));
    const backends = servers.map(({ machine }) => machine.address);
    const runs: Map<string, Millis>[] = [];
    for (const [index, scale] of scales.entries()) {
      const nodes = await Promise.all([startNode(lab, `a${index}`), startNode(lab, `b${index}`)]);
      const trial = new Trial(nodes, sizeAt(scale), (line) => log(`scale ${scale}: ${line}`));
      await trial.run(backends);
      runs.push(trial.times);
      await Promise.all(nodes.map((node) => node.cutPower()));
    }
    const labels = [...(runs[0]?.keys() ?? [])];
    const series = runs.flatMap((times, index) =>
      [...times].map(([label, ms]): Series => ({ label: `${scales[index]}: ${label}`, unit: "ms", values: [ms] })),
    );
    const headings = scales
      .map(sizeAt)
      .map(({ services, sites, files }) => `${services} services, ${sites} sites, ${files} files`);
    const rows = labels.map((label) => [label, ...runs.map((times) => formatSeconds(times.get(label) ?? 0))]);
    return { series, problems: [], report: formatMarkdownTable(["", ...headings], rows) };
  },
);

export const features: Bench = { ...bench, publishable: true };

function sizeAt(scale: number): Size {
  const times = (count: number) => Math.round(count * scale);
  return { services: times(USUAL.services), sites: times(USUAL.sites), files: times(USUAL.files) };
}

function formatSeconds(ms: Millis): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

async function startNode(lab: Lab, name: string): Promise<Machine> {
  const machine = lab.addMachine(name, "node");
  machine.boot = () => mountPrivateDirectories(machine, lab);
  await machine.powerOn();
  mkdirSync(machine.pathInside(WORK));
  return machine;
}

/** One pass through the features. Each step builds on those before it, so the later ones see the whole configuration. */
class Trial {
  readonly times = new Map<string, Millis>();
  private readonly node: Machine;

  constructor(
    private readonly nodes: readonly [Machine, Machine],
    private readonly size: Size,
    private readonly log: Log,
  ) {
    this.node = nodes[0];
  }

  async run(backends: readonly string[]): Promise<void> {
    await this.createCluster();
    await this.setUpProxy(backends);
    await this.rollOutFiles();
    await this.addServices();
    await this.crm("`crm cluster drill`", "cluster drill --yes");
    await this.crm("`crm cluster backup`", `cluster backup ${WORK}/backup`);
    await this.crm("`crm cluster backup --verify`", `cluster backup --verify ${WORK}/backup`);
    await this.crm("`crm cluster restore --dry-run`", `cluster restore ${WORK}/backup --force --dry-run`);
    await this.crm("`crm report`", `report ${WORK}/report`);
    await this.importFiles(backends);
    for (const command of ["history", "history log", "history transitions", "configure history", "file history"])
      await this.crm(`\`crm ${command}\``, command);
    await this.time("First screen of `crm_mon`", () => this.showFirstScreen());
    await this.queryWeb();
  }

  private async createCluster(): Promise<void> {
    const output = await this.crm("`crm cluster init`", "cluster init --yes -q --name features");
    const [, ...join] = output.trim().split("\n").at(-1)?.split(" ") ?? [];
    await this.time("`crm cluster join`", () => command(this.nodes[1], "crm", [...join, "-q"]));
  }

  private async setUpProxy(backends: readonly string[]): Promise<void> {
    for (const node of this.nodes) {
      mkdirSync(node.pathInside("/etc/haproxy/lists"));
      for (const [index, path] of listFiles(this.size).entries())
        writeFileSync(node.pathInside(path), `/private/${index}\n`);
      writeFileSync(node.pathInside(CONFIG), haproxyConfig(this.size, backends));
    }
    await this.crm("`crm setup load-balancer`", `setup load-balancer --yes --vip ${address(0)} --proxy haproxy`);
  }

  private async rollOutFiles(): Promise<void> {
    await this.crm("`crm file add`, all files", "file add --yes --resource lb");
    appendFileSync(this.node.pathInside(CONFIG), "# edited\n");
    await this.crm("`crm file push`, one edit", "file push");
    for (const path of listFiles(this.size)) appendFileSync(this.node.pathInside(path), "/edited\n");
    await this.crm("`crm file push`, all files edited", "file push");
    await this.crm("`crm file list`", "file list");
    await this.crm("`crm file diff`", "file diff");
  }

  private async addServices(): Promise<void> {
    const check = "tcp://127.0.0.1:80";
    const setups = range(this.size.services - 2).map(
      (index) => `  - address: { name: s${index}, vip: ${address(index + 2)}, check: "${check}" }\n`,
    );
    this.write("services.yaml", `setup:\n${setups.join("")}`);
    await this.crm("`crm configure apply`, the other services", `configure apply --yes ${WORK}/services.yaml`);
    await this.crm("`crm setup address`, one more", `setup address --yes --vip ${address(1)} --check ${check}`);
  }

  private async importFiles(backends: readonly string[]): Promise<void> {
    const files = this.nodes.map(({ name }, index) => {
      this.write(`${name}.conf`, keepalivedConfig(this.size, backends, 150 - 50 * index));
      return `${name}=${WORK}/${name}.conf`;
    });
    await this.crm("`crm configure import`, keepalived.conf", `configure import ${files.join(" ")}`);
    this.write("cib.xml", await command(this.node, "crm", ["configure", "show", "xml"]));
    await this.crm("`crm configure import`, CIB XML", `configure import ${WORK}/cib.xml`);
  }

  private async showFirstScreen(): Promise<void> {
    const line = `stty cols 120 rows 50; exec ${programArgv("crm_mon").join(" ")}`;
    await this.readUntil(["script", "--quiet", "--command", line, "/dev/null"], address(0), "q");
  }

  private async queryWeb(): Promise<void> {
    const curl = (path: string) => [
      "curl",
      "--fail",
      "--silent",
      "--show-error",
      "--no-buffer",
      `http://${WEB}${path}`,
    ];
    this.node.startLogged("quorate-web", programArgv("quorate-web", "--listen", WEB));
    const deadline = performance.now() + TIMEOUT_MS;
    while ((await this.node.run(curl("/health"))).code !== 0 && performance.now() < deadline) await delay(100);
    await this.time("First scrape of `/metrics`", () => this.node.runOrFail(curl("/metrics")));
    await this.time("`/api/v1/status`", () => this.node.runOrFail(curl("/api/v1/status")));
    await this.time("First data of the dashboard", () => this.readUntil(curl("/api/v1/stream"), address(0), ""));
  }

  /** Runs a program until it has printed `text`, and then types `keys`. The power cut after the trial ends it in any case. */
  private async readUntil(argv: readonly string[], text: string, keys: string): Promise<void> {
    const child = this.node.spawn(argv, ["pipe", "pipe", "ignore"], { TERM: "xterm-256color" });
    const { promise: printed, resolve } = Promise.withResolvers<true>();
    let output = "";
    child.stdout?.on("data", (data: Buffer) => {
      output += data;
      if (output.includes(text)) resolve(true);
    });
    const result = await Promise.race([printed, once(child, "close"), delay(TIMEOUT_MS, false, { ref: false })]);
    if (result !== true) throw new LabError(`${argv.join(" ")} did not print ${text}: ${output}`);
    child.stdin?.end(keys);
    child.stdout?.removeAllListeners("data");
  }

  private write(name: string, text: string): void {
    writeFileSync(this.node.pathInside(`${WORK}/${name}`), text);
  }

  private crm(label: string, line: string): Promise<string> {
    return this.time(label, () => command(this.node, "crm", line.split(" ")));
  }

  private async time<T>(label: string, work: () => Promise<T>): Promise<T> {
    const startMs = performance.now();
    const result = await work();
    const elapsedMs = performance.now() - startMs;
    this.times.set(label, elapsedMs);
    this.log(`${label}: ${formatSeconds(elapsedMs)}`);
    return result;
  }
}

function command(machine: Machine, program: Program, args: readonly string[]): Promise<string> {
  return machine.runOrFail(programArgv(program, ...args), { timeoutMs: TIMEOUT_MS });
}

function range(length: number): number[] {
  return Array.from({ length }, (_, index) => index);
}

function address(service: number): string {
  return `198.18.0.${100 + service}`;
}

/** Returns the files that the proxy reads beside its configuration. */
function listFiles({ files }: Size): string[] {
  return range(files - 1).map((index) => `/etc/haproxy/lists/${index}.lst`);
}

function haproxyConfig(size: Size, backends: readonly string[]): string {
  const sites = range(size.sites).map((index) => `site${index}`);
  return [
    "global\n  stats socket /run/haproxy.sock mode 600 level admin",
    "defaults\n  mode http\n  timeout connect 1s\n  timeout client 10s\n  timeout server 10s",
    "frontend web\n  bind :80",
    ...listFiles(size).map((path) => `  http-request deny if { path -f ${path} }`),
    ...sites.map((site) => `  use_backend ${site} if { hdr(host) ${site}.example }`),
    "  default_backend site0",
    ...sites.flatMap((site) => [
      `backend ${site}\n  option httpchk GET /health`,
      ...backends.map((backend, index) => `  server web${index} ${backend}:8080 check`),
    ]),
    "",
  ].join("\n");
}

function keepalivedConfig({ services }: Size, backends: readonly string[], priority: number): string {
  return range(services)
    .map(
      (index) => `vrrp_script check${index} {
  script "/usr/bin/curl -fs http://${backends[0]}:8080/${index}"
  interval 2
}
vrrp_instance site${index} {
  interface eth0
  virtual_router_id ${index + 1}
  priority ${priority}
  virtual_ipaddress {
    198.18.1.${index + 1}/24
  }
  track_script {
    check${index}
  }
}
`,
    )
    .join("");
}
