/** The live screen in a real terminal (tmux): painting, keys, resizing, reconnecting and exiting. */

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Tmux, tmuxMissing } from "../../../lab/common/tmux.js";
import { publicText } from "../../../src/core/model/public-text.js";
import { cannedDaemon, doneResponse } from "../../cli/support/canned-daemon.js";
import { clusterState } from "../../unit/status/cluster-states.js";

const skip = tmuxMissing();
const CRM_MON = `${process.execPath} ${join(process.env.QUORATE_ROOT ?? process.cwd(), "bin/crm_mon.js")}`;
const directory = mkdtempSync(join(tmpdir(), "quorate-tmux-"));
after(() => rmSync(directory, { recursive: true }));

test("crm_mon handles keys, an action and a resize in an 80x24 terminal", { skip }, async (context) => {
  const daemon = await cannedDaemon(clusterState(), (request) =>
    request.kind === "get-journal" ? { kind: "journal", entries: [] } : doneResponse(""),
  );
  const terminal = new Tmux(join(directory, "keys"), `QUORATE_SOCKET=${daemon.socket} ${CRM_MON}`);
  context.after(() => Promise.all([terminal.close(), daemon.close()]));
  await terminal.waitFor(/^ HEALTHY {2}web · quorum 3 of 3 votes · DC lb1.*vip +● Started +lb1 .*lb2 ready/s);

  terminal.press("Tab", "Down", "a");
  await terminal.waitFor(/1 {2}crm node standby lb2/);
  terminal.press("1", "y");
  await terminal.waitFor(/standby node lb2/);
  assert.deepEqual(
    daemon.requests.find(({ kind }) => kind === "edit"),
    {
      kind: "edit",
      edit: { kind: "node-attribute", node: "lb2", set: { standby: "on" }, remove: [] },
      comment: "crm node standby lb2",
    },
  );

  terminal.press("Escape");
  terminal.resize(60, 15);
  await terminal.waitFor(/RESOURCE.* \d-\d\/5\n/);
  terminal.resize(140, 40);
  await terminal.waitFor(/AGENT.*ocf:quorate:haproxy/s);
  terminal.press("q");
  assert.doesNotMatch(await terminal.waitFor(/ended 0/), /HEALTHY/);
});

test("an idle screen in plain ASCII repaints only the clock, and reconnects", { skip }, async (context) => {
  const socket = join(directory, "socket");
  const painted = join(directory, "painted");
  const first = await cannedDaemon(clusterState());
  const second = await cannedDaemon(clusterState({ state: { quorumNote: publicText`back again` } }));
  symlinkSync(first.socket, socket);
  const terminal = new Tmux(join(directory, "idle"), `LC_ALL=C NO_COLOR=1 QUORATE_SOCKET=${socket} ${CRM_MON}`);
  context.after(() => Promise.all([terminal.close(), first.close(), second.close()]));
  const screen = await terminal.waitFor(/HEALTHY.*>g-web .*\* online.*\? help/s);
  assert.doesNotMatch(screen, /[^ -~\n]/);
  const beganMs = performance.now();
  terminal.run("pipe-pane", `cat > ${painted}`);
  for (let tick = 0; tick < 2; tick++) {
    const clock = /\d\d:\d\d:\d\d/.exec(await terminal.waitFor(/HEALTHY/))?.[0];
    await terminal.waitFor(new RegExp(`^.* (?!${clock})\\d\\d:\\d\\d:\\d\\d\\n`));
  }
  const bytes = readFileSync(painted, "latin1");
  const ticks = Math.ceil((performance.now() - beganMs) / 1000);
  assert.ok(bytes.length < 100 * ticks, JSON.stringify(bytes));
  assert.doesNotMatch(terminal.captureStyled(), /[[;][34][0-8][;m]/, "NO_COLOR must disable colours");

  await first.close();
  await terminal.waitFor(/^ DISCONNECTED {2}for \d+s.*STALE.*\? online/s);
  rmSync(socket);
  symlinkSync(second.socket, socket);
  await terminal.waitFor(/^ HEALTHY {2}web \| quorum back again/);
  terminal.press("C-c");
  await terminal.waitFor(/ended 0/);
});
