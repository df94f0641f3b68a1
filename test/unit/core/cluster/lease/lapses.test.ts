import assert from "node:assert/strict";
import { test } from "node:test";
import {
  isOverloaded,
  type LapseFacts,
  NO_LAPSES,
  observeLapses,
  slownessOf,
} from "../../../../../src/core/cluster/lease/lapses.js";

type Observation = Partial<LapseFacts> & Pick<LapseFacts, "now">;

const SOUND = { tokenMs: 1000, silentSince: undefined, quorum: "present", stalledAt: -Infinity } as const;

function lapse(since: number, lengthMs = 200, quorum: LapseFacts["quorum"] = "present"): Observation[] {
  const end = since + lengthMs;
  return [{ now: since, silentSince: since }, { now: end, silentSince: since, quorum }, { now: end }];
}

const TWICE = [...lapse(0), ...lapse(5000)];
const CASES: readonly (readonly [string, Observation[], string | undefined])[] = [
  ["one short lapse is no fault", lapse(0), undefined],
  ["the second within a minute is", TWICE, "lapsing"],
  ["a later one is not", [...lapse(0), ...lapse(70_000)], undefined],
  ["a moment of service does not divide a lapse", [...lapse(0), ...lapse(300)], undefined],
  ["one long lapse is", lapse(0, 2500), "lapsing"],
  ["a loss of quorum explains a lapse", [...lapse(0, 2500, "lost"), ...lapse(5000)], undefined],
  ["the gate's report of the same lapse does not count", [...lapse(0), { now: 210, silentSince: 0 }], undefined],
  ["the fault ends after five minutes", [...TWICE, { now: 310_000 }], undefined],
  ["a stall prolongs it", [...TWICE, { now: 200_000, stalledAt: 200_000 }, { now: 310_000 }], "lapsing"],
  ["a stall alone is no fault", [{ now: 1000, stalledAt: 0 }], "stalled"],
];

for (const [title, observations, expected] of CASES) {
  test(title, () => {
    const facts = observations.map((each) => ({ ...SOUND, ...each }));
    assert.equal(slownessOf(facts.reduce(observeLapses, NO_LAPSES), facts.at(-1) ?? assert.fail()), expected);
  });
}

for (const [title, observations, now, expected] of [
  ["two pauses are no overload", TWICE, 6000, false],
  ["a long lapse of a slow holder is", [...lapse(0), ...lapse(5000, 1000)], 7000, true],
  ["a long lapse that is no fault is not", lapse(0, 1000), 2000, false],
  ["an overload ends after a minute", lapse(0, 2500), 61_000, false],
] as const) {
  test(title, () => {
    const state = observations.map((each) => ({ ...SOUND, ...each })).reduce(observeLapses, NO_LAPSES);
    assert.equal(isOverloaded(state, now), expected);
  });
}
