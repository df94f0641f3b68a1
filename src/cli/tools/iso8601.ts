/** `iso8601`: checks a date and prints it in UTC. pcs runs it for every date in a rule. See iso8601(8). */
import { parseTime, SECOND } from "../../core/model/iso8601.js";
import { CommandError, usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";

const DATE_ADVICE = "use date(1)";

export const iso8601 = defineTool({
  name: "iso8601",
  usage: "{-d DATE | -n} [-S]",
  description: "Check an ISO 8601 date as rules read it, and print it in UTC. Exits with 2 if it is invalid.",
  options: {
    Options: [
      ["-d, --date <date>", "The date, with an optional time and offset."],
      ["-n, --now", "The current time."],
      ["-S, --epoch", "Print seconds since 1970."],
    ],
  },
  unsupported: [
    ["-p, --period <period>", DATE_ADVICE],
    ["-D, --duration <duration>", DATE_ADVICE],
    ["-E, --expected <text>", DATE_ADVICE],
    ["-s, --seconds", DATE_ADVICE],
    ["-L, --local", DATE_ADVICE],
    ["-O, --ordinal", DATE_ADVICE],
    ["-W, --week", DATE_ADVICE],
  ],
  run,
});

async function run(options: ParsedOptions, session: Session): Promise<void> {
  const date = options.get("date");
  if (date === undefined && !options.has("now")) throw usageError("no date given: add --date DATE or --now");
  const time = date === undefined ? Date.now() : readDate(date);
  const utc = `${new Date(time).toISOString().slice(0, 19).replace("T", " ")}Z`;
  const label = date === undefined ? "Current date/time" : "Date";
  session.print([`${label}: ${options.has("epoch") ? Math.floor(time / SECOND) : utc}`]);
}

/** Returns milliseconds since the epoch. Throws a CommandError (exit code 2) for an invalid date. */
export function readDate(text: string): number {
  const time = parseTime(text);
  if (time !== undefined) return time;
  throw new CommandError(ExitCode.invalidParameter, `invalid date '${text}': use a form such as 2026-03-01T09:00:00Z`);
}
