/**
 * Tunes V8 for a program that runs for months and is idle nearly all the time. benchmarks/README.md has the costs.
 *
 * These programs are started in many ways, so the flags are not on the command line. V8 reads each of them whenever it
 * makes the decision concerned.
 */
const { setFlagsFromString } = require("node:v8");

const FLAGS = [
  // The optimizing compilers take more memory and time than they save, and their output accumulates for hours.
  "--no-opt",
  "--no-maglev",
  // The young generation would grow to 128 MiB in a busy process, and stay that large.
  "--semi-space-growth-factor=1",
  "--optimize-for-size",
  // A parallel minor collection waits for its slowest helper, which on a busy machine costs more than it saves.
  "--no-parallel-scavenge",
  // V8 would discard the code of a failover as unused, and compile it again while clients wait.
  "--no-flush-bytecode",
];

function tuneV8() {
  for (const flag of FLAGS) setFlagsFromString(flag);
}

module.exports = { tuneV8 };
