/**
 * `npm run example -- NAME` runs one of the setups in examples/ in a lab and injects faults under client load.
 *
 * Exit code: 0 if all checks passed, 1 otherwise, 64 for a usage error.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { InvalidArgumentError } from "commander";
import { LabError } from "../common/command.js";
import { createCommand, parseOrExit } from "../common/command-line.js";
import { Lab } from "../lab.js";
import { insideLab, onDismissal, runEnclosed } from "../namespaces/isolation.js";
import { obstacleTo, playSetup, SETUPS } from "./setups.js";
import type { Setup } from "./site.js";

const DIRECTORY = "QUORATE_EXAMPLE_DIRECTORY";
const GRACE_MS = 5000;
const DISMISSED = 128 + 15;

async function launch(setup: Setup): Promise<number> {
  const obstacle = obstacleTo(setup);
  if (obstacle) {
    console.error(`cannot run this example: ${obstacle}`);
    return 1;
  }
  const directory = mkdtempSync(join(tmpdir(), "quorate-example-"));
  const env = { [DIRECTORY]: directory };
  const code = await runEnclosed(fileURLToPath(import.meta.url), process.argv.slice(2), { env, graceMs: GRACE_MS });
  if (code === 0) rmSync(directory, { recursive: true, force: true });
  else console.log(`logs: ${directory}`);
  return code;
}

async function play(setup: Setup): Promise<number> {
  console.log(setup.title);
  const lab = await Lab.open({ directory: process.env[DIRECTORY] ?? "" });
  try {
    const problems = await playSetup(lab, setup, (line) => console.log(line));
    return problems.length === 0 ? 0 : 1;
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    console.error(`FAILED: ${error.message}`);
    return 1;
  } finally {
    await lab.close();
  }
}

function parseSetup(args: readonly string[]): Setup {
  const list = SETUPS.map(({ name, title }) => `  ${name.padEnd(28)}${title}`);
  const command = createCommand("npm run example --", "Run one of the setups in examples/ in a lab.")
    .argument("<name>", "the example to run", findSetup)
    .addHelpText("after", ["", "Examples:", ...list].join("\n"));
  if (args.length === 0) command.help({ error: true });
  return command.parse(args, { from: "user" }).processedArgs[0];
}

function findSetup(name: string): Setup {
  const setup = SETUPS.find((each) => each.name === name);
  if (setup) return setup;
  throw new InvalidArgumentError(`Expected one of: ${SETUPS.map((each) => each.name).join(", ")}.`);
}

const setup = parseOrExit(parseSetup);
if (!insideLab()) process.exit(await launch(setup));
onDismissal(() => process.exit(DISMISSED));
process.exit(await play(setup));
