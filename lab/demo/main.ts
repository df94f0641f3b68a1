/**
 * `npm run demo` starts a three-node cluster on this host and injects faults, interactively or as a tour.
 *
 * Exit code: 0 if the service always recovered and two nodes never held its address at once, 1 otherwise, 64 for a
 * usage error.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { LabError } from "../common/command.js";
import { createCommand, parseOrExit } from "../common/command-line.js";
import { monotonicMs } from "../common/monotonic.js";
import { labToolsMissing } from "../common/tools.js";
import { ms, outageText } from "../measure/outage.js";
import { insideLab, labObstacle, onDismissal, runEnclosed } from "../namespaces/isolation.js";
import { Stage } from "./environment.js";
import { haproxyObstacle } from "./proxy.js";
import { type DemoReport, stepLines, writeJson } from "./report.js";
import { Screen } from "./screen.js";
import { rememberTerminal } from "./terminal.js";
import { playTour, problemsOf, type StepReport } from "./tour.js";

const FIRST_SERVED_WITHIN_MS = 60_000;
const GRACE_MS = 5000;
const DISMISSED = 128 + 15;

interface Options {
  readonly tour: boolean;
  readonly json: string | undefined;
  readonly keepLogs: boolean;
}

function parseOptions(args: readonly string[]): Options {
  const options = createCommand("npm run demo --", "Start a three-node cluster on this host and inject faults.")
    .option("--tour", "run all faults and measure the downtime; the default without a terminal")
    .option("--json <file>", "write the tour's results as JSON")
    .option("--keep-logs", "keep the nodes' disks and logs after a successful run", false)
    .parse(args, { from: "user" })
    .opts<Options>();
  const hasTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true;
  return { ...options, tour: options.tour || !hasTerminal };
}

/** Checks the prerequisites and runs this script again inside new namespaces. */
async function launch(options: Options): Promise<number> {
  const obstacle = labToolsMissing() ?? labObstacle();
  if (obstacle) {
    console.error(`cannot run the demo: ${obstacle}`);
    return 1;
  }
  const directory = mkdtempSync(join(tmpdir(), "quorate-demo-"));
  const launchedMs = monotonicMs() - performance.now();
  const env = { QUORATE_DEMO_DIRECTORY: directory, QUORATE_DEMO_LAUNCHED_MS: String(launchedMs) };
  const restoreTerminal = options.tour ? () => undefined : rememberTerminal();
  const code = await runEnclosed(fileURLToPath(import.meta.url), process.argv.slice(2), { env, graceMs: GRACE_MS });
  if (code !== 0) restoreTerminal();
  if (code === 0 && !options.keepLogs) rmSync(directory, { recursive: true, force: true });
  else console.log(`logs: ${directory}`);
  return code;
}

/** Handles a shutdown request from the outer process. */
let leave: () => void = () => process.exit(DISMISSED);

async function play(options: Options, directory: string, launchedMs: number): Promise<number> {
  onDismissal(() => leave());
  const obstacle = haproxyObstacle();
  if (obstacle) console.log(obstacle);
  console.log("Starting three nodes, a power switch, two web servers and a client. Logs:", directory);
  const stage = await Stage.build(directory);
  try {
    await stage.configure();
    const first = await stage.prober.firstGood(0, FIRST_SERVED_WITHIN_MS);
    if (!first) throw new LabError("no request was served");
    const active = await stage.activeNode();
    console.log(`* start: first request served ${ms(first.endedMs - launchedMs)} after launch; ${active} is active`);
    return options.tour ? await tour(stage, options, first.endedMs - launchedMs) : await show(stage);
  } finally {
    await stage.lab.close();
  }
}

async function tour(stage: Stage, options: Options, firstServedMs: number): Promise<number> {
  console.log((await stage.cluster.status()).trimEnd());
  const steps = await playTour(stage, (report: StepReport) => console.log(stepLines(report).join("\n")));
  const problems = problemsOf(stage, steps);
  const sharedAddress = stage.watch.sharings.length;
  const report: DemoReport = { proxy: stage.proxy.title, firstServedMs, steps, sharedAddress, problems };
  if (options.json !== undefined) writeJson(resolve(options.json), report);
  if (problems.length === 0) {
    console.log(`The service recovered every time, and ${stage.vip} was never on two nodes at once.`);
    return 0;
  }
  for (const problem of problems) console.error(`FAILED: ${problem}`);
  return 1;
}

async function show(stage: Stage): Promise<number> {
  const fromMs = monotonicMs();
  const screen = new Screen(stage);
  leave = () => screen.quit();
  await screen.run();
  const { sharings } = stage.watch;
  console.log(`Total: ${outageText(stage.prober.measureSoFar({ fromMs, toMs: monotonicMs() }))}`);
  if (sharings.length > 0) console.error(`FAILED: ${stage.vip} was on two nodes at once`);
  return sharings.length > 0 ? 1 : 0;
}

const options = parseOrExit(parseOptions);
if (insideLab()) {
  const { QUORATE_DEMO_DIRECTORY: directory = "", QUORATE_DEMO_LAUNCHED_MS: launchedMs } = process.env;
  const code = await play(options, directory, Number(launchedMs)).catch((error: unknown) => {
    if (!(error instanceof LabError)) throw error;
    console.error(`FAILED: ${error.message}`);
    return 1;
  });
  // Exiting also kills all remaining processes of the lab.
  process.exit(code);
} else {
  process.exitCode = await launch(options);
}
