/** Turns on V8's optimizing compiler, which bin/v8-flags.js has turned off, in a process that needs it. */
import { setFlagsFromString } from "node:v8";
import { type Configuration, isLarge } from "../../core/cib/configuration.js";

let isEnabled = false;

/** Applies to all threads, until the process exits. */
export function optimizeIfLarge(configuration: Configuration): void {
  if (isEnabled || !isLarge(configuration)) return;
  isEnabled = true;
  setFlagsFromString("--opt");
}
