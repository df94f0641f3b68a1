/**
 * Gives the same faults to a Quorate pair and to a keepalived pair, whose addresses a provider moves.
 *
 * An outage is the number of failed requests, divided by their rate. A fault can cause several gaps, and all of them count.
 */
import { writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { Millis } from "../../src/core/model/duration.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { holdsAddress } from "../measure/address-watch.js";
import type { Prober } from "../measure/prober.js";
import type { Machine } from "../namespaces/machine.js";
import { Cloud } from "../services/cloud.js";
import { HAPROXY_CONFIG } from "../services/proxied-site.js";
import { type Bench, defineBench } from "./bench.js";
import { waitUntil } from "./peers/stack.js";
import { type Pair, startKeepalived, startQuorate } from "./provider-stacks.js";
import { formatMarkdownTable } from "./series.js";

const RATE = 100;
/** After a fault has ended, a pair has this long to serve again. */
const RECOVERY_TIMEOUT_MS: Millis = 30_000;
/** A run ends when no request has failed for this long. It is also the pause before a fault. */
const STABLE_MS: Millis = 5000;
const CONTENDERS = { Quorate: startQuorate, keepalived: startKeepalived };

interface Scene {
  readonly cloud: Cloud;
  readonly pair: Pair;
  readonly holder: Machine;
  readonly peer: Machine;
}

/** Each resolves when its fault has ended, or has had time to take effect. */
const FAULTS: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  "Power cut of the holder": ({ holder }) => holder.cutPower(),
  "Standby of the holder": ({ pair, holder }) => pair.standby(holder),
  "Split for 15 s": async ({ cloud, holder, peer }) => {
    await cloud.split(holder.name, peer.name);
    await delay(15_000);
    await cloud.heal();
  },
  "Power cut, and the API fails for 15 s": async ({ cloud, holder }) => {
    cloud.setFault("error");
    await Promise.all([holder.cutPower(), delay(15_000)]);
    cloud.setFault(undefined);
  },
  "Move and move back; the first call is 12 s late": async ({ cloud, pair, holder, peer }) => {
    cloud.api.lateCalls.set(peer.name, 12_000);
    const moved = pair.move(holder, peer);
    const callIsUnderWay = waitUntil(`${peer.name} calls the API`, () => !cloud.api.lateCalls.has(peer.name));
    const lateCall = callIsUnderWay.then(() => delay(12_000 + cloud.api.switchMs));
    await Promise.all([moved, callIsUnderWay.then(() => delay(2000)).then(() => pair.move(peer, holder)), lateCall]);
  },
};

const ROWS = Object.keys(FAULTS).map((_, index) => index + 1);

interface Run {
  readonly contender: string;
  readonly fault: string;
  readonly outageSeconds: number;
  readonly hasRecovered: boolean;
}

export const provider: Bench = {
  ...defineBench(
    "outages of Quorate and of keepalived with a notify script, in a cloud whose API moves the address",
    {
      repetitions: { description: "runs of each fault", defaults: [2], min: 1, max: 20 },
      rows: { description: "the faults, by their rows in the table", defaults: ROWS, min: 1, max: ROWS.length },
    },
    async (lab, { repetitions: [repetitions = 0], rows }, log) => {
      const faults = Object.entries(FAULTS).filter((_, index) => rows.includes(index + 1));
      const cloud = await Cloud.start(lab);
      const client = await lab.startClient("client");
      await cloud.connect([client]);
      const haproxyFile = join(lab.settings.directory, "haproxy.cfg");
      writeFileSync(haproxyFile, HAPROXY_CONFIG);
      const runs: Run[] = [];
      const loads: number[] = [];
      for (const [contender, start] of Object.entries(CONTENDERS)) {
        const pair = await start({ lab, cloud, haproxyFile });
        const prober = lab.startProber({ machine: client, host: pair.address, port: 80, rate: RATE });
        for (let repetition = 0; repetition < repetitions; repetition++) {
          for (const [fault, inject] of faults) {
            const scene = await prepareScene(cloud, pair, prober);
            const run = { contender, fault, ...(await measure(prober, () => inject(scene))) };
            log(`${contender}, ${fault}: ${formatRun(run)}`);
            runs.push(run);
            loads.push(loadavg()[0] ?? 0);
          }
        }
        await prober.stop();
        await Promise.all(pair.machines.map((machine) => machine.close()));
      }
      return summarizeRuns(runs, Math.max(...loads));
    },
  ),
  publishable: true,
};

/** Undoes the last fault. If the provider still delivers to the wrong node, it repairs that as an administrator would. */
async function prepareScene(cloud: Cloud, pair: Pair, prober: Prober): Promise<Scene> {
  const holders = () => pair.machines.filter((machine) => holdsAddress(machine, pair.address));
  await Promise.all(pair.machines.map((machine) => machine.powerOn()));
  await pair.restore();
  // The calls that follow a return end within this time. The random part varies the phase of the heartbeats.
  await delay(STABLE_MS + Math.random() * 1000);
  await waitUntil("one node has the address", () => holders().length === 1);
  const [holder] = holders() as [Machine];
  await cloud.api.assign(pair.address, holder.name);
  await waitUntil("the client is served", () => isStable(prober));
  if (
    !isDeepStrictEqual(
      holders().map(({ name }) => name),
      [holder.name],
    )
  )
    throw new LabError("the address has moved before the fault");
  return { cloud, pair, holder, peer: pair.machines.find((each) => each !== holder) as Machine };
}

async function measure(prober: Prober, inject: () => Promise<void>): Promise<Omit<Run, "contender" | "fault">> {
  const fromMs = monotonicMs();
  await inject();
  const deadline = monotonicMs() + RECOVERY_TIMEOUT_MS;
  await delay(STABLE_MS);
  while (!isStable(prober) && monotonicMs() < deadline) await delay(200);
  const { failed, recovered } = await prober.measure({ fromMs, toMs: monotonicMs() });
  return { outageSeconds: failed / RATE, hasRecovered: recovered };
}

function isStable(prober: Prober): boolean {
  const results = prober.endedSince(monotonicMs() - STABLE_MS);
  return results.length > 0 && results.every(({ error }) => error === undefined);
}

function formatRun({ outageSeconds, hasRecovered }: Run): string {
  return hasRecovered ? `${outageSeconds.toFixed(2)} s` : "not repaired";
}

function summarizeRuns(runs: readonly Run[], highestLoad: number) {
  const contenders = Object.keys(CONTENDERS);
  const faults = [...new Set(runs.map(({ fault }) => fault))];
  const runsOf = (fault: string, contender: string) =>
    runs.filter((each) => each.fault === fault && each.contender === contender);
  const rows = faults.map((fault) => [
    fault,
    ...contenders.map((each) => runsOf(fault, each).map(formatRun).join(", ")),
  ]);
  const table = formatMarkdownTable(["Fault", ...contenders], rows);
  return {
    series: faults.flatMap((fault) =>
      contenders.map((contender) => ({
        label: `${contender}, ${fault}`,
        unit: "s",
        values: runsOf(fault, contender).map(({ outageSeconds }) => outageSeconds),
      })),
    ),
    problems: runs.flatMap(({ contender, fault, hasRecovered }) =>
      contender === "Quorate" && !hasRecovered ? `Quorate did not recover from: ${fault}` : [],
    ),
    report: `The highest load average after a fault was ${highestLoad.toFixed(1)}.\n\n${table}`,
  };
}
