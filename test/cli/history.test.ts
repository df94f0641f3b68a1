// Tags: full
/** The output of `crm history` for a hand-written journal, in the notation of transcripts.test.ts. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { clusterState } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { entry, id, JOURNAL, START_ON_LB2, SUCCESS } from "./support/failover-journal.js";
import { runTool } from "./support/run-tool.js";

let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(clusterState(), ({ kind }) =>
    kind === "get-history" ? { kind: "history", revisions: [] } : { kind: "journal", entries: JOURNAL },
  );
});

after(() => daemon.close());

/** Standard output, standard error after `!`, and the exit code if it is not 0. */
async function runHistory(...argv: readonly string[]): Promise<string> {
  const { stdout, stderr, exitCode } = await runTool("crm", ["history", ...argv], daemon.socket, "");
  const splitLines = (text: string) => (text === "" ? [] : text.replace(/\n$/, "").split("\n"));
  return [
    "",
    ...splitLines(stdout),
    ...splitLines(stderr).map((row) => `! ${row}`),
    ...(exitCode === 0 ? [] : [`exit ${exitCode}`]),
    "",
  ].join("\n");
}

const FROM_OPTION = "--from=2020-11-21T09:20";

const FAILOVER_OUTPUT = `
2020-11-21 09:20:30.000  lb2  view 7@lb2: lb2 lb3; DC lb2; lost lb1
2020-11-21 09:20:30.010  lb2  transition 7@lb2#1: fence lb1; move vip from lb1 to lb2
                              triggered by: view 7@lb2: lb2 lb3; DC lb2; lost lb1
                              fence lb1: because lb1 is unclean: it left the cluster unexpectedly
                              move vip from lb1 to lb2: because lb2 has the highest score (0); lb1 is unclean
2020-11-21 09:20:30.010  lb2  dispatched fence lb1
2020-11-21 09:20:30.011  lb2  reboot of lb1 requested by quorated@lb2: lb1 is unclean: it left the cluster unexpectedly
2020-11-21 09:20:31.300  lb2  reboot of lb1 by lb3 with fence-lb1 succeeded after 1.3 s
2020-11-21 09:20:31.301  lb2  dispatched start vip on lb2
2020-11-21 09:20:31.450  lb2  start vip on lb2: ok after 120 ms
2020-11-21 09:20:31.510  lb2  transition 7@lb2#1 complete after 1.5 s; 2 probes and monitors returned the expected result
`;

test("transition shows the trigger, the planned changes with reasons, the actions and the result", async () => {
  for (const args of [["transition", "1"], ["transition", "-1"], ["transition", "7@lb2#1"], ["latest"]]) {
    assert.equal(await runHistory(...args), FAILOVER_OUTPUT, args.join(" "));
  }
});

test("latest includes the aborted transitions that precede the last one", async () => {
  const moveSummary = (from: string, to: string) =>
    [{ change: "move", subject: "vip", from, to, because: [] }] as const;
  const transitionStarted = (number: number, ms: number, why: string, summary: ReturnType<typeof moveSummary>) =>
    entry(id("7@lb2", number), ms, { kind: "decided", transition: number, why, summary, more: 0 });
  const transitionEnded = (number: number, ms: number, how: "complete" | "stopped", transitionNumber: number) => {
    const event = {
      kind: "transition-ended",
      transition: transitionNumber,
      how,
      why: "",
      uneventfulMonitors: 0,
    } as const;
    return entry(id("7@lb2", number), ms, event, { cause: id("7@lb2", transitionNumber) });
  };
  const entries = [
    ...JOURNAL,
    transitionStarted(12, 70_000, "vip moves to lb3", moveSummary("lb2", "lb3")),
    transitionEnded(13, 70_100, "stopped", 12),
    transitionStarted(14, 70_100, "configuration 7.2", moveSummary("lb2", "lb1")),
    transitionEnded(15, 70_200, "complete", 14),
  ];
  const otherDaemon = await cannedDaemon(clusterState(), () => ({ kind: "journal" as const, entries }));
  const { stdout } = await runTool("crm", ["history", "latest"], otherDaemon.socket, "");
  await otherDaemon.close();
  assert.deepEqual(stdout.match(/transition 7@lb2#\d+(: move vip from \w+ to \w+| \w+)/g), [
    "transition 7@lb2#12: move vip from lb2 to lb3",
    "transition 7@lb2#12 aborted",
    "transition 7@lb2#14: move vip from lb2 to lb1",
    "transition 7@lb2#14 complete",
  ]);
});

test("unknown and malformed transition names are rejected", async () => {
  assert.equal(
    await runHistory("transition", "9"),
    `
! ERROR: history.transition: transition 9 is not in the journal; see \`crm history transitions\`
exit 105
`,
  );
  assert.equal(
    await runHistory("transition", "x"),
    `
! ERROR: history.transition: invalid transition 'x': use N, -N or VIEW#N, such as 7@lb1#3
exit 64
`,
  );
});

test("transitions lists one transition per line", async () => {
  assert.equal(
    await runHistory("transitions", FROM_OPTION),
    `
2020-11-21 09:20:30.010  7@lb2#1  complete after 1.5 s  (view 7)  fence lb1; move vip from lb1 to lb2
`,
  );
});

