/** `npm run sim`: runs scenarios, fuzzes simulated clusters, and tests the invariants against mutant cores. */
import { randomInt } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { type Millis, parseDuration } from "../core/model/duration.js";
import type { FuzzOptions } from "./fuzz/cluster.js";
import { testMutants } from "./fuzz/mutation-testing.js";
import { replay, search } from "./fuzz/search.js";
import type { SeedRange } from "./fuzz/seed-pool.js";
import { runFilesWithExtraFaults, runScenarioFiles } from "./scenario/files.js";

interface Options
  extends Partial<Pick<FuzzOptions, "seed" | "links" | "quorum" | "diskLoss" | "watchdog" | "leased" | "routed">> {
  readonly rewrite?: boolean;
  readonly trace?: boolean;
  readonly extraFaults?: number;
  readonly seeds?: number;
  readonly from?: number;
  readonly only?: readonly number[];
  readonly mutants?: boolean;
  readonly bound: number;
  readonly workers: number;
  readonly nodes: number;
  readonly minutes: number;
  readonly token?: Millis;
  readonly witness?: string;
  readonly etcd?: boolean;
  readonly availability?: boolean;
  readonly sites?: boolean;
}

const USAGE_ERROR = 2;

const EXAMPLES = `
Examples:
  npm run sim -- test/scenario                     check the output of all scenarios
  npm run sim -- test/scenario/lease --rewrite     update their output, then read git diff
  npm run sim -- --seeds 100 --nodes 5             fuzz until an invariant is violated
  npm run sim -- --seed 17 --only 3,7 --trace      replay one seed with two of its faults

Exit status: 0 on success; 1 if a scenario differs, an invariant is violated or a mutant is
not caught; 2 for a usage error. The scenario verbs are listed in src/sim/scenario/verbs.ts.`;

process.exitCode = await main(process.argv.slice(2));

async function main(argv: readonly string[]): Promise<number> {
  try {
    const command = createCommand().parse(argv, { from: "user" });
    return await run(command.args.flatMap(scenarioFiles), command.opts<Options>());
  } catch (error) {
    // Commander has already printed its help or error message.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : USAGE_ERROR;
    if (!(error instanceof RangeError || isSystemError(error))) throw error;
    console.error(`error: ${error.message}`);
    return USAGE_ERROR;
  }
}

function createCommand(): Command {
  return new Command("npm run sim --")
    .description("Run Quorate's core in a deterministic simulation, and check its safety invariants.")
    .argument("[scenario...]", "scenario files (.scn), or folders that contain them")
    .option("--trace", "print every event with its log message; scenarios are not compared")
    .optionsGroup("Scenarios:")
    .option("--rewrite", "replace the expected output with the actual output")
    .option(
      "--extra-faults <runs>",
      "run each scenario with random extra faults; check only the invariants",
      parseCount,
    )
    .optionsGroup("Fuzzing:")
    .option("--seeds <count>", "run this many seeds; stop at the first violation", parseCount)
    .option("--from <seed>", "the first seed, also for --extra-faults (default: random)", parseCount)
    .option("--seed <seed>", "replay one seed; repeat the cluster options that found it", parseCount)
    .option("--only <faults>", "with --seed: inject only these faults, as in 3,7, or none", parseFaultNumbers)
    .option("--mutants", "check that the invariants catch each deliberately broken core")
    .option("--bound <count>", "with --mutants: the maximum number of seeds per mutant", parseCount, 200)
    .option("--workers <count>", "the number of threads; does not affect results", parseCount, availableParallelism())
    .optionsGroup("The fuzzed cluster:")
    .option("--nodes <count>", "the number of nodes", parseCount, 3)
    .option("--minutes <number>", "simulated minutes of faults per seed", parsePositive, 2)
    .option("--token <duration>", "the token timeout (default: 250ms, 500ms or 1s, by seed)", parseToken)
    .option("--links <count>", "the number of links between nodes (default: 1 to 3, by seed)", parseCount)
    .option("--quorum <options>", "comma-separated votequorum(5) options (default: by seed)")
    .addOption(new Option("--witness <algorithm>", "add a witness").choices(["ffsplit", "lms"]))
    .addOption(new Option("--etcd", "use etcd as the witness").implies({ witness: "ffsplit" }))
    .option("--disk-loss", "let power cuts wipe, roll back or damage disks")
    .option("--watchdog", "fence with watchdogs only (default: one seed in eight)")
    .option("--leased", "lease the service address (default: one seed in eight)")
    .option("--routed", "lease the service address, make it a routed-vip, and add a clone of another")
    .option("--availability", "check two nodes in two-node-mode=availability instead")
    .addOption(
      new Option("--sites", "check two or three clusters that share an automatic ticket instead").conflicts([
        "links",
        "quorum",
        "witness",
        "diskLoss",
        "leased",
        "availability",
      ]),
    )
    .addHelpText("after", EXAMPLES)
    .exitOverride();
}

