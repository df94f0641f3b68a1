/**
 * `npm run bench -- peers` compares Quorate, Pacemaker with corosync, and keepalived under the same faults.
 *
 * In each turn, one stack runs all scenarios in its own lab. The stacks alternate, so background load affects them
 * equally. Results are saved after each turn, and an interrupted run resumes when given the same `--out`.
 *
 * Exit code: 0, even if a stack did not recover; 1 if no lab can be created; 64 for a usage error.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseOrExit } from "../../common/command-line.js";
import { monotonicMs } from "../../common/monotonic.js";
import { labToolsMissing } from "../../common/tools.js";
import { labObstacle, runEnclosed } from "../../namespaces/isolation.js";
import { short } from "../series.js";
import type { Contender } from "./contenders.js";
import { type Order, readOrder, turnsLeft } from "./options.js";
import { FIGURES, type Figure, type Outcome } from "./outcome.js";
import { type Played, reportLines, tablesOf } from "./report.js";
import { SCENARIOS } from "./scenarios.js";
import { timelineSvg } from "./timeline.js";

const TURN = fileURLToPath(new URL("./turn.js", import.meta.url));
const TITLES = new Map(SCENARIOS.map(({ letter, title }) => [letter, title]));
const RESULTS = "results.json";
const GRACE_MS = 5000;
const DISMISSED = 128 + 15;

async function playAll({ runs, contenders, letters }: Order, out: string): Promise<void> {
  const played = playedBefore(out);
  const turns = turnsLeft({ runs, contenders, letters }, played);
  const beganMs = monotonicMs();
  for (const [done, { contender, run, left }] of turns.entries()) {
    const leftMs = ((monotonicMs() - beganMs) / done) * (turns.length - done);
    console.log(
      `run ${run} of ${runs}, ${contender.name}${done === 0 ? "" : `; about ${Math.ceil(leftMs / 60_000)} min left`}`,
    );
    const load = loadavg()[0] ?? 0;
    const outcomes = await playTurn(contender, left);
    played.push(...outcomes.map((outcome) => ({ contender: contender.name, run, load, ...outcome })));
    write(played, out);
  }
  console.log(reportLines(played, TITLES).join("\n"));
}

function playedBefore(out: string): Played[] {
  const file = join(out, RESULTS);
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")).played : [];
}

/** A lab ends at the first failed scenario, so the remaining scenarios run in a new one. */
async function playTurn(contender: Contender, wanted: readonly string[]): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  while (outcomes.length < wanted.length) {
    outcomes.push(...(await playInLab(contender.name, wanted.slice(outcomes.length))));
  }
  return outcomes;
}

async function playInLab(name: string, letters: readonly string[]): Promise<readonly Outcome[]> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  await runEnclosed(TURN, [directory, name, ...letters], { graceMs: GRACE_MS });
  const file = join(directory, "outcomes");
  const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  const told = lines.map((line) => JSON.parse(line) as Outcome);
  // If the lab exited without reporting a failure, count the next scenario as failed.
  const isWhole = told.length === letters.length || told.at(-1)?.trouble !== undefined;
  const outcomes = isWhole
    ? told
    : [...told, { scenario: letters[told.length] ?? "", figures: {}, trouble: "the lab exited unexpectedly" }];
  for (const outcome of outcomes) console.log(`  ${outcomeText(outcome)}`);
  if (outcomes.every(({ trouble }) => trouble === undefined)) rmSync(directory, { recursive: true, force: true });
  else console.log(`  logs: ${directory}`);
  return outcomes;
}

function outcomeText({ scenario, figures, trouble }: Outcome): string {
  const known = (Object.keys(FIGURES) as Figure[]).filter((figure) => figures[figure] !== undefined);
  return `${scenario}: ${trouble ?? known.map((figure) => `${figure} ${short(figures[figure] ?? 0)}`).join(", ")}`;
}

function write(played: readonly Played[], out: string): void {
  const machine = { node: process.version, processors: availableParallelism() };
  const results = { bench: "peers", machine, tables: tablesOf(played), played };
  writeFileSync(join(out, RESULTS), `${JSON.stringify(results, undefined, 2)}\n`);
  writeFileSync(join(out, "tables.txt"), `${reportLines(played, TITLES).join("\n")}\n`);
  writeFileSync(join(out, "timeline.svg"), timelineSvg(played, TITLES));
}

async function main(order: Order): Promise<number> {
  const noRoot = process.getuid?.() === 0 ? undefined : "Pacemaker and keepalived need root";
  const obstacle = noRoot ?? labToolsMissing() ?? labObstacle();
  if (obstacle) {
    console.error(`cannot create a lab: ${obstacle}`);
    return 1;
  }
  const out = order.out === undefined ? mkdtempSync(join(tmpdir(), "quorate-peers-")) : resolve(order.out);
  mkdirSync(out, { recursive: true });
  await playAll(order, out);
  console.log(`\nresults.json, tables.txt and timeline.svg are in ${out}`);
  return 0;
}

// runEnclosed passes these signals on to the open lab. Wait for its grace period before exiting.
for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) {
  process.once(signal, () => setTimeout(() => process.exit(DISMISSED), GRACE_MS));
}
process.exitCode = await main(parseOrExit(readOrder));
