/**
 * Lifts the time limits that fence agents set for themselves. They are as short as 3 s, so a slow login would end a call
 * long before `stonith-timeout`.
 *
 * Never: a limit that the device sets is changed. `disable_timeout` overrides all three limits, so it is then not used.
 */
import type { Values } from "../../cib/configuration.js";
import type { FenceAgentProfile } from "../../cib/health/fence-agents.js";
import type { Millis } from "../../model/duration.js";

const LIMITS: readonly string[] = ["login_timeout", "power_timeout", "shell_timeout"];
const SWITCH = "disable_timeout";

/** Returns the parameters to add to those of a call that may take `timeoutMs`. */
export function liftedLimits(params: Values, profile: FenceAgentProfile | undefined, timeoutMs: Millis): Values {
  const isSet = (name: string) => Object.hasOwn(params, name) || Object.hasOwn(params, name.replace("_", "-"));
  if (!profile || isSet(SWITCH)) return {};
  const hasSwitch = profile.parameters.includes(SWITCH);
  if (hasSwitch && !LIMITS.some(isSet)) return { [SWITCH]: "1" };
  // 0 does not always mean no limit: with power_timeout=0, fence_sbd gives up after 5 s.
  const seconds = Math.ceil(timeoutMs / 1000);
  const open = LIMITS.filter((name) => profile.parameters.includes(name) && !isSet(name));
  return Object.fromEntries(open.map((name) => [name, String(seconds)]));
}