async function run(files: readonly string[], options: Options): Promise<number> {
  const { rewrite = false, trace = false, extraFaults, from, seed, seeds, workers } = options;
  if (files.length > 0) {
    if (extraFaults === undefined) return runScenarioFiles(files, rewrite, trace);
    return runFilesWithExtraFaults(files, seedRange(from, extraFaults), trace);
  }
  const cluster = clusterOptions(options);
  if (seed !== undefined) return replay({ ...cluster, seed }, options.only, trace);
  if (options.mutants) return testMutants(cluster, options.bound, workers);
  if (seeds !== undefined) return search(seedRange(from, seeds), cluster, workers);
  throw new RangeError("specify scenario files, --seeds, --seed or --mutants; see npm run sim -- --help");
}

function scenarioFiles(path: string): readonly string[] {
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".scn"));
  return names.sort().map((name) => join(path, name));
}

function clusterOptions(options: Options): Omit<FuzzOptions, "seed"> {
  const { nodes, minutes, token, links, witness, diskLoss, watchdog, leased } = options;
  const witnessOptions = witness && `witness=${options.etcd ? "etcd" : "198.18.9.9"},witness_algorithm=${witness}`;
  const quorum = witnessOptions ? [options.quorum ?? [], witnessOptions].flat().join(",") : options.quorum;
  return {
    nodes,
    minutes,
    ...(diskLoss ? { diskLoss } : {}),
    ...(watchdog ? { watchdog } : {}),
    ...(leased ? { leased } : {}),
    ...(options.routed ? { routed: true } : {}),
    ...(options.availability ? { availability: true, nodes: 2 } : {}),
    ...(options.sites ? { sites: true } : {}),
    ...(token === undefined ? {} : { tokenMs: token }),
    ...(links === undefined ? {} : { links }),
    ...(quorum === undefined ? {} : { quorum }),
  };
}

/** The first seed is random by default, so that repeated runs cover new cases. */
function seedRange(first: number | undefined, count: number): SeedRange {
  if (first !== undefined) return { from: first, count };
  const from = randomInt(1, 2 ** 30);
  console.log(`seeds ${from} to ${from + count - 1} (repeat with --from ${from})`);
  return { from, count };
}

function parsePositive(text: string): number {
  const value = Number(text);
  if (!(value > 0)) throw new InvalidArgumentError("Expected a number above 0.");
  return value;
}

function parseCount(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value <= 0) throw new InvalidArgumentError("Expected an integer above 0.");
  return value;
}

function parseToken(text: string): Millis {
  const ms = parseDuration(text);
  if (ms === undefined) throw new InvalidArgumentError("Expected a duration such as 500ms or 1s.");
  return ms;
}

function parseFaultNumbers(text: string): readonly number[] {
  if (text === "none") return [];
  if (!/^\d+(,\d+)*$/.test(text)) throw new InvalidArgumentError("Expected fault numbers such as 3,7, or none.");
  return text.split(",").map(Number);
}

/** An error of the operating system, such as a missing file. */
function isSystemError(error: unknown): error is Error {
  return error instanceof Error && "syscall" in error;
}
