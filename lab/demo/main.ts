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
import { formatMs, formatOutage } from "../measure/outage.js";
import { insideLab, onShutdownRequest, runIsolated, whyLabUnavailable } from "../namespaces/isolation.js";
import { relayDashboard, startDashboard } from "./dashboard.js";
import { DemoEnvironment } from "./environment.js";
import { haproxyMissing } from "./proxy.js";
import { type DemoReport, formatStep, writeJson } from "./report.js";
import { Screen } from "./screen.js";
import { saveTerminal } from "./terminal.js";
import { listProblems, runTour, type StepReport } from "./tour.js";

const STARTUP_TIMEOUT_MS = 60_000;
const GRACE_MS = 5000;
/** Set inside the lab. */
const DASHBOARD_URL = process.env.QUORATE_DEMO_DASHBOARD ?? "";
const EXIT_TERMINATED = 128 + 15;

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
  const reason = labToolsMissing() ?? whyLabUnavailable();
  if (reason) {
    console.error(`cannot run the demo: ${reason}`);
    return 1;
  }
  const directory = mkdtempSync(join(tmpdir(), "quorate-demo-"));
  const launchedMs = monotonicMs() - performance.now();
  const env = {
    QUORATE_DEMO_DIRECTORY: directory,
    QUORATE_DEMO_LAUNCHED_MS: String(launchedMs),
    QUORATE_DEMO_DASHBOARD: await startDashboard(directory),
  };
  const restoreTerminal = options.tour ? () => undefined : saveTerminal();
  const code = await runIsolated(fileURLToPath(import.meta.url), process.argv.slice(2), { env, graceMs: GRACE_MS });
  if (code !== 0) restoreTerminal();
  if (code === 0 && !options.keepLogs) rmSync(directory, { recursive: true, force: true });
  else console.log(`logs: ${directory}`);
  return code;
}

/** Handles a shutdown request from the outer process. */
let shutDown: () => void = () => process.exit(EXIT_TERMINATED);

async function runDemo(options: Options, directory: string, launchedMs: number): Promise<number> {
  onShutdownRequest(() => shutDown());
  const reason = haproxyMissing();
  if (reason) console.log(reason);
  console.log("Starting three nodes, a power switch, two web servers and a client. Logs:", directory);
  const demo = await DemoEnvironment.build(directory);
  void relayDashboard(directory, demo.cluster);
  console.log(`Dashboard: ${DASHBOARD_URL}`);
  try {
    await demo.configure();
    const firstSuccess = await demo.prober.firstSuccess(0, STARTUP_TIMEOUT_MS);
    if (!firstSuccess) throw new LabError("no request was served");
    const active = await demo.activeNode();
    console.log(
      `* start: first request served ${formatMs(firstSuccess.endedMs - launchedMs)} after launch; ${active} is active`,
    );
    return options.tour
      ? await runTourAndReport(demo, options, firstSuccess.endedMs - launchedMs)
      : await runInteractive(demo);
  } finally {
    await demo.lab.close();
  }
}

async function runTourAndReport(demo: DemoEnvironment, options: Options, firstServedMs: number): Promise<number> {
  console.log((await demo.cluster.status()).trimEnd());
  const steps = await runTour(demo, (report: StepReport) => console.log(formatStep(report).join("\n")));
  const problems = listProblems(demo, steps);
  const addressConflicts = demo.watch.conflicts.length;
  const report: DemoReport = {
    proxy: demo.proxy.title,
    firstServedMs,
    steps,
    addressConflicts,
    problems,
  };
  if (options.json !== undefined) writeJson(resolve(options.json), report);
  if (problems.length === 0) {
    console.log(`The service recovered every time, and ${demo.vip} was never on two nodes at once.`);
    return 0;
  }
  for (const problem of problems) console.error(`FAILED: ${problem}`);
  return 1;
}

async function runInteractive(demo: DemoEnvironment): Promise<number> {
  const fromMs = monotonicMs();
  const screen = new Screen(demo, DASHBOARD_URL);
  shutDown = () => screen.quit();
  await screen.run();
  const { conflicts } = demo.watch;
  console.log(`Total: ${formatOutage(demo.prober.measureSoFar({ fromMs, toMs: monotonicMs() }))}`);
  if (conflicts.length > 0) console.error(`FAILED: ${demo.vip} was on two nodes at once`);
  return conflicts.length > 0 ? 1 : 0;
}

const options = parseOrExit(parseOptions);
if (insideLab()) {
  const { QUORATE_DEMO_DIRECTORY: directory = "", QUORATE_DEMO_LAUNCHED_MS: launchedMs } = process.env;
  const code = await runDemo(options, directory, Number(launchedMs)).catch((error: unknown) => {
    if (!(error instanceof LabError)) throw error;
    console.error(`FAILED: ${error.message}`);
    return 1;
  });
  // Exiting also kills all remaining processes of the lab.
  process.exit(code);
} else {
  process.exitCode = await launch(options);
}
