/** Measures the recovery of an automatic ticket in the example two-sites, and compares it with the documented bound. */

import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import * as faults from "../sites/faults.js";
import { TwoSites } from "../sites/two-sites.js";
import { defineBench } from "./bench.js";
import type { Series } from "./series.js";

const CASES = [
  faults.siteLoss,
  faults.partition,
  faults.etcdLeaderLoss,
  faults.etcdLoss,
  faults.interSiteLinkLoss,
  faults.switchover,
  faults.frozenPartition,
];

export const sites = defineBench(
  "faults of two sites that share a ticket through etcd: recovery time against the documented bound",
  {
    cases: {
      description: CASES.map(({ name }, index) => `${index + 1}: ${name}`).join("; "),
      defaults: [1, 2, 3, 4, 5, 6],
      min: 1,
      max: CASES.length,
    },
    repetitions: { description: "runs per case", defaults: [3], min: 1, max: 100 },
  },
  async (lab, { cases, repetitions: [repetitions = 0] }, log) => {
    const twoSites = await TwoSites.start(lab, TIMING_PROFILES.default);
    const boundMs = await twoSites.recoveryBoundMs();
    const series: Series[] = [{ label: "recovery bound", unit: "ms", values: [boundMs] }];
    const late: string[] = [];
    for (const fault of CASES.filter((_, index) => cases.includes(index + 1))) {
      const runs: faults.Recovery[] = [];
      for (let run = 1; run <= repetitions; run++) {
        const recovery = await faults.runFault(twoSites, fault);
        runs.push(recovery);
        const line = `${fault.name}, run ${run}: ${Math.round(recovery.recoveryMs)} ms, bound ${Math.round(boundMs)} ms`;
        log(line);
        if (recovery.recoveryMs > boundMs) late.push(line);
      }
      series.push({ label: fault.name, unit: "ms", values: runs.map(({ recoveryMs }) => recoveryMs) });
      const stops = runs.flatMap(({ stoppedMs }) => stoppedMs ?? []);
      if (stops.length > 0) series.push({ label: "  until the old holder stopped", unit: "ms", values: stops });
    }
    series.push({ label: "both sites active", unit: "times", values: [twoSites.watch.conflicts.length] });
    return { series, problems: [...late, ...twoSites.problems()] };
  },
);
