/**
 * Two clusters of three nodes that share an automatic ticket, configured with the files of examples/two-sites. etcd has
 * one member at each site and one at a third location.
 *
 *     client (subnet 0) ── router ─┬─ east1, east2, east3, etcd-east (subnet 1)
 *                                  ├─ west1, west2, west3, etcd-west (subnet 2)
 *                                  └─ etcd-third (subnet 3)
 */
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { formatDuration, type Millis } from "../../src/core/model/duration.js";
import { recoveryBoundMs } from "../../src/core/resources/tickets/timing.js";
import type { StatusModel } from "../../src/status/model.js";
import { Cluster } from "../cluster/cluster.js";
import { LONG_TOKEN_MS } from "../cluster/token.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { exampleDirectory, installFiles } from "../examples/site.js";
import type { Lab } from "../lab.js";
import type { Prober } from "../measure/prober.js";
import { SiteWatch } from "../measure/site-watch.js";
import type { Machine } from "../namespaces/machine.js";
import { Etcd, type EtcdMember } from "../services/etcd.js";

export const TICKET = "shop-ticket";
export const LEASE_MS: Millis = 5000;
/** Only detects a hang. */
export const TIMEOUT_MS: Millis = 120_000;

const EXAMPLE = { name: "two-sites", files: { "haproxy.cfg": "haproxy" } };
const SUBNETS = { client: 0, east: 1, west: 2, third: 3 } as const;
const REQUESTS_PER_SECOND = 20;
const REQUEST_TIMEOUT_MS: Millis = 3000;

type SiteName = "east" | "west";

export interface LabSite {
  readonly name: SiteName;
  readonly subnet: number;
  /** The address of the service at this site. */
  readonly address: string;
  readonly cluster: Cluster;
  /** The nodes and the site's etcd member. */
  readonly machines: readonly Machine[];
  /** Sends requests from the client to `address`. */
  readonly prober: Prober;
  /** The site's own copy of the etcd password. */
  readonly passwordFile: string;
}

export class TwoSites {
  readonly watch: SiteWatch;

  private constructor(
    readonly lab: Lab,
    readonly router: Machine,
    readonly etcd: Etcd,
    readonly east: LabSite,
    readonly west: LabSite,
  ) {
    this.watch = new SiteWatch([east, west]);
  }

  /** Resolves when east serves and west is on standby. */
  static async start(lab: Lab, tokenMs = LONG_TOKEN_MS): Promise<TwoSites> {
    const router = await lab.startRouter("router", Object.values(SUBNETS));
    const client = await lab.startClient("client", { subnet: SUBNETS.client });
    const addMember = (place: SiteName | "third") => lab.addMachine(`etcd-${place}`, "web", { subnet: SUBNETS[place] });
    const members = [addMember("east"), addMember("west"), addMember("third")] as const;
    await Promise.all(members.map((machine) => machine.powerOn()));
    const [etcd, east, west] = await Promise.all([
      Etcd.start({ directory: join(lab.settings.directory, "etcd"), members }),
      startSite(lab, "east", members[0], client, tokenMs),
      startSite(lab, "west", members[1], client, tokenMs),
    ]);
    const sites = new TwoSites(lab, router, etcd, east, west);
    for (const site of [east, west]) await sites.configure(site);
    await sites.waitUntilServing(east);
    await sites.waitUntilSettled();
    return sites;
  }

  /** Returns the site that is active. Throws LabError unless there is exactly one. */
  get active(): LabSite {
    const [name, ...others] = this.watch.active;
    if (name === undefined || others.length > 0) throw new LabError(`active sites: [${this.watch.active.join(", ")}]`);
    return name === "east" ? this.east : this.west;
  }

  other(site: LabSite): LabSite {
    return site === this.east ? this.west : this.east;
  }

  /** Returns the arguments of `crm` that connect a cluster to etcd with the credentials of a site. */
  async etcdSetCommand({ name, passwordFile }: LabSite): Promise<readonly string[]> {
    const { endpoints, caFile, user } = this.etcd.options;
    const { certFile, keyFile } = await this.etcd.authority.issue(name);
    copyFileSync(this.etcd.options.passwordFile, passwordFile);
    return [
      ...["cluster", "etcd", "set", "--endpoints", endpoints.join(","), "--cacert", caFile],
      ...["--cert", certFile, "--key", keyFile, "--user", user, "--password-file", passwordFile],
    ];
  }

