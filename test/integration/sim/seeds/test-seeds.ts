/** Fixed simulator seeds. They are spread over several files, because the runner's timeout is per file. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FuzzOptions } from "../../../../sim/fuzz/options.js";
import { runSeeds, type SeedRange } from "../../../../sim/fuzz/seed-pool.js";

export function testSeeds(
  title: string,
  range: SeedRange,
  options: Pick<FuzzOptions, "sites" | "providers"> = {},
): void {
  test(`${range.count} seeds ${title} violate no invariant`, async () => {
    const last = (await runSeeds(range, options, { workers: 1, core: "production" })).at(-1);
    assert.equal(
      last?.violatedRule,
      undefined,
      ["npm run sim -- --seed", last?.seed, ...Object.keys(options).map((name) => `--${name}`)].join(" "),
    );
  });
}
