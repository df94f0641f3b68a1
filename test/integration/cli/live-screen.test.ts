/** The live screen in a real terminal (tmux): painting, keys, resizing, reconnecting and exiting. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { type CannedDaemon, cannedDaemon, doneResponse } from "../../cli/support/canned-daemon.js";
import { clusterState } from "../../unit/status/cluster-states.js";

const skip = spawnSync("tmux", ["-V"]).status === 0 ? false : "needs tmux";
const LAUNCHER = join(process.env.QUORATE_ROOT ?? process.cwd(), "bin/crm_mon.js");
const directory = mkdtempSync(join(tmpdir(), "quorate-tmux-"));
let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(clusterState(), (request) =>
    request.kind === "get-journal" ? { kind: "journal", entries: [] } : doneResponse(""),
  );
});

after(async () => {
  if (!skip) spawnSync("tmux", ["-S", join(directory, "tmux"), "kill-server"]);
  await daemon.close();
  rmSync(directory, { recursive: true });
});

function tmux(...args: readonly string[]): string {
  return execFileSync("tmux", ["-S", join(directory, "tmux"), ...args], { encoding: "utf8" });
}

/** Opens an 80x24 terminal and types a command into its shell. */
function openTerminal(name: string, line: string): void {
  tmux("-f", "/dev/null", "new-session", "-d", "-s", name, "-x", "80", "-y", "24", "sh");
  tmux("send-keys", "-t", name, `${line}; echo ended $?`, "Enter");
}

/** Waits until the screen matches `expected` and returns its contents. */
async function waitForScreen(name: string, expected: RegExp): Promise<string> {
  const deadline = Date.now() + 30_000;
  for (;;) {
    const screen = tmux("capture-pane", "-p", "-t", name);
    if (expected.test(screen)) return screen;
    assert.ok(Date.now() < deadline, `timed out waiting for ${expected}\n${screen}`);
    await delay(50);
  }
}

test("crm_mon handles keys, an action and a resize in an 80x24 terminal", { skip }, async () => {
  const press = (...keys: readonly string[]) => tmux("send-keys", "-t", "keys", ...keys);
  openTerminal("keys", `QUORATE_SOCKET=${daemon.socket} ${process.execPath} ${LAUNCHER}`);
  const first = await waitForScreen("keys", /CLUSTER OK/);
  assert.match(first, /^web: CLUSTER OK, DC lb1, quorum/);
  assert.match(first, /Started: \[ lb1 lb2 \]/);

  press("Down", "a");
  await waitForScreen("keys", /1 {2}crm node standby lb2/);
  press("1", "y");
  await waitForScreen("keys", /standby node lb2/);
  assert.deepEqual(
    daemon.requests.find(({ kind }) => kind === "edit"),
    {
      kind: "edit",
      edit: { kind: "node-attribute", node: "lb2", set: { standby: "on" }, remove: [] },
      comment: "crm node standby lb2",
    },
  );

  press("Escape");
  tmux("resize-window", "-t", "keys", "-x", "60", "-y", "12");
  await waitForScreen("keys", /lines 1-\d+ of/);
  press("q");
  await waitForScreen("keys", /ended 0/);
});

test("an idle screen repaints only the clock, and reconnects after a daemon restart", { skip }, async () => {
  const [socket, painted] = [join(directory, "socket"), join(directory, "painted")];
  const first = await cannedDaemon(clusterState());
  symlinkSync(first.socket, socket);
  openTerminal("idle", `NO_COLOR=1 QUORATE_SOCKET=${socket} ${process.execPath} ${LAUNCHER}`);
  const clock = /(\d\d:\d\d:\d\d) {2}\?: help/.exec(await waitForScreen("idle", /CLUSTER OK[\s\S]*\?: help/))?.[1];
  const beganMs = performance.now();
  tmux("pipe-pane", "-t", "idle", `cat > ${painted}`);
  await waitForScreen("idle", new RegExp(`^(?!${clock})\\d\\d:\\d\\d:\\d\\d {2}\\?: help`, "m"));
  const bytes = readFileSync(painted, "latin1");
  const ticks = Math.ceil((performance.now() - beganMs) / 1000);
  assert.ok(bytes.length < 100 * ticks, JSON.stringify(bytes));
  assert.doesNotMatch(tmux("capture-pane", "-e", "-p", "-t", "idle"), /\[3[0-7]m/, "NO_COLOR must disable colours");

  await first.close();
  await waitForScreen("idle", /^NOT CONNECTED for \d+s/);
  const second = await cannedDaemon(clusterState({ state: { quorumNote: "back again" } }));
  rmSync(socket);
  symlinkSync(second.socket, socket);
  await waitForScreen("idle", /^web: CLUSTER OK, DC lb1, quorum \(back again\)/);
  tmux("send-keys", "-t", "idle", "q");
  await waitForScreen("idle", /ended 0/);
  await second.close();
});
