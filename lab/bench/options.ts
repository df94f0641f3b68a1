/** Parses the command line of `npm run bench`, which has one subcommand per benchmark. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { createCommand } from "../common/command-line.js";
import type { Bench, Setting } from "./bench.js";

export interface BenchOptions {
  readonly name: string;
  readonly bench: Bench;
  /** The numbers for each of the benchmark's settings. */
  readonly values: Readonly<Record<string, readonly number[]>>;
  readonly json: string | undefined;
  readonly keepLogs: boolean;
  readonly publish: boolean;
}

/** Help text for the two benchmarks that scripts/bench.sh runs as separate programs. */
const OTHER_BENCHES = `
Benchmarks with their own options:
  scheduler    compare our crm_simulate with Pacemaker's
  peers        compare Quorate, Pacemaker and keepalived`;

/** Returns the options of the command line. Throws CommanderError. */
export function parseOptions(args: readonly string[], benches: Readonly<Record<string, Bench>>): BenchOptions {
  const program = createCommand("npm run bench --", "Run a benchmark in a lab.").addHelpText("after", OTHER_BENCHES);
  let parsed: BenchOptions | undefined;
  for (const [name, bench] of Object.entries(benches)) {
    addBench(program, name, bench).action(({ json, keepLogs, publish = false, ...values }) => {
      parsed = { name, bench, values, json, keepLogs, publish };
    });
  }
  program.parse(args, { from: "user" });
  return parsed ?? program.help({ error: true });
}

function addBench(program: Command, name: string, bench: Bench): Command {
  const command = program.command(name).description(bench.description);
  for (const [option, setting] of Object.entries(bench.settings)) {
    command.addOption(
      new Option(`--${option} <numbers>`, setting.description)
        .argParser((text) => parseNumbers(text, setting))
        .default(setting.defaults, setting.defaults.join(",")),
    );
  }
  if (bench.publishable) command.option("--publish", "write the results to benchmarks/README.md");
  return command
    .option("--json <file>", "write the results as JSON")
    .option("--keep-logs", "keep the logs after a successful run", false);
}

function parseNumbers(text: string, setting: Setting): readonly number[] {
  return text.split(",").map((word) => {
    const value = Number(word);
    if (word !== "" && value >= setting.min && value <= setting.max) return value;
    throw new InvalidArgumentError(`Expected comma-separated numbers from ${setting.min} to ${setting.max}.`);
  });
}
