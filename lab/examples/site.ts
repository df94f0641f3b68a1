/**
 * The environment of an example: nodes with its files installed, backend servers, a power switch and a client.
 *
 * Each step reports the downtime that the client saw. A failed check is recorded, while an error ends the run.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type NodeName, sortedKeys } from "../../src/core/model/names.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import type { StatusModel } from "../../src/status/model.js";
import { activeNode, Cluster, isMember } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { documentedCommands } from "../common/guides.js";
import { monotonicMs } from "../common/monotonic.js";
import { PROJECT } from "../common/project.js";
import type { Lab } from "../lab.js";
import { formatOutage, formatStall } from "../measure/outage.js";
import type { Prober } from "../measure/prober.js";
import type { Machine } from "../namespaces/machine.js";
import { mountPrivateDirectories } from "../namespaces/private-mounts.js";
import { CLIENT_LINK, NODE_SUBNETS, RoutedNetwork } from "../services/routed-network.js";
import type { Example } from "./example.js";

const REQUESTS_PER_SECOND = 200;
/** Only detects hangs. The first start of a promotable database runs a dozen agent operations in a row. */
const TIMEOUT_MS = 180_000;
/** New connections wait during a planned move, which can take more than a second on a busy machine. */
const REQUEST_TIMEOUT_MS = 4000;
/** Each step is measured for this long after recovery, to catch a second outage. */
const POST_RECOVERY_MS = 1000;

/** One setup in examples/: its files and the steps that exercise it. */
export interface Setup extends Omit<Example, "run"> {
  /** The folder in examples/, if several setups share one. The default is the name. */
  readonly folder?: string;
  /** The number of nodes; default 2. */
  readonly nodes?: number;
  /** The default is that of the product. */
  readonly tokenMs?: number;
  /** The number of cluster links; default 1. */
  readonly links?: number;
  /** Puts each of three nodes in its own subnet, behind a BGP router (`Site.network`). */
  readonly routed?: true;
  /** Maps each file in that folder to the subdirectory of /etc where the nodes install it. */
  readonly files: Readonly<Record<string, string>>;
  /**
   * The file with the cluster configuration, in crm syntax or YAML, a heading of docs/how-to/health-checks.md, or the
   * arguments of `crm setup`.
   */
  readonly resources: string | { readonly recipe: string } | { readonly setup: readonly string[] };
  /** The names of the backend machines. */
  readonly servers: readonly string[];
  /** Starts a backend; `number` starts at 1. The default is a web server on port 8080. */
  readonly startServer?: (machine: Machine, number: number, lab: Lab) => Promise<void>;
  /** Runs once on each node, after its files are installed. */
  readonly prepare?: (machine: Machine) => Promise<void>;
  /** Runs on each node at every boot, to start services outside the cluster. */
  readonly boot?: (machine: Machine, lab: Lab) => Promise<void>;
  /** Runs when the cluster has formed, before its configuration is loaded. */
  readonly beforeLoad?: (site: Site) => Promise<void>;
  readonly run: (site: Site) => Promise<void>;
}

export class Site {
  readonly problems: string[] = [];
  private prober: Prober | undefined;

  private constructor(
    readonly lab: Lab,
    readonly cluster: Cluster,
    readonly client: Machine,
    readonly servers: readonly Machine[],
    private readonly routedNetwork: RoutedNetwork | undefined,
    readonly log: (line: string) => void,
  ) {}

  static async build(lab: Lab, setup: Setup, log: (line: string) => void): Promise<Site> {
    const size = setup.nodes ?? 2;
    const [cluster, client, ...servers] = await Promise.all([
      Cluster.start(lab, {
        size,
        tokenMs: setup.tokenMs ?? TIMING_PROFILES.default,
        twoNode: size === 2,
        links: setup.links ?? 1,
        ...(setup.routed && { subnets: NODE_SUBNETS }),
      }),
      lab.startClient("client", setup.routed && CLIENT_LINK),
      ...setup.servers.map((name, index) => startServer(lab, setup, name, index + 1)),
    ]);
    await Promise.all(cluster.nodes.map(({ machine }) => installFiles(lab, machine, setup)));
    const network = setup.routed && (await RoutedNetwork.start(lab, cluster));
    const site = new Site(lab, cluster, client, servers, network, log);
    const names = cluster.nodes.map(({ name }) => name);
    await cluster.waitFor("all nodes are members", (model) => names.every((name) => isMember(model, name)));
    await setup.beforeLoad?.(site);
    if (typeof setup.resources === "string") {
      const resources = readFileSync(join(exampleDirectory(setup), setup.resources), "utf8");
      await cluster.load(resources.replaceAll("/usr/lib/quorate", PROJECT), setup.resources);
    } else if ("setup" in setup.resources) {
      await cluster.crm("--yes", "setup", ...setup.resources.setup);
    } else {
      const [, ...args] =
        documentedCommands("health-checks.md", setup.resources.recipe).match(/'[^']*'|[^\s\\]+/g) ?? [];
      await cluster.crm(...args.map((word) => word.replaceAll("'", "")));
    }
    await site.waitUntilSettled();
    return site;
  }

  get network(): RoutedNetwork {
    if (!this.routedNetwork) throw new LabError("the setup is not routed");
    return this.routedNetwork;
  }

