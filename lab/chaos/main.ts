/** `npm run chaos`. Exit code 0: no violation. 1: a violation, or the run failed. 64: wrong usage. */
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { InvalidArgumentError, Option } from "commander";
import { LabError } from "../common/command.js";
import { createCommand, parseOrExit } from "../common/command-line.js";
import { labToolsMissing } from "../common/tools.js";
import { Lab } from "../lab.js";
import { insideLab, onShutdownRequest, runIsolated, whyLabUnavailable } from "../namespaces/isolation.js";
import { runChaos } from "./run.js";

function parseOptions(args: readonly string[]) {
  const seed = new Option("--seed <integer>", "selects the sequence of faults; their timing still varies");
  return createCommand("npm run chaos --", "Inject random faults into a cluster and check that no write is lost.")
    .option("--minutes <number>", "how long to inject faults", parseMinutes, 2)
    .addOption(seed.argParser(parseSeed).default(randomInt(2 ** 31), "random"))
    .option("--keep-logs", "keep the logs and history.json after a successful run", false)
    .parse(args, { from: "user" })
    .opts<{ minutes: number; seed: number; keepLogs: boolean }>();
}

function parseMinutes(text: string): number {
  const minutes = Number(text);
  if (minutes > 0 && minutes <= 60) return minutes;
  throw new InvalidArgumentError("Expected a number above 0 and at most 60.");
}

function parseSeed(text: string): number {
  const seed = Number(text);
  if (Number.isSafeInteger(seed)) return seed;
  throw new InvalidArgumentError("Expected an integer.");
}

async function launch(): Promise<number> {
  const { minutes, seed, keepLogs } = parseOrExit(parseOptions);
  console.log(`npm run chaos -- --minutes ${minutes} --seed ${seed}`);
  const reason = labToolsMissing() ?? whyLabUnavailable();
  if (reason) throw new LabError(`cannot create a lab: ${reason}`);
  const directory = mkdtempSync(join(tmpdir(), "quorate-chaos-"));
  const code = await runIsolated(fileURLToPath(import.meta.url), [directory, `${minutes}`, `${seed}`], {
    graceMs: 5000,
  });
  if (code !== 0 || keepLogs) console.log(`logs: ${directory}`);
  else rmSync(directory, { recursive: true, force: true });
  return code;
}

async function runInside([directory = "", minutes, seed]: readonly string[]): Promise<number> {
  onShutdownRequest(() => process.exit(130));
  const problems = await runChaos(await Lab.open({ directory }), Number(minutes), Number(seed));
  for (const problem of problems) console.error(`FAILED: ${problem}`);
  if (problems.length > 0) return 1;
  console.log("passed: no lost write, no refused write applied, no double start");
  return 0;
}

// The lab's namespaces, and all processes in them, end with this process.
try {
  process.exit(await (insideLab() ? runInside(process.argv.slice(2)) : launch()));
} catch (error) {
  if (!(error instanceof LabError)) throw error;
  console.error(`FAILED: ${error.message}`);
  process.exit(1);
}
