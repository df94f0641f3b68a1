/**
 * node scripts/keep-compiled.js COMMAND ARGUMENT...: runs a command from its bundle and keeps what V8 has compiled for that (samples.js).
 * Without arguments: for each command that has a bundle. The package does that where it is installed, for V8 takes only what the same
 * version of it made on the same processor.
 */
import { writeFileSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { currentBundle } from "../bin/command.js";
import { keepCompiled, SAMPLES } from "./samples.js";

const [command, ...args] = process.argv.slice(2);
if (command === undefined) {
  await keepCompiled(Object.keys(SAMPLES).filter((each) => currentBundle(each)));
} else {
  const bundle = command === "quorated" ? compiledWhole(command) : currentBundle(command);
  await bundle.run(args);
  writeFileSync(`${bundle.file}.compiled`, bundle.compiled());
}

/** No sample fences a node, and a failover is no moment to compile that. V8 takes only what was kept under the flags that it has itself. */
function compiledWhole(command) {
  setFlagsFromString("--no-lazy");
  const bundle = currentBundle(command);
  setFlagsFromString("--lazy");
  return bundle;
}