  /** Starts sending requests to the address. */
  startRequests(host: string, port = 80, rate = REQUESTS_PER_SECOND): void {
    const settings = { host, port, rate, timeoutMs: REQUEST_TIMEOUT_MS };
    this.prober = this.lab.startProber({ machine: this.client, ...settings });
  }

  /** Runs an action and reports its downtime. No request may fail during a `planned` step. */
  async step(label: string, kind: "planned" | "unplanned", action: () => Promise<void>): Promise<void> {
    const { prober } = this;
    if (!prober) throw new LabError("the prober has not been started");
    const fromMs = monotonicMs();
    await action();
    await prober.firstSuccess(monotonicMs(), TIMEOUT_MS);
    await delay(POST_RECOVERY_MS);
    const outage = await prober.measure({ fromMs, toMs: monotonicMs() });
    this.log(`* ${label}: ${formatOutage(outage)}${formatStall(outage)}`);
    if (kind === "planned" && outage.failed > 0) this.recordFailure(`${label}: ${outage.firstError}`);
    if (!outage.recovered) this.recordFailure(`${label}: the service did not recover`);
  }

  expect(label: string, actual: unknown, expected: unknown): void {
    if (JSON.stringify(actual) === JSON.stringify(expected)) this.log(`  ${label}: ${String(expected)}`);
    else this.recordFailure(`${label}: expected ${String(expected)}, got ${String(actual)}`);
  }

  /** Runs curl, by default on the client, and returns its output. */
  async get(url: string, options: readonly string[] = [], machine = this.client): Promise<string> {
    const { stdout } = await machine.run(["curl", "--silent", "--max-time", "5", ...options, url]);
    return stdout.trim();
  }

  httpStatus(url: string, ...options: readonly string[]): Promise<string> {
    return this.get(url, ["--output", "/dev/null", "--write-out", "%{http_code}", ...options]);
  }

  /** Waits until all nodes are members and the cluster is idle. */
  waitUntilSettled(): Promise<StatusModel> {
    return this.cluster.waitUntilSettled(TIMEOUT_MS);
  }

  async holder(resource: string): Promise<NodeName> {
    const node = activeNode(await this.waitUntilSettled(), resource);
    if (node === undefined) throw new LabError(`${resource} is not running`);
    return node;
  }

  /** Waits until the node has rejoined, and returns the device that last fenced it. */
  async fencedBy(node: NodeName): Promise<string | undefined> {
    const { state } = await this.waitUntilSettled();
    const records = state.status.fencing.filter((each) => each.target === node && each.state === "succeeded");
    return records.toSorted((a, b) => a.time - b.time).at(-1)?.device;
  }

  /** Boots a node that has lost power, and waits until it has rejoined. */
  async powerOn(node: NodeName): Promise<void> {
    await this.machine(node).powerOn();
    await this.cluster.waitFor(`${node} is a member`, (model) => isMember(model, node), TIMEOUT_MS);
    await this.waitUntilSettled();
  }

  async waitForMove(resource: string, to: NodeName): Promise<void> {
    await this.cluster.waitFor(`${resource} is on ${to}`, (model) => activeNode(model, resource) === to, TIMEOUT_MS);
  }

  /** Waits until the check passes on exactly these nodes, which must be in sorted order. */
  async waitForCheck(check: string, passing: readonly NodeName[]): Promise<void> {
    await this.cluster.waitFor(`${check} passes on ${passing.join(" and ") || "no node"}`, ({ state }) => {
      const { nodes } = state.status;
      return String(sortedKeys(nodes).filter((node) => nodes[node]?.attributes[check] === "1")) === String(passing);
    });
  }

  otherNode(node: NodeName): NodeName {
    const found = this.cluster.nodes.find(({ name }) => name !== node);
    if (!found) throw new LabError(`there is no node other than ${node}`);
    return found.name;
  }

  machine(node: NodeName): Machine {
    return this.cluster.node(node).machine;
  }

  private recordFailure(label: string): void {
    this.problems.push(label);
    this.log(`  FAILED: ${label}`);
  }
}

/** Returns the directory of the example's files. */
export function exampleDirectory({ name, folder = name }: Pick<Setup, "name" | "folder">): string {
  return join(PROJECT, "examples", folder);
}

async function startServer(
  lab: Lab,
  { startServer: start, routed }: Setup,
  name: string,
  number: number,
): Promise<Machine> {
  const links = routed && CLIENT_LINK;
  if (!start) return (await lab.startWebServer(name, links)).machine;
  const machine = lab.addMachine(name, "web", links);
  await machine.powerOn();
  await start(machine, number, lab);
  return machine;
}

/** Installs the files on the machine's disk, and repeats the mounts at every boot. */
export async function installFiles(
  lab: Lab,
  machine: Machine,
  setup: Pick<Setup, "name" | "folder" | "files" | "boot" | "prepare">,
): Promise<void> {
  const { boot } = machine;
  machine.boot = async () => {
    await mountPrivateDirectories(machine, lab);
    await setup.boot?.(machine, lab);
    await boot();
  };
  await mountPrivateDirectories(machine, lab);
  for (const [file, folder] of Object.entries(setup.files)) {
    await machine.runOrFail(["cp", join(exampleDirectory(setup), file), join("/etc", folder, file)]);
  }
  await setup.prepare?.(machine);
  await setup.boot?.(machine, lab);
}
