/** Checks the resource agents with xmllint and shellcheck. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { AGENTS, missing, RESOURCE_AGENTS, runAgent } from "../../unit/resource-agents/agent-under-test.js";

const DTD = "/usr/share/resource-agents";
const noDtd = existsSync(join(DTD, "ra-api-1.dtd")) ? missing("xmllint") : "Debian's resource-agents is not installed";

for (const agent of RESOURCE_AGENTS) {
  test(`${agent}: meta-data conforms to the DTD of resource agents`, { skip: noDtd }, async () => {
    const { stdout: xml } = await runAgent([join(AGENTS, agent), "meta-data"], { PATH: process.env.PATH ?? "" });
    const lint = spawnSync("xmllint", ["--noout", "--valid", "-"], { cwd: DTD, input: xml, encoding: "utf8" });
    assert.deepEqual([lint.status, lint.stderr], [0, ""]);
  });
}

test("the agents pass shellcheck as POSIX sh", { skip: missing("shellcheck") }, () => {
  const lib = ["lib/ocf.sh"];
  const files = [...RESOURCE_AGENTS, ...lib];
  const check = spawnSync("shellcheck", ["-s", "sh", ...files], { cwd: AGENTS, encoding: "utf8" });
  assert.equal(check.stdout + check.stderr, "");
});
