/** The runner's command line. */
import { statSync } from "node:fs";
import { relative } from "node:path";
import { Argument, InvalidArgumentError } from "commander";
import { createCommand, parsePositiveInteger } from "../../lab/common/command-line.js";
import { whyCgroupsUnavailable } from "../../lab/namespaces/cgroups.js";
import {
  filesOfShard,
  listTestFiles,
  readTestFile,
  type Shard,
  SUITES,
  type Suite,
  suiteFiles,
  type TestFile,
  TestFileError,
} from "./suites.js";

const ROUNDS_WITH_STALLS = 5;

export interface RunOptions {
  readonly suite: Suite;
  readonly isWholeSuite: boolean;
  readonly files: readonly TestFile[];
  /** The number of rounds in a search for races. Undefined in an ordinary run. */
  readonly repeat: number | undefined;
  readonly stall: boolean;
}

/** Returns the options and the files that they select. Throws CommanderError for a wrong argument or tag. */
export function parseOptions(args: readonly string[]): RunOptions {
  const command = createCommand("scripts/test.sh", "Run a test suite, or only the given test files.")
    .addArgument(new Argument("<suite>", "the suite to run").choices(SUITES))
    .argument("[path...]", "test sources or folders to run instead of the whole suite")
    .option("--shard <I/N>", "run only part I of N", parseShard, { index: 1, count: 1 })
    .option("--repeat <N>", "run the files N times, and count every failure", parsePositiveInteger)
    .option("--stall", `pause the tests' processes at random; --repeat then defaults to ${ROUNDS_WITH_STALLS}`, false)
    .parse(args, { from: "user" });
  const [suite, paths] = command.processedArgs as [Suite, string[]];
  const { shard, repeat, stall } = command.opts<{ shard: Shard; repeat?: number; stall: boolean }>();
  const cgroupProblem = stall && whyCgroupsUnavailable();
  if (cgroupProblem) command.error(`--stall needs a writable cgroup2 hierarchy (${cgroupProblem}); run it as root`);
  const isWholeSuite = paths.length === 0;
  try {
    const files = filesOfShard(isWholeSuite ? suiteFiles(suite) : namedFiles(paths), shard);
    if (files.length === 0) command.error("this shard has no test files; use fewer shards");
    return { suite, isWholeSuite, files, repeat: stall ? (repeat ?? ROUNDS_WITH_STALLS) : repeat, stall };
  } catch (error) {
    if (error instanceof TestFileError) command.error(error.message);
    throw error;
  }
}

function namedFiles(paths: readonly string[]): TestFile[] {
  const files = paths.flatMap((path) => filesAt(relative(".", path)));
  return files.filter((file, index) => files.findIndex(({ path }) => path === file.path) === index);
}

function filesAt(path: string): TestFile[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isFile() && path.endsWith(".test.ts")) return [readTestFile(path)];
  const files = stats?.isDirectory() ? listTestFiles(path) : [];
  if (files.length === 0)
    throw new TestFileError(`${path}: no tests found; name a *.test.ts file or a folder with some`);
  return files;
}

function parseShard(text: string): Shard {
  const match = /^(\d+)\/(\d+)$/.exec(text);
  const index = Number(match?.[1]);
  const count = Number(match?.[2]);
  if (index >= 1 && index <= count) return { index, count };
  throw new InvalidArgumentError("Use I/N with I from 1 to N, such as 2/3.");
}
