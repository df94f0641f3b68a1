// Tags: full
/** Text that other users, agents or peers have stored can neither drive a terminal nor become syntax. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { exactValue, formatOutput } from "../../src/cli/common/output.js";
import { isPrintable } from "../../src/core/model/printable.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { printCrmText, readCrmText } from "../../src/formats/crm/parser.js";
import { clusterState } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

const HOSTILE = "a\u001b[2J\r\u009b\u202e\nforged";

let daemon: CannedDaemon;

function withConfiguration(state: ClusterState, text: string): ClusterState {
  const { configuration } = JSON.parse(JSON.stringify(readCrmText(text, "")), (_, value) =>
    value === "HOSTILE" ? HOSTILE : value,
  );
  return { ...state, revision: { ...state.revision, configuration } };
}

before(async () => {
  const state = withConfiguration(clusterState(), "primitive vip Dummy description=HOSTILE params note=HOSTILE");
  const { status, revision } = state;
  const lb1 = status.nodes.lb1;
  assert.ok(lb1);
  daemon = await cannedDaemon({
    ...state,
    revision: { ...revision, author: HOSTILE, comment: HOSTILE },
    status: { ...status, nodes: { ...status.nodes, lb1: { ...lb1, attributes: { note: HOSTILE } } } },
  });
});

after(() => daemon.close());

for (const line of [
  "crm configure show",
  "crm configure show yaml",
  "crm configure show xml",
  "crm node status-attr lb1 show note",
  "crm resource param vip show note",
  "crm_mon -1A",
  "crm_mon -1A --output-as=html",
  "crm_mon -1A --output-as=json",
  "attrd_updater --query --name note --node lb1",
  "cibadmin --query",
])
  test(`${line} escapes control characters`, async () => {
    const [tool = "", ...argv] = line.split(" ");
    const { stdout, stderr } = await runTool(tool, argv, daemon.socket);
    const lines = (stdout + stderr).split("\n");
    assert.match(stdout, /forged/);
    assert.deepEqual(
      lines.filter((each) => !isPrintable(each) || each.startsWith("forged")),
      [],
    );
  });

test("a value stays exact for a script, and is escaped on a screen", async () => {
  const argv = ["--query", "--quiet", "--lifetime=reboot", "--node=lb1", "--name=note"];
  assert.equal((await runTool("crm_attribute", argv, daemon.socket)).stdout, `${HOSTILE}\n`);
  assert.equal(formatOutput(exactValue(HOSTILE), true), "a\\u001b[2J\\u000d\\u009b\\u202e\nforged\n");
});

test("text that would be loaded with another meaning is neither edited nor saved", async () => {
  for (const argv of [["edit"], ["edit", "vip"], ["save", "/nonexistent/file"]]) {
    const { stderr, exitCode } = await runTool("crm", ["configure", ...argv], daemon.socket);
    assert.match(stderr, /crm syntax cannot express resources\.vip/);
    assert.equal(exitCode, 78);
  }
});

test("the shell respects the quotes of printed text", async (t) => {
  const text = 'primitive job Dummy \\\n\tmeta rule site eq "params" and rack eq "--force" command=id\n';
  const empty = await cannedDaemon(withConfiguration(clusterState(), "property stonith-enabled=false"));
  t.after(() => empty.close());
  await runTool("crm", ["--force", "configure"], empty.socket, text);
  const request = empty.requests.find((each) => each.kind === "replace-configuration");
  assert.ok(request);
  assert.equal(printCrmText(request.configuration, {}, { ids: ["job"] }), text);
});