test("limit shows a time range, including commands with their authors and rejections", async () => {
  assert.equal(
    await runHistory("limit", "2020-11-21", "2020-11-21T09:20"),
    `
2020-11-21 08:20:30.000  lb1  view 6@lb1: lb1 lb2 lb3; DC lb1; lb3 joined
2020-11-21 09:19:30.000  lb1  root: move vip to lb9 - refused (no-such-object): Node "lb9" is not a cluster node
2020-11-21 09:19:40.000  lb1  anna: crm configure property stonith-timeout=30s
2020-11-21 09:19:40.100  lb1  revision 6.5 by anna: crm configure property stonith-timeout=30s
`,
  );
  assert.equal(
    await runHistory("info"),
    `
Period: Sat Nov 21 08:20:30 2020 - Sat Nov 21 09:21:31 2020
Entries: 15
Views: 2
Transitions: 1
Commands: 2
`,
  );
});

test("events shows one line for each change", async () => {
  assert.equal(
    await runHistory("events", FROM_OPTION),
    `
2020-11-21 09:20:30.000  lb1 lost; fenced; vip started on lb2 (recovered in 1.4 s)
2020-11-21 09:20:30.900  quorated on lb3 stalled for 700 ms: consider raising the token timeout from 1000 ms (crm cluster timing 3500ms)
2020-11-21 09:21:30.000  vip monitor failed on lb2 (the address is gone) (unresolved)
2020-11-21 09:21:31.000  lb3: the configuration on disk cannot be written (unresolved)
`,
  );
});

test("resource and node filter the entries", async () => {
  assert.equal(
    await runHistory("resource", "vip", "--detail", FROM_OPTION),
    `
2020-11-21 09:20:30.010  lb2  transition 7@lb2#1: fence lb1; move vip from lb1 to lb2
                              triggered by: view 7@lb2: lb2 lb3; DC lb2; lost lb1
                              fence lb1: because lb1 is unclean: it left the cluster unexpectedly
                              move vip from lb1 to lb2: because lb2 has the highest score (0); lb1 is unclean
2020-11-21 09:20:31.301  lb2  dispatched start vip on lb2
2020-11-21 09:20:31.450  lb2  start vip on lb2: ok after 120 ms
2020-11-21 09:21:30.000  lb2  monitor (every 10 s) vip on lb2: not running (the address is gone) after 40 ms
`,
  );
  assert.equal(
    await runHistory("node", "lb3", FROM_OPTION),
    `
2020-11-21 09:20:30.900  lb3  quorated on lb3 stalled for 700 ms: consider raising the token timeout from 1000 ms (crm cluster timing 3500ms)
2020-11-21 09:20:31.300  lb2  reboot of lb1 by lb3 with fence-lb1 succeeded after 1.3 s
2020-11-21 09:21:31.000  lb3  the configuration on disk cannot be written
`,
  );
  assert.equal(
    await runHistory("node", "lb7"),
    `
! ERROR: history.node: Node "lb7" is not a cluster node (did you mean "lb1"?)
exit 105
`,
  );
});

test("latest supports JSON output", async () => {
  const { format, transition, how, entries } = JSON.parse(await runHistory("latest", "--output-as=json"));
  assert.deepEqual([format, transition, how], ["quorate-journal/1", "7@lb2#1", "complete"]);
  const operationEntry = entries.find(({ kind }: { kind: string }) => kind === "operation");
  assert.deepEqual(operationEntry, {
    id: "7@lb2/8",
    time: "2020-11-21T09:20:31.450Z",
    where: "lb2",
    cause: "7@lb2/2",
    kind: "operation",
    ...START_ON_LB2,
    ...SUCCESS,
  });
});

test("an empty time range is reported, and an invalid time is rejected", async () => {
  assert.equal(
    await runHistory("log"),
    `
! INFO: no entries in the last hour; the journal starts at Sat Nov 21 08:20:30 2020
`,
  );
  assert.equal(
    await runHistory("log", "--from=noon"),
    `
! ERROR: history.log: invalid time 'noon': use 2026-11-21T09:28, 09:28, yesterday, 'yesterday 23:00', 2h (two hours ago) or now
exit 64
`,
  );
});

test("the journal of a report can be read without a cluster", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-history-"));
  const live = await runTool("crm", ["history", "transition", "-1"], daemon.socket);
  assert.notEqual(live.stdout, "");
  for (const [flag, report] of [
    ["-d", "folder"],
    ["-S", "archive.tar.gz"],
  ] as const) {
    await runTool("crm", ["report", "-M", flag, join(directory, report.replace(".tar.gz", ""))], daemon.socket);
    const fromReport = await runTool(
      "crm",
      ["-H", join(directory, report), "history", "transition", "-1"],
      "/nonexistent.sock",
    );
    assert.equal(fromReport.stdout, live.stdout);
  }
  const withoutReport = await runTool("crm", ["-H", directory, "history", "latest"], "/nonexistent.sock");
  assert.match(withoutReport.stderr, /cannot read the journal from the report .*: ENOENT/);
  assert.equal(withoutReport.exitCode, 66);
  rmSync(directory, { recursive: true });
});

test("transition log shows the entries of that transition", async () => {
  assert.match(await runHistory("transition", "log"), /transition 7@lb2#1: fence lb1.*start vip on lb2: ok.*complete/s);
});
