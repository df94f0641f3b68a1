/**
 * The shell: lines by pipe and from files, and what a person sees who types on a real (pseudo-)terminal. Standard error stands
 * after `!`, what was asked of the cluster after `>`, the exit code last if it is not 0.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { clusterState } from "../unit/tui/cluster-states.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { TypedTerminal } from "./support/pseudo-terminal.js";
import { runTool } from "./support/run-tool.js";

const home = mkdtempSync(join(tmpdir(), "quorate-shell-"));
const launcher = fileURLToPath(new URL("../../../bin/crm.js", import.meta.url));
let daemon: CannedDaemon;

before(async () => {
  const state = clusterState();
  const pin = { kind: "location" as const, id: "l-web", resource: "g-web", node: "lb1", score: 100 };
  const configuration = { ...state.revision.configuration, constraints: [pin] };
  daemon = await cannedDaemon({ ...state, revision: { ...state.revision, configuration } });
});

after(async () => {
  await daemon.close();
  rmSync(home, { recursive: true });
});

/** What comes of the lines of `input`. */
async function said(input: string, ...argv: string[]): Promise<string> {
  const asked = daemon.requests.length;
  const { stdout, stderr, exitCode } = await runTool("crm", argv, daemon.socket, input);
  const requests = daemon.requests.slice(asked).map((request) => {
    if (request.kind !== "replace-configuration") return `> ${JSON.stringify(request)}\n`;
    return `> ${request.comment}: ${request.configuration.constraints.length} constraints\n`;
  });
  return stdout + stderr.replace(/^(?=.)/gm, "! ") + requests.join("") + (exitCode === 0 ? "" : `exit ${exitCode}\n`);
}

test("lines by pipe: levels, comments, continued lines, quotes", async () => {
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
    await said(lines),
    "resource vip is running on: lb1 \nlb2(2): member\nresource haproxy is running on: lb1 \n",
  );
  assert.equal(await said("show lb3\n", "node"), "lb3(3): member\n");
});

test("the first error ends it, unless it is forced", async () => {
  const lines = "node shwo\nnode show lb1\n";
  const error = "! ERROR: crm: unknown command 'shwo' of `crm node`, nearest: show\n";
  assert.equal(await said(lines), `${error}exit 64\n`);
  assert.equal(await said(lines, "-F", "-f", "-"), `lb1(1): member\n${error}exit 64\n`);
  assert.equal(await said('node show "lb1\n'), `! ERROR: crm: this " is not closed on its line\nexit 64\n`);
  assert.match(
    await said("", "-f", join(home, "none.crm")),
    /^! ERROR: crm: cannot read .*none\.crm: ENOENT.*\nexit 66\n$/,
  );
});

test("changes of the configuration wait for the end of the level, and are dropped after an error", async () => {
  const change = "> crm configure delete l-web: 0 constraints\n";
  assert.equal(
    await said("configure delete l-web\nnode shwo\n"),
    `! ERROR: crm: unknown command 'shwo' of \`crm node\`, nearest: show\n${change}exit 64\n`,
  );
  assert.equal(await said("delete l-web\n", "configure"), change);
  assert.equal(
    await said("configure\ndelete l-web\nshwo\n"),
    "! ERROR: configure: unknown command 'shwo' of `crm configure`, nearest: show\n! WARNING: discarded the uncommitted changes\nexit 64\n",
  );
  const file = join(home, "change.crm");
  writeFileSync(file, "configure\r\ndelete l-web\r\nup\r\nnode show lb1\r\n");
  assert.equal(await said("", "-f", file), `lb1(1): member\n${change}`);
});

test("hostile lines are refused in few words", async () => {
  assert.match(
    await said("node show l\u0007b1\n"),
    /^! ERROR: crm: control character at position 2 of "l\\u0007b1"\nexit 64\n$/,
  );
  const long = await said(`${"x".repeat(1024 * 1024)}\n`);
  assert.match(long, /^! ERROR: crm: unknown command 'x+\[\d+ more\]x*', known: .*\nexit 64\n$/);
  assert.ok(long.length < 2100);
});

test("a command that destroys asks a person, and takes no for an answer", async () => {
  for (const [typed, said] of [
    ["n", "nothing was done"],
    ["y", "INFO: "],
  ]) {
    const terminal = new TypedTerminal(`${process.execPath} ${launcher} node fence lb2`, {
      QUORATE_SOCKET: daemon.socket,
    });
    await terminal.see("Do you want to fence lb2 (y/n)? ");
    const asked = daemon.requests.length;
    terminal.type(`${typed}\r`);
    await terminal.see(said ?? "");
    await terminal.exitCode();
    assert.equal(daemon.requests.length - asked, typed === "y" ? 1 : 0);
  }
});

test("a person is prompted, asked before changes are lost, and finds the last lines again", async () => {
  const shell = new TypedTerminal(`${process.execPath} ${launcher}`, {
    QUORATE_SOCKET: daemon.socket,
    XDG_STATE_HOME: home,
  });
  await shell.see("crm(live/lb1)# ");
  // Ctrl-C ends what is waited for, and not the shell.
  shell.type("fence test lb2 -y\r");
  await shell.see("fence-lb1: responding");
  shell.type("\u0003");
  await shell.see("interrupted; requests already sent to the cluster will still be carried out");
  await shell.see("crm(live/lb1)# ");
  shell.type("node\r");
  await shell.see("crm(live/lb1)node# ");
  shell.type("shwo\r");
  await shell.see("ERROR: node: unknown command 'shwo' of `crm node`, nearest: show");
  shell.type("show lb2\r");
  await shell.see("lb2(2): member");
  await shell.see("node# ");
  // A TAB that was typed, and not pasted, completes.
  shell.type("resource loc\t");
  await shell.see("locate ");
  shell.type("vi\t");
  await shell.see("vip ");
  shell.type("\r");
  await shell.see("resource vip is running on: lb1");
  await shell.see("node# ");
  shell.type("cd ../configure\r");
  await shell.see("crm(live/lb1)configure# ");
  shell.type("delete l-web\rup\r");
  await shell.see("Do you want to commit them (y/n/c)? ");
  shell.type("c\r");
  await shell.see("configure# ");
  const asked = daemon.requests.length;
  // Ctrl-D leaves, too.
  shell.type("\u0004");
  await shell.see("Do you want to commit them (y/n/c)? ");
  shell.type("y\r");
  assert.equal(await shell.exitCode(), 0);
  assert.deepEqual(
    daemon.requests.slice(asked).map(({ kind }) => kind),
    ["replace-configuration"],
  );
  const kept = join(home, "quorate", "crm_history");
  assert.equal(
    readFileSync(kept, "utf8"),
    "fence test lb2 -y\nnode\nshwo\nshow lb2\nresource locate vip \ncd ../configure\ndelete l-web\nup\n",
  );
  assert.equal(statSync(kept).mode & 0o777, 0o600);
});
