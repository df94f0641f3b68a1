/** Parses the command line of the scheduler benchmark. */
import { Option } from "commander";
import { createCommand, parsePositiveInteger } from "../../common/command-line.js";
import type { ClusterSize } from "./generator.js";
import { DEFAULT_SIZES, parseSizes } from "./sizes.js";

export interface SchedulerBenchOptions {
  readonly sizes: readonly ClusterSize[];
  readonly growth: boolean;
  readonly repetitions: number;
  /** The timeout for Pacemaker's program. */
  readonly timeoutMs: number;
  /** The path of Pacemaker's program; empty to skip it. */
  readonly peer: string;
  readonly json: string | undefined;
}

/** Returns the options of the command line. Throws CommanderError. */
export function parseOptions(args: readonly string[]): SchedulerBenchOptions {
  const sizes = new Option(
    "--sizes <list>",
    "NODESxRESOURCES, with optional xCONSTRAINTS per ten resources (6 if omitted)",
  );
  const { timeout, ...options } = createCommand(
    "npm run bench -- scheduler",
    "Compare our crm_simulate with Pacemaker's.",
  )
    .addOption(sizes.argParser(parseSizes).default(parseSizes(DEFAULT_SIZES), DEFAULT_SIZES))
    .option("--no-growth", "do not measure how time grows with nodes, resources and constraints")
    .option("--repetitions <count>", "maximum number of rounds; none starts after 30 s", parsePositiveInteger, 15)
    .option("--timeout <seconds>", "time limit for Pacemaker's program", parsePositiveInteger, 120)
    .option("--peer <file>", "Pacemaker's program; empty to skip it", "/usr/sbin/crm_simulate")
    .option("--json <file>", "write the results as JSON")
    .parse(args, { from: "user" })
    .opts<Omit<SchedulerBenchOptions, "timeoutMs"> & { timeout: number }>();
  return { ...options, timeoutMs: 1000 * timeout };
}
