// Tags: full
/**
 * The crm shell, run from pipes, files and a pseudo-terminal. In the expected output, standard error starts with `!`
 * and requests to the cluster with `>`. A non-zero exit code comes last.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { clusterState } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { PseudoTerminal } from "./support/pseudo-terminal.js";
import { runTool } from "./support/run-tool.js";

const home = mkdtempSync(join(tmpdir(), "quorate-shell-"));
const launcher = fileURLToPath(new URL("../../../bin/crm.js", import.meta.url));
let daemon: CannedDaemon;

before(async () => {
  const state = clusterState();
  const location = { kind: "location" as const, id: "l-web", resource: "g-web", node: "lb1", score: 100 };
  const configuration = { ...state.revision.configuration, constraints: [location] };
  daemon = await cannedDaemon({ ...state, revision: { ...state.revision, configuration } });
});

after(async () => {
  await daemon.close();
  rmSync(home, { recursive: true });
});

/** Runs `crm` with `input` on standard input and returns a transcript. */
async function runCrm(input: string, ...argv: string[]): Promise<string> {
  const requestCount = daemon.requests.length;
  const { stdout, stderr, exitCode } = await runTool("crm", argv, daemon.socket, input);
  const requests = daemon.requests.slice(requestCount).map((request) => {
    if (request.kind !== "replace-configuration") return `> ${JSON.stringify(request)}\n`;
    return `> ${request.comment}: ${request.configuration.constraints.length} constraints\n`;
  });
  return stdout + stderr.replace(/^(?=.)/gm, "! ") + requests.join("") + (exitCode === 0 ? "" : `exit ${exitCode}\n`);
}

test("a script may use levels, comments, continuation lines and quotes", async () => {
  const lines = `# what runs where
resource
  status \\
    # only the address
    vip
cd ../node
show "lb2"
up
resource locate haproxy
quit
never read
`;
  assert.equal(
    await runCrm(lines),
    "resource vip is running on: lb1 \nlb2(2): member\nresource haproxy is running on: lb1 \n",
  );
  assert.equal(await runCrm("show lb3\n", "node"), "lb3(3): member\n");
});

test("a script stops at its first error unless forced", async () => {
  const lines = "node shwo\nnode show lb1\n";
  const error = "! ERROR: crm: unknown command 'shwo' of `crm node` (did you mean \"show\"?)\n";
  assert.equal(await runCrm(lines), `${error}exit 64\n`);
  assert.equal(await runCrm(lines, "-F", "-f", "-"), `lb1(1): member\n${error}exit 64\n`);
  assert.equal(
    await runCrm('node show "lb1\n'),
    `! ERROR: crm: stdin:1:11: this " is not closed on its line\nexit 64\n`,
  );
  assert.match(
    await runCrm("", "-f", join(home, "none.crm")),
    /^! ERROR: crm: cannot read .*none\.crm: ENOENT.*\nexit 66\n$/,
  );
});

test("configuration changes are committed on leaving the level, and discarded after an error", async () => {
  const changeRequest = "> crm configure delete l-web: 0 constraints\n";
  assert.equal(
    await runCrm("configure delete l-web\nnode shwo\n"),
    `! ERROR: crm: unknown command 'shwo' of \`crm node\` (did you mean "show"?)\n${changeRequest}exit 64\n`,
  );
  assert.equal(await runCrm("delete l-web\n", "configure"), changeRequest);
  assert.equal(
    await runCrm("configure\ndelete l-web\nshwo\n"),
    "! ERROR: configure: unknown command 'shwo' of `crm configure` (did you mean \"show\"?)\n! WARNING: discarded the uncommitted changes\nexit 64\n",
  );
  const file = join(home, "change.crm");
  writeFileSync(file, "configure\r\ndelete l-web\r\nup\r\nnode show lb1\r\n");
  assert.equal(await runCrm("", "-f", file), `lb1(1): member\n${changeRequest}`);
});

test("control characters and oversized lines get a short error", async () => {
  assert.match(
    await runCrm("node show l\u0007b1\n"),
    /^! ERROR: crm: control character at position 2 of "l\\u0007b1"\nexit 64\n$/,
  );
  const longLineOutput = await runCrm(`${"x".repeat(1024 * 1024)}\n`);
  assert.match(longLineOutput, /^! ERROR: crm: unknown command 'x+\[\d+ more characters\]x*', known: .*\nexit 64\n$/);
  assert.ok(longLineOutput.length < 2100);
});

test("a destructive command asks for confirmation and can be declined", async () => {
  for (const [answer, expectedOutput] of [
    ["n", "cancelled; nothing was changed"],
    ["y", "INFO: "],
  ]) {
    const terminal = new PseudoTerminal(`${process.execPath} ${launcher} node fence lb2`, {
      QUORATE_SOCKET: daemon.socket,
    });
    await terminal.expect("Do you want to fence lb2 (y/n)? ");
    const requestCount = daemon.requests.length;
    terminal.type(`${answer}\r`);
    await terminal.expect(expectedOutput ?? "");
    await terminal.exitCode();
    assert.equal(daemon.requests.length - requestCount, answer === "y" ? 1 : 0);
  }
});

test("the interactive shell shows prompts, completes words, asks about pending changes and saves its history", async () => {
  const shell = new PseudoTerminal(`${process.execPath} ${launcher}`, {
    QUORATE_SOCKET: daemon.socket,
    XDG_STATE_HOME: home,
  });
  await shell.expect("crm(live/lb1)# ");
  // Ctrl-C interrupts the running command without ending the shell.
  shell.type("fence test lb2 -y\r");
  await shell.expect("fence-lb1: responding");
  await shell.expect("will no longer fail over");
  shell.type("\u0003");
  await shell.expect("interrupted; requests already sent to the cluster will still be carried out");
  await shell.expect("ERROR: fence.test: ");
  await shell.expect("crm(live/lb1)# ");
  shell.type("node\r");
  await shell.expect("crm(live/lb1)node# ");
  shell.type("shwo\r");
  await shell.expect("ERROR: node: unknown command 'shwo' of `crm node` (did you mean \"show\"?)");
  shell.type("show lb2\r");
  await shell.expect("lb2(2): member");
  await shell.expect("node# ");
  // readline completes on a tab only if it arrives at the end of the input, as when typed.
  shell.type("resource loc\t");
  await shell.expect("locate ");
  shell.type("vi\t");
  await shell.expect("vip ");
  shell.type("\r");
  await shell.expect("resource vip is running on: lb1");
  await shell.expect("node# ");
  shell.type("cd ../configure\r");
  await shell.expect("crm(live/lb1)configure# ");
  shell.type("delete l-web\rup\r");
  await shell.expect("Do you want to commit them (y/n/c)? ");
  shell.type("c\r");
  await shell.expect("configure# ");
  const requestCount = daemon.requests.length;
  // Ctrl-D also leaves the level.
  shell.type("\u0004");
  await shell.expect("Do you want to commit them (y/n/c)? ");
  shell.type("y\r");
  assert.equal(await shell.exitCode(), 0);
  assert.deepEqual(
    daemon.requests.slice(requestCount).map(({ kind }) => kind),
    ["replace-configuration"],
  );
  const historyFile = join(home, "quorate", "crm_history");
  assert.equal(
    readFileSync(historyFile, "utf8"),
    "fence test lb2 -y\nnode\nshwo\nshow lb2\nresource locate vip \ncd ../configure\ndelete l-web\nup\n",
  );
  assert.equal(statSync(historyFile).mode & 0o777, 0o600);
});
