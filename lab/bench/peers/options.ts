/** Parses the command line of the peers benchmark. */

import { InvalidArgumentError, Option } from "commander";
import { createCommand, parsePositiveInteger } from "../../common/command-line.js";
import { SERVICE_FAULTS, type ServiceFault } from "./outcome.js";
import { MAX_SERVICES } from "./services/addresses.js";

const FAULT_NAMES = SERVICE_FAULTS.map(({ name }) => name).join(", ");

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
  /** Compares these numbers of services with keepalived instead. In ascending order. */
  readonly services?: readonly number[];
  /** The faults for `services`. */
  readonly faults?: readonly ServiceFault[];
  readonly soakSeconds: number;
  readonly publish?: true;
}

/** Returns the options of the command line. Throws CommanderError. */
export function parseOptions(args: readonly string[]): PeersOptions {
  const command = createCommand(
    "npm run bench -- peers",
    "Compare Quorate, Pacemaker and keepalived, in at most 12 minutes.",
  )
    .option(
      "--runs <count>",
      "runs per scenario and contender (default: 5, or 2 with --services)",
      parsePositiveInteger,
    )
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
    .addOption(
      new Option("--services [count,...]", "instead, compare many services with keepalived")
        .preset("1,10,30,100")
        .argParser(parseCounts)
        .conflicts(["pair", "checks", "scale", "tokens"]),
    )
    .option("--faults <name,...>", `with --services, measure only these: ${FAULT_NAMES}`, parseFaults)
    .option("--tokens <ms,...>", "instead, find the shortest of these tokens that is stable, and its outage", (text) =>
      text.split(",").map((each) => parsePositiveInteger(each)),
    )
    .option("--soak-seconds <count>", "the time for which a token must be stable", parsePositiveInteger, 120)
    .option("--publish", "write the tables into README.md and benchmarks/README.md")
    .parse(args, { from: "user" });
  const options = command.opts<Omit<PeersOptions, "runs">>();
  if (options.faults && !options.services) command.error("error: --faults needs --services");
  return { runs: options.services ? 2 : 5, ...options };
}

function parseCounts(text: string): number[] {
  const counts = text.split(",").map((each) => parsePositiveInteger(each));
  if (Math.max(...counts) > MAX_SERVICES) throw new InvalidArgumentError(`Expected at most ${MAX_SERVICES} services.`);
  return [...new Set(counts)].sort((a, b) => a - b);
}

function parseFaults(text: string): ServiceFault[] {
  return text.split(",").map((word) => {
    const fault = SERVICE_FAULTS.find(({ name }) => name === word);
    if (!fault) throw new InvalidArgumentError(`Expected some of ${FAULT_NAMES}.`);
    return fault.scenario;
  });
}
