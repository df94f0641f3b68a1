/**
 * The faults of two sites, for the example, the benchmark and the tests. Each starts from two settled sites, undoes its
 * damage, and rejects with LabError if the service does not end up where it should.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { activeNode } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { type LabSite, LEASE_MS, TICKET, type TwoSites } from "./two-sites.js";

/** A holder that could not renew its lease would have stopped within this time. */
const OBSERVATION_MS: Millis = 2 * LEASE_MS;

export interface Recovery {
  /** From the fault to the client's first response. If the service never stopped, the longest gap between responses. */
  readonly recoveryMs: Millis;
  /** From the fault until the old holder had stopped by itself. Absent if it lost power or kept running. */
  readonly stoppedMs?: Millis;
}

export interface SiteFault {
  readonly name: string;
  readonly inject: (sites: TwoSites) => Promise<Recovery>;
}

export const siteLoss: SiteFault = {
  name: "power cut of the active site",
  async inject(sites) {
    const { active } = sites;
    const fromMs = monotonicMs();
    await Promise.all(active.machines.map((machine) => machine.cutPower()));
    const servingMs = await sites.waitUntilServing(sites.other(active));
    await Promise.all(active.machines.map((machine) => machine.powerOn()));
    return { recoveryMs: servingMs - fromMs };
  },
};

export const partition: SiteFault = {
  name: "partition of the active site",
  inject: (sites) => isolateSite(sites, sites.active),
};

/** The frozen daemon cannot stop the service, so its peers must fence it before the other site starts. */
export const frozenPartition: SiteFault = {
  name: "partition of the active site, with a frozen daemon",
  async inject(sites) {
    const { active } = sites;
    const holder = activeNode(await active.cluster.waitUntilSettled(), "vip") ?? "";
    active.cluster.node(holder).signalDaemon("SIGSTOP");
    return isolateSite(sites, active);
  },
};

export const interSiteLinkLoss: SiteFault = {
  name: "partition between the sites, which both reach the third location",
  async inject(sites) {
    const [east, west] = [sites.east, sites.west].map(({ subnet }) => `198.18.${subnet}.0/24`);
    const changeRules = (verb: "add" | "delete") => {
      const input = `rule ${verb} from ${east} to ${west} blackhole\nrule ${verb} from ${west} to ${east} blackhole\n`;
      return sites.router.runOrFail(["ip", "-batch", "-"], { input });
    };
    const recovery = await expectNoInterruption(sites, () => changeRules("add"));
    await changeRules("delete");
    return recovery;
  },
};

export const etcdLeaderLoss: SiteFault = {
  name: "power cut of the etcd leader",
  async inject(sites) {
    const { machine } = await sites.etcd.leader();
    if (!machine) throw new LabError("the etcd leader does not run on a lab machine");
    const recovery = await expectNoInterruption(sites, () => machine.cutPower());
    await machine.powerOn();
    return recovery;
  },
};

/** No site may run without etcd, so the recovery is measured from the restart of its members. */
export const etcdLoss: SiteFault = {
  name: "loss of all etcd members",
  async inject(sites) {
    const { active, etcd } = sites;
    const fromMs = monotonicMs();
    await etcd.stop();
    const stoppedMs = (await sites.waitUntilStopped(active)) - fromMs;
    const restartMs = monotonicMs();
    await etcd.startAll();
    return { recoveryMs: (await sites.waitUntilServing(sites.east, sites.west)) - restartMs, stoppedMs };
  },
};

export const switchover: SiteFault = {
  name: "planned switchover",
  async inject(sites) {
    const { active } = sites;
    const target = sites.other(active);
    const fromMs = monotonicMs();
    const [servingMs] = await Promise.all([
      sites.waitUntilServing(target),
      active.cluster.crm("site", "switchover", TICKET, target.name),
    ]);
    return { recoveryMs: servingMs - fromMs, stoppedMs: (await sites.waitUntilStopped(active)) - fromMs };
  },
};

/** Injects the fault and waits until both sites have settled. The return of a site must not move the service back. */
export async function runFault(sites: TwoSites, { name, inject }: SiteFault): Promise<Recovery> {
  const recovery = await inject(sites);
  const { length } = sites.watch.changes;
  await sites.waitUntilSettled();
  if (sites.watch.changes.length > length) throw new LabError(`${name}: the service stopped again after its recovery`);
  return recovery;
}

/** Cuts the site off from the router, together with its etcd member. Its nodes still reach each other. */
async function isolateSite(sites: TwoSites, site: LabSite): Promise<Recovery> {
  const fromMs = monotonicMs();
  await sites.lab.network.isolate(sites.router.port(site.subnet));
  const [stoppedAtMs, servingMs] = await Promise.all([
    sites.waitUntilStopped(site),
    sites.waitUntilServing(sites.other(site)),
  ]);
  await sites.lab.network.heal();
  return { recoveryMs: servingMs - fromMs, stoppedMs: stoppedAtMs - fromMs };
}

async function expectNoInterruption(sites: TwoSites, inject: () => Promise<unknown>): Promise<Recovery> {
  const { active, watch } = sites;
  const fromMs = monotonicMs();
  await inject();
  await delay(OBSERVATION_MS);
  if (watch.changes.some(({ atMs }) => atMs >= fromMs)) {
    throw new LabError(`${active.name} stopped the service:\n${await active.cluster.status()}`);
  }
  return { recoveryMs: active.prober.measureSoFar({ fromMs, toMs: monotonicMs() }).downtimeMs };
}
