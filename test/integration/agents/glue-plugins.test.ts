/** Runs cluster-glue's plugins through its real `stonith` program. Neither plugin used here can fence anything. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { describe, test } from "node:test";
import { installedTypes, isInstalled } from "../../../src/agents/agent-files.js";
import { GLUE_PROGRAM, glueCall } from "../../../src/agents/glue-plugins.js";
import { readAgentMetadata } from "../../../src/agents/metadata-run.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import { runFenceAgent } from "../../../src/daemon/executor/fence-agent.js";

function run(agent: string, action: string, params: Values) {
  return runFenceAgent({ device: "power", agent, action, params, timeoutMs: 60_000 });
}

describe("cluster-glue's plugins", { skip: !existsSync(GLUE_PROGRAM) && "cluster-glue is not installed" }, () => {
  test("are listed and have metadata", async () => {
    assert.ok(["external/ipmi", "suicide"].every((type) => installedTypes("stonith").includes(type)));
    const lookup = await readAgentMetadata({ class: "stonith", type: "external/ipmi" });
    assert.ok(lookup.kind === "metadata" && lookup.metadata.parameters.some(({ name }) => name === "passwd"));
    for (const type of ["external/missing", "external/../external/ssh"])
      assert.equal(isInstalled({ class: "stonith", type }), false);
  });

  test("list their targets and fence them", async () => {
    assert.equal((await run("external/ssh", "list", { hostlist: "lb1 lb2" })).output, "lb1\nlb2\n");
    for (const action of ["monitor", "reboot", "off", "on"])
      assert.equal((await run("null", action, { hostlist: "lb1", plug: "lb1", port: "lb1" })).rc, 0, action);
  });

  test("report every error as 1, which cannot be mistaken for a power state", async () => {
    assert.equal((await run("null", "status", { plug: "lb1" })).rc, 1);
    assert.equal((await run("external/ssh", "reboot", { hostlist: "lb1", plug: "unlisted.invalid" })).rc, 1);
    assert.equal((await run("null", "reboot", { hostlist: "lb1" })).kind, "not-run");
  });

  test("get their parameters from the environment, not the command line", () => {
    assert.deepEqual(glueCall("external/ipmi", "reboot", { passwd: "secret", plug: "3", port: "3", nodename: "lb1" }), {
      args: ["-t", "external/ipmi", "-E", "-T", "reset", "--", "3"],
      environment: { passwd: "secret" },
    });
  });
});
