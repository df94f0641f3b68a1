// Tags: full
/** The `ra`, `maintenance` and `options` levels, and the `verify`, `simulate` and `report` commands. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { clusterState, member } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(clusterState(), ({ kind }) => {
    if (kind === "get-journal") return { kind: "journal", entries: [] };
    return kind === "get-history" ? { kind: "history", revisions: [] } : doneResponse("");
  });
});

after(() => daemon.close());

async function runCrm(line: string): Promise<string> {
  const requestCount = daemon.requests.length;
  const { stdout, stderr, exitCode } = await runTool("crm", line.split(" "), daemon.socket);
  const requests = daemon.requests.slice(requestCount).map((request) => `> ${JSON.stringify(request)}\n`);
  return stdout + stderr.replace(/^(?=.)/gm, "! ") + requests.join("") + (exitCode === 0 ? "" : `exit ${exitCode}\n`);
}

test("crm ra lists, describes and validates agents", async () => {
  assert.match(await runCrm("ra classes"), /^lsb\nocf \/ .*quorate.*\nservice\nstonith\nsystemd\n$/);
  assert.match(await runCrm("ra list ocf quorate"), /^Dummy +Stateful +/);
  assert.match(await runCrm("ra providers Dummy"), /\bquorate\b/);
  assert.match(
    await runCrm("ra info ocf:quorate:vip"),
    /\(ocf:quorate:vip\)\n.*\nParameters \(\*: required, \[\]: default\):\n\nip\* \(string\): IP addresses\n.*\n {4}monitor +timeout=/s,
  );
  assert.equal(
    await runCrm("ra info ocf:quorate:vpi"),
    '! ERROR: ra.info: ocf:quorate:vpi is not installed on this node (did you mean "vip"?)\nexit 105\n',
  );
  assert.match(await runCrm("ra list nix"), /unknown class 'nix', known: lsb ocf service stonith systemd\nexit 105\n$/);
  assert.equal(await runCrm("ra validate ocf:quorate:Dummy"), "");
  assert.match(
    await runCrm("ra validate ocf:quorate:Dummy state"),
    /invalid parameter 'state': expected NAME=VALUE\nexit 64\n$/,
  );
  assert.match(
    await runCrm("ra validate ocf:quorate:vip ip=lb1"),
    /failed to validate these parameters on this node\nexit \d+\n$/,
  );
});

test("crm maintenance applies to the cluster or to one resource", async () => {
  assert.match(await runCrm("maintenance on"), /"maintenance-mode":"true"/);
  assert.match(await runCrm("maintenance off vip"), /"resource":"vip","set":\{\},"remove":\["maintenance"\]/);
  assert.match(await runCrm("maintenance on vpi"), /Resource 'vpi' not found \(did you mean "vip"\?\)\nexit 105\n$/);
});

test("crm simulate counts the votes that would remain", async (context) => {
  assert.doesNotMatch(await runCrm("simulate --fail lb2"), /quorum/);
  for (const events of ["--fail lb2 lb3", "--fail lb2 --fail lb3", "--down lb2 --down lb3", "--down lb2 --fail lb3"])
    assert.match(await runCrm(`simulate ${events}`), /would lose quorum\.\n.*Stop +vip/s);

  const gone = { ...member([]), state: "left" as const };
  const state = { ...clusterState({ nodes: { lb2: gone, lb3: gone } }), quorate: false };
  const alone = await cannedDaemon(state, () => doneResponse(""));
  context.after(() => alone.close());
  const { stdout } = await runTool("crm", ["simulate", "--up", "lb2"], alone.socket);
  assert.match(stdout, /would gain quorum/);
  assert.doesNotMatch(stdout, /Stop +vip/);
});

test("crm verify and crm simulate show the planned actions", async () => {
  assert.match(await runCrm("verify -F"), /^Planned actions:\n {2}\* Start +api:2 +\( lb3 \)\n {6}because: /);
  assert.match(await runCrm("verify -F scores"), /^fence-lb1 score on lb1: .*\nPlanned actions:\n/s);
  assert.match(
    await runCrm("simulate --fail lb1"),
    /^Failing node lb1\nPlanned actions:\n {2}\* Fence \(reboot\) lb1 .*\n {2}\* Move +vip .*\n {6}because: /s,
  );
  assert.match(
    await runCrm("simulate --down lb9"),
    /Node "lb9" is not a cluster node \(did you mean "lb1"\?\)\nexit 105\n$/,
  );
  assert.match(await runCrm("simulate"), /specify an event with .*\nexit 64\n$/);
});

test("unsupported commands suggest an alternative", async () => {
  assert.match(
    await runCrm("script list"),
    /^! ERROR: script\.list: `crm script list` is not supported: .*examples.*\nexit 3\n$/,
  );
  assert.match(
    await runCrm("help configure rsctest"),
    /^`crm configure rsctest` is not supported: use `crm configure validate-all /,
  );
});

test("crm report collects all diagnostic files and masks secrets", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-report-"));
  const log = join(directory, "haproxy.log");
  writeFileSync(log, 'login failed: user=admin passwd="a b" usern=bob\n');
  const folder = join(directory, "failover");
  const output = await runCrm(`report -d -M -l ${log} -p usern* ${folder}`);
  assert.ok(output.startsWith(`! INFO: saved the report to ${folder}\n`), output);
  const read = (file: string) => readFileSync(join(folder, file), "utf8");
  assert.equal(read("haproxy.log"), 'login failed: user=admin passwd="******" usern=******\n');
  assert.match(read("status.txt"), /Node lb1: online/);
  assert.match(read("configuration.crm"), /^group g-web vip haproxy$/m);
  assert.match(read("journal.json"), /"format": "quorate-journal/);
  assert.match(read("versions.txt"), /^quorate \d/);
  assert.equal(statSync(folder).mode & 0o777, 0o700);
  assert.match(await runCrm(`report -d ${folder}`), /already exists; specify another destination\nexit 64\n$/);
  assert.match(await runCrm("report -f 1h -t 2h"), /\) must be earlier than the end time \(.*\)\nexit 64\n$/);
  assert.match(await runCrm("report -n lb2"), /one report covers the whole cluster.*\nexit 3\n$/);
  assert.match(await runCrm(`report -M ${folder}2`), /^! INFO: saved the report to .*failover2\.tar\.gz\n/);
  assert.equal(statSync(`${folder}2.tar.gz`).mode & 0o777, 0o600);
  rmSync(directory, { recursive: true });
});

test("a report lists the packages with rpm on a system without dpkg", async (context) => {
  const directory = temporaryDirectory(context);
  writeFileSync(join(directory, "rpm"), '#!/bin/sh\necho "rpm $*"\n', { mode: 0o755 });
  const { PATH } = process.env;
  context.after(() => Object.assign(process.env, { PATH }));
  process.env.PATH = directory;
  await runCrm(`report -d -M ${directory}/report`);
  const versions = readFileSync(join(directory, "report/versions.txt"), "utf8");
  assert.match(versions, /^rpm --query --all .*haproxy/m);
  assert.doesNotMatch(versions, /dpkg/);
});

test("crm options saves preferences, and -o overrides them", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-options-"));
  const run = async (line: string) => {
    const result = await runTool("crm", line.split(" "), daemon.socket, "", undefined, { XDG_CONFIG_HOME: directory });
    return result.stdout + result.stderr;
  };
  assert.equal(await run("options show"), "editor = \npager = \noutput = color\nwait = false\n");
  assert.equal(await run("options set output plain"), "");
  assert.equal(await run("options editor nano"), "");
  assert.equal(await run("-o editor=vim options show editor"), "editor = vim\n");
  assert.equal(await run("options show"), "editor = nano\npager = \noutput = plain\nwait = false\n");
  assert.equal(await run("options wait perhaps"), "ERROR: options.wait: wait must be true or false, not 'perhaps'\n");
  assert.equal(await run("options reset"), "");
  assert.match(await run("options show output"), /^output = color\n$/);
  rmSync(directory, { recursive: true });
});
