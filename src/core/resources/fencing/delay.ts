/**
 * Per-device fencing delays, which keep two nodes from fencing each other at the same moment.
 *
 * The base delay may differ by target (`pcmk_delay_base: lb1:5s;lb2:0s`). `pcmk_delay_max` adds a random amount so that
 * the sum stays below that maximum (pacemaker-fenced(7)). A base at or above the maximum is used unchanged.
 */
import type { Values } from "../../cib/configuration.js";
import { parseHostMap } from "../../cib/options/host-map.js";
import { readOption } from "../../cib/options/option.js";
import { FENCE_DEVICE_PARAMS } from "../../cib/options/registry.js";
import { type Millis, parseDuration } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";

/** Returns the delay in whole milliseconds. `random` is in the range [0, 1]. */
export function deviceDelay(params: Values, target: NodeName, random: number): Millis {
  const base = baseDelay(readOption(FENCE_DEVICE_PARAMS, params, "pcmk_delay_base"), target);
  const maxDelay = readOption(FENCE_DEVICE_PARAMS, params, "pcmk_delay_max");
  return base + Math.floor(Math.max(0, maxDelay - base) * random);
}

function baseDelay(text: string, target: NodeName): Millis {
  const duration = text.includes(":") ? (parseHostMap(text).get(target) ?? "0") : text;
  return parseDuration(duration) ?? 0;
}