  /** Waits until one of the sites answers a request sent from now on. Returns the monotonic time of the response. */
  async waitUntilServing(...sites: readonly LabSite[]): Promise<Millis> {
    const fromMs = monotonicMs();
    for (; monotonicMs() < fromMs + TIMEOUT_MS; await delay(50)) {
      const results = sites.flatMap(({ prober }) => prober.endedSince(fromMs));
      const response = results.find(({ sentMs, error }) => sentMs >= fromMs && error === undefined);
      if (response) return response.endedMs;
    }
    const statuses = await Promise.all(sites.map(({ cluster }) => cluster.status()));
    throw new LabError(
      `the service did not start at ${sites.map(({ name }) => name).join(" or ")}:\n${statuses.join("\n")}`,
    );
  }

  /** Waits until the site has stopped the service. Returns the monotonic time at which it did. */
  async waitUntilStopped({ name, cluster }: LabSite): Promise<Millis> {
    for (const deadline = monotonicMs() + TIMEOUT_MS; this.watch.active.includes(name); await delay(50)) {
      if (monotonicMs() > deadline) throw new LabError(`${name} did not stop the service:\n${await cluster.status()}`);
    }
    return this.watch.changes.findLast((_, index, all) => all[index - 1]?.active.includes(name))?.atMs ?? 0;
  }

  /** Waits until all etcd members work, both clusters are idle, and both name the active site as the holder. */
  async waitUntilSettled(): Promise<void> {
    for (const member of this.etcd.members) await this.waitForMember(member);
    const { name } = this.active;
    for (const { cluster } of [this.east, this.west]) {
      const agrees = (model: StatusModel) => arbitration(model)?.holder === name && !arbitration(model)?.problem;
      await cluster.waitFor(`${name} holds ${TICKET}`, agrees, TIMEOUT_MS);
      await cluster.waitUntilSettled(TIMEOUT_MS);
    }
  }

  /** Returns the documented limit on the time from a fault to the grant, for the waiting time that the status shows. */
  async recoveryBoundMs(): Promise<Millis> {
    const model = await this.active.cluster.waitFor("the waiting time is known", (each) => !!arbitration(each)?.waitMs);
    return recoveryBoundMs(LEASE_MS, arbitration(model)?.waitMs ?? 0);
  }

  /** Returns every violation so far: two active sites, a crashed daemon, or an error of the lab. */
  problems(): readonly string[] {
    const exits = [this.east, this.west].flatMap(({ cluster }) => cluster.unexpectedExits);
    return [
      ...this.watch.conflicts.map(({ atMs }) => `both sites were active at ${Math.round(atMs)} ms`),
      ...exits.map(({ node, reason }) => `the daemon of ${node} exited unexpectedly: ${reason}`),
      ...this.lab.errors.map(({ message }) => message),
    ];
  }

  private async waitForMember(member: EtcdMember): Promise<void> {
    for (const deadline = monotonicMs() + TIMEOUT_MS; ; await delay(200)) {
      try {
        await this.etcd.etcdctl(["get", "health"], member);
        return;
      } catch (error) {
        if (monotonicMs() > deadline) throw error;
      }
    }
  }

  /** Configures the site with the commands of docs/how-to/two-sites.md. */
  private async configure(site: LabSite): Promise<void> {
    const { name, cluster } = site;
    await cluster.crm(...(await this.etcdSetCommand(site)));
    await cluster.load(readFileSync(join(exampleDirectory(EXAMPLE), `${name}.crm`), "utf8"), `${name}.crm`);
    await cluster.crm("site", "ticket", "add", TICKET, "--lease", formatDuration(LEASE_MS), "--preferred", "east");
  }
}

async function startSite(
  lab: Lab,
  name: SiteName,
  etcdMachine: Machine,
  client: Machine,
  tokenMs: Millis,
): Promise<LabSite> {
  const subnet = SUBNETS[name];
  const cluster = await Cluster.start(lab, { name, prefix: name, tokenMs, subnets: [subnet, subnet, subnet] });
  const nodes = cluster.nodes.map(({ machine }) => machine);
  await Promise.all(nodes.map((machine) => installFiles(lab, machine, EXAMPLE)));
  await cluster.waitUntilSettled();
  const address = `198.18.${subnet}.100`;
  const requests = { rate: REQUESTS_PER_SECOND, timeoutMs: REQUEST_TIMEOUT_MS };
  const prober = lab.startProber({ machine: client, host: address, port: 80, ...requests });
  const passwordFile = join(lab.settings.directory, `${name}.password`);
  return { name, subnet, address, cluster, machines: [...nodes, etcdMachine], prober, passwordFile };
}

/** Returns the state of the ticket as the status shows it. */
export function arbitration({ state }: StatusModel) {
  return state.status.tickets?.[TICKET]?.arbitration;
}
