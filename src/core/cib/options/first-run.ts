/** When an operation first runs: `start-delay` and `interval-origin` (Pacemaker Explained, "Operation Properties"). */
import type { Millis } from "../../model/duration.js";
import type { Values } from "../configuration.js";
import type { OperationSpec } from "../operations/operation-spec.js";
import { readOption } from "./option.js";
import { OPERATION_OPTIONS } from "./registry.js";

/**
 * Returns the `start-delay` of an operation, or 0 if it has none. `params` are those of an operation, including its
 * `CRM_meta_` variables.
 */
export function startDelayMs({ CRM_meta_start_delay: text }: Values): Millis {
  return text === undefined ? 0 : readOption(OPERATION_OPTIONS, { "start-delay": text }, "start-delay");
}

/**
 * Returns the time until the first run of a recurring operation. `start-delay` takes precedence over `interval-origin`.
 */
export function firstRunDelayMs({ params, interval }: OperationSpec, wallNowMs: number): Millis {
  const delayMs = startDelayMs(params);
  const text = params.CRM_meta_interval_origin;
  if (delayMs > 0 || text === undefined) return delayMs;
  const origin = readOption(OPERATION_OPTIONS, { "interval-origin": text }, "interval-origin");
  return origin === undefined ? 0 : (((origin - wallNowMs) % interval) + interval) % interval;
}
