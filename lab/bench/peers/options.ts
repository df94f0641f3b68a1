/** Parses the command line of the peers benchmark. */
import { Option } from "commander";
import { createCommand, parsePositiveInteger } from "../../common/command-line.js";

export interface PeersOptions {
  readonly runs: number;
  /** Matches the names of the contenders to run. */
  readonly only?: RegExp;
  /** In ms. If given, the benchmark looks for the shortest stable token instead of comparing the stacks. */
  readonly tokens?: readonly number[];
  /** Compares two nodes of Quorate and of keepalived instead. */
  readonly pair?: true;
  /** Measures the health checks instead. */
  readonly checks?: true;
  /** Measures the phases of a failover, and larger clusters, instead. */
  readonly scale?: true;
  readonly soakSeconds: number;
  readonly publish?: true;
}

/** Throws CommanderError. */
export function parseOptions(args: readonly string[]): PeersOptions {
  return createCommand("npm run bench -- peers", "Compare Quorate, Pacemaker and keepalived, in at most 12 minutes.")
    .option("--runs <count>", "runs per scenario and contender", parsePositiveInteger, 5)
    .option("--only <pattern>", "run only the contenders whose names match", (text) => new RegExp(text, "i"))
    .addOption(
      new Option("--pair", "instead, compare two nodes with keepalived on one network and on two").conflicts("tokens"),
    )
    .addOption(
      new Option("--checks", "instead, measure the death of a checked service, and the cost of checks").conflicts([
        "pair",
        "tokens",
      ]),
    )
    .addOption(
      new Option("--scale", "instead, measure the phases of a failover, and clusters of up to 32 nodes").conflicts([
        "pair",
        "checks",
        "tokens",
      ]),
    )
    .option("--tokens <ms,...>", "instead, find the shortest of these tokens that is stable, and its outage", (text) =>
      text.split(",").map((each) => parsePositiveInteger(each)),
    )
    .option("--soak-seconds <count>", "the time for which a token must be stable", parsePositiveInteger, 120)
    .option("--publish", "write the tables into README.md and benchmarks/README.md")
    .parse(args, { from: "user" })
    .opts<PeersOptions>();
}
