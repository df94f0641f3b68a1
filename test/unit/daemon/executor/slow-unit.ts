/** Replies to the calls of SystemdBus, so that a test of a slow unit needs no D-Bus. */
import type { SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import { unitOfPath } from "../../agents/systemd/unit-path.js";

/** By their names in org.freedesktop.systemd1(5). */
type Properties = Readonly<Record<string, unknown>>;

export const STARTING = { ActiveState: "activating", SubState: "start", Job: [1, "/"] };
const DEFAULTS = { LoadState: "loaded", ActiveState: "active", TimeoutStartUSec: 900e6, TimeoutStopUSec: 900e6 };

export interface SlowUnit {
  /** The properties of `web.service` while its job lasts. */
  readonly during: Properties;
  /** The properties after the job. By default the unit is active. */
  readonly after?: Properties;
  /** The properties of a unit for whose job this one waits. */
  readonly awaited?: Properties;
}

/** Returns a replacement for `SystemdBus.call`. A job lasts until the unit has been polled `polls` times. */
export function slowUnitReplies({ during, after = {}, awaited }: SlowUnit, polls: number): SystemdBus["call"] {
  let hasJob = false;
  let pollCount = 0;
  const propertiesOf = (path: string | undefined) => {
    if (unitOfPath(path) === "db.service") return awaited;
    if (!hasJob) return {};
    return pollCount > polls ? after : during;
  };
  return async ({ member, path, body: [argument] = [] }) => {
    switch (member) {
      case "StartUnit":
      case "StopUnit":
      case "ReloadUnit":
        hasJob = true;
        return "/";
      case "GetAll":
        if (hasJob && unitOfPath(path) === "web.service" && !String(argument).endsWith(".Service")) pollCount++;
        return { ...DEFAULTS, ...propertiesOf(path) };
      case "GetJobBefore":
        return awaited && argument === 1 ? [[2, "db.service", "start"]] : [];
      default:
        return undefined;
    }
  };
}
