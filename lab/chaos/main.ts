/** `npm run chaos`. Exit code 0: no violation. 1: a violation, or the run failed. 64: wrong usage. */
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { LabError } from "../common/command.js";
import { labToolsMissing } from "../common/tools.js";
import { Lab } from "../lab.js";
import { insideLab, labObstacle, onDismissal, runEnclosed } from "../namespaces/isolation.js";
import { runChaos } from "./run.js";

const USAGE = `usage: npm run chaos -- [--minutes 2] [--seed N] [--keep-logs]
  --minutes    how long faults are injected
  --seed       selects the sequence of faults (their timing against the daemons varies); random by default
  --keep-logs  keep the daemons' logs and history.json after a successful run, too`;

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        minutes: { type: "string" },
        seed: { type: "string" },
        "keep-logs": { type: "boolean" },
        help: { type: "boolean" },
      },
    });
    const [minutes, seed] = [Number(values.minutes ?? 2), Number(values.seed ?? randomInt(2 ** 31))];
    if (!(minutes > 0 && minutes <= 60)) throw new RangeError("--minutes must be above 0 and at most 60");
    if (!Number.isSafeInteger(seed)) throw new RangeError("--seed must be an integer");
    return { ...values, minutes, seed };
  } catch (error) {
    console.error(`${(error as Error).message}\n${USAGE}`);
    return process.exit(64);
  }
}

async function launch(): Promise<number> {
  const { minutes, seed, help, "keep-logs": keepLogs } = readOptions();
  console.log(help ? USAGE : `npm run chaos -- --minutes ${minutes} --seed ${seed}`);
  if (help) return 0;
  const obstacle = labToolsMissing() ?? labObstacle();
  if (obstacle) throw new LabError(`cannot create a lab: ${obstacle}`);
  const directory = mkdtempSync(join(tmpdir(), "quorate-chaos-"));
  const code = await runEnclosed(fileURLToPath(import.meta.url), [directory, `${minutes}`, `${seed}`], {
    graceMs: 5000,
  });
  if (code !== 0 || keepLogs) console.log(`logs: ${directory}`);
  else rmSync(directory, { recursive: true, force: true });
  return code;
}

async function runInside([directory = "", minutes, seed]: readonly string[]): Promise<number> {
  onDismissal(() => process.exit(130));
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
