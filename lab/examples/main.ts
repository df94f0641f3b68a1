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
import { insideLab, onShutdownRequest, runIsolated } from "../namespaces/isolation.js";
import type { Example } from "./example.js";
import { SETUPS, whyUnavailable } from "./setups.js";

const DIRECTORY_VARIABLE = "QUORATE_EXAMPLE_DIRECTORY";
const GRACE_MS = 5000;
const EXIT_TERMINATED = 128 + 15;

async function launch(setup: Example): Promise<number> {
  const reason = whyUnavailable(setup);
  if (reason) {
    console.error(`cannot run this example: ${reason}`);
    return 1;
  }
  const directory = mkdtempSync(join(tmpdir(), "quorate-example-"));
  const env = { [DIRECTORY_VARIABLE]: directory };
  const code = await runIsolated(fileURLToPath(import.meta.url), process.argv.slice(2), { env, graceMs: GRACE_MS });
  if (code === 0) rmSync(directory, { recursive: true, force: true });
  else console.log(`logs: ${directory}`);
  return code;
}

async function runExample(setup: Example): Promise<number> {
  console.log(setup.title);
  const lab = await Lab.open({ directory: process.env[DIRECTORY_VARIABLE] ?? "" });
  try {
    const problems = await setup.run(lab, (line) => console.log(line));
    return problems.length === 0 ? 0 : 1;
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    console.error(`FAILED: ${error.message}`);
    return 1;
  } finally {
    await lab.close();
  }
}

function parseSetup(args: readonly string[]): Example {
  const list = SETUPS.map(({ name, title }) => `  ${name.padEnd(28)}${title}`);
  const command = createCommand("npm run example --", "Run one of the setups in examples/ in a lab.")
    .argument("<name>", "the example to run", findSetup)
    .addHelpText("after", ["", "Examples:", ...list].join("\n"));
  if (args.length === 0) command.help({ error: true });
  return command.parse(args, { from: "user" }).processedArgs[0];
}

function findSetup(name: string): Example {
  const setup = SETUPS.find((each) => each.name === name);
  if (setup) return setup;
  throw new InvalidArgumentError(`Expected one of: ${SETUPS.map((each) => each.name).join(", ")}.`);
}

const setup = parseOrExit(parseSetup);
if (!insideLab()) process.exit(await launch(setup));
onShutdownRequest(() => process.exit(EXIT_TERMINATED));
process.exit(await runExample(setup));
