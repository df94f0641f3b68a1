/** Two clusters share a ticket through etcd. The service moves between them, and is never active at both. */
import type { Millis } from "../../src/core/model/duration.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { etcdLeaderLoss, partition, runFault, siteLoss, switchover } from "../sites/faults.js";
import { TwoSites } from "../sites/two-sites.js";
import type { Example } from "./example.js";

export const twoSites: Example = {
  name: "two-sites",
  title: "Two sites and etcd: a service survives the loss of a site, and never runs at both",
  async run(lab, log) {
    log("  starting two clusters and three etcd members; the first grant takes the full waiting time");
    const sites = await TwoSites.start(lab, TIMING_PROFILES.default);
    log(`  ${sites.active.name} serves; the recovery bound is ${seconds(await sites.recoveryBoundMs())}`);
    for (const fault of [switchover, etcdLeaderLoss, partition, siteLoss]) {
      const before = sites.active;
      const { recoveryMs, stoppedMs } = await runFault(sites, fault);
      const stopped = stoppedMs === undefined ? "" : `${before.name} stopped after ${seconds(stoppedMs)}, `;
      const moved = `${stopped}${sites.active.name} served after ${seconds(recoveryMs)}`;
      log(`* ${fault.name}: ${sites.active === before ? `${before.name} kept serving` : moved}`);
    }
    log(`  times that both sites were active: ${sites.watch.conflicts.length}`);
    const problems = sites.problems();
    for (const problem of problems) log(`  FAILED: ${problem}`);
    return problems;
  },
};

function seconds(duration: Millis): string {
  return `${(duration / 1000).toFixed(1)} s`;
}
