/**
 * Limits V8's young generation in a program that runs for months. Node.js 20 stops at 32 MiB, but Node.js 24 lets it grow
 * to 128 MiB in a busy process, and keeps that memory.
 *
 * V8 reads --max-semi-space-size only at its start, and these programs are started in many ways. It reads the growth factor
 * whenever the young generation is due to grow.
 */
const { getHeapSpaceStatistics, setFlagsFromString } = require("node:v8");

const MAX_BYTES = 32 * 2 ** 20;
const DEFAULT_GROWTH_FACTOR = 2;

function limitYoungGeneration() {
  // Another version of V8 may not have the flag, and would print an error.
  if (!process.versions.node.startsWith("24.")) return;
  let current = DEFAULT_GROWTH_FACTOR;
  new PerformanceObserver(() => {
    const bytes = getHeapSpaceStatistics().find((space) => space.space_name === "new_space").space_size;
    // V8 shrinks the young generation of an idle process, so growth must be allowed again.
    const factor = bytes * DEFAULT_GROWTH_FACTOR > MAX_BYTES ? 1 : DEFAULT_GROWTH_FACTOR;
    if (factor !== current) setFlagsFromString(`--semi-space-growth-factor=${factor}`);
    current = factor;
  }).observe({ entryTypes: ["gc"] });
}

module.exports = { limitYoungGeneration };
