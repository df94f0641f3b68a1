/** A takeover leaves out the scripts that keepalived does not run. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ScriptFault } from "../../../../src/formats/keepalived/disabled-scripts.js";
import { runImport } from "./run-import.js";

const CHECK = "vrrp_script alive {\nscript /srv/alive\nuser root\n}\n";
const SECURE = "global_defs {\nenable_script_security\n}\n";
const NOTIFY = "notify_master /srv/alive root";

function instance(lines: string): string {
  return `vrrp_instance A {\nvirtual_router_id 7\n${lines}\nvirtual_ipaddress {\n198.18.0.7\n}\n}\n`;
}

/** Imports the file from two nodes. The script has the fault on the nodes in `faulty`. */
function takeOver(text: string, kind: ScriptFault["kind"], faulty = ["lb1", "lb2"]) {
  const { configuration, notes, problems } = runImport(
    ["lb1", "lb2"].map((node) => ({ node, file: node, text })),
    { proxy: "none", inspectScript: (_, file) => (faulty.includes(file) ? { kind, name: "/srv/alive" } : undefined) },
  );
  return {
    resources: JSON.stringify(configuration.resources),
    checkRules: configuration.constraints.map((each) => JSON.stringify(each)).filter((each) => each.includes("check")),
    warnings: notes
      .filter((note) => note.kind === "ineffective")
      .map(({ at, message }) => `${at.file}:${at.line}: ${message}`),
    problems: problems.map(({ line, message }) => `${line}: ${message}`),
  };
}

test("a disabled script is left out, and the warning names the cause", () => {
  const { resources, warnings, problems } = takeOver(
    CHECK + instance(`track_script { alive }\n${NOTIFY}`),
    "not-executable",
  );
  assert.doesNotMatch(resources, /alive/);
  assert.equal(warnings.length, 4);
  assert.match(warnings[0] ?? "", /^lb1:2: .*\/srv\/alive is not executable.*leaves it out/);
  assert.deepEqual(problems, []);
});

test("a script that is disabled on one node still counts on the other", () => {
  const { resources, checkRules } = takeOver(CHECK + instance("track_script { alive }"), "missing", ["lb1"]);
  assert.match(resources, /\/srv\/alive/);
  assert.match(checkRules.join(), /"lb2"/);
  assert.doesNotMatch(checkRules.join(), /"lb1"/);
});

test("a script that cannot be executed keeps its weight, and is never run", () => {
  const { resources, warnings } = takeOver(CHECK + instance("track_script { alive weight 20 }"), "no-interpreter");
  assert.match(resources, /"command":"true"/);
  assert.doesNotMatch(resources, /\/srv\/alive/);
  assert.match(warnings[0] ?? "", /counts it as passed/);
});

test("a script that only keepalived would run as root is refused", () => {
  const tracked = CHECK + instance("track_script { alive }");
  assert.deepEqual(takeOver(tracked, "unprotected").problems, []);
  assert.match(
    takeOver(SECURE + tracked, "unprotected", ["lb1"]).problems.join(),
    /^5: .*to change \/srv\/alive: .*chmod/,
  );
  assert.match(takeOver(instance(NOTIFY), "unprotected", ["lb1"]).problems.join(), /^3: the cluster would not run/);
});
