/** Chooses the simulated time: `--set-datetime`, else the CIB's execution date, else the current time. */

import { parseTime } from "../../../core/model/iso8601.js";
import { formatUtcTimestamp } from "../../../status/text/date.js";
import { usageError } from "../../common/command-error.js";

export interface SimulatedTime {
  /** Milliseconds since the Unix epoch; undefined for the current time. */
  readonly now: number | undefined;
  readonly notice: readonly string[];
}

/** Prefers `requested` (ISO 8601) to the execution date saved in the CIB. Throws a usage error for an invalid time. */
export function chooseTime(requested: string | undefined, executionDateMs: number | undefined): SimulatedTime {
  if (requested !== undefined) {
    const now = parseTime(requested);
    if (now === undefined) throw usageError(`invalid time '${requested}': use ISO 8601, such as 2030-01-31T12:00:00Z`);
    return { now, notice: [`Setting effective cluster time: ${requested}`] };
  }
  if (executionDateMs === undefined) return { now: undefined, notice: [] };
  return {
    now: executionDateMs,
    notice: [`Using the original execution date of: ${formatUtcTimestamp(executionDateMs)}`],
  };
}
