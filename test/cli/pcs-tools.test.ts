// Tags: full
/** Calls that pcs makes and that need no daemon. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { CLUSTER_PROPERTIES } from "../../src/core/cib/options/registry.js";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { runTool } from "./support/run-tool.js";

const run = (tool: string, argv: readonly string[], input = "") => runTool(tool, argv, "/nonexistent", input);

test("the metadata lists every cluster property once, with its type and default", async () => {
  const outputs = await Promise.all(
    ["based", "controld", "schedulerd"].map((name) => run(`pacemaker-${name}`, ["metadata"])),
  );
  const xml = outputs.map(({ stdout }) => stdout).join("");
  for (const { name } of CLUSTER_PROPERTIES) assert.equal(xml.split(`<parameter name="${name}">`).length, 2, name);
  assert.match(xml, /type="select" default="reboot">\s*<option value="reboot"\/>\s*<option value="off"\/>/);
  assert.match((await run("pacemaker-fenced", ["metadata"])).stdout, /<parameter name="pcmk_host_map">/);
  assert.equal((await run("pacemaker-fenced", [])).exitCode, 64);
});

test("crm_rule tells expired, current and future rules apart", async () => {
  const march = '<date_expression id="d" operation="in_range" start="2026-03-01" end="2026-04-01"/>';
  const onNode = '<expression id="e" attribute="#uname" operation="eq" value="lb1"/>';
  const check = async (operator: string, conditions: string, date: string) => {
    const cib = `<cib><rule id="r" boolean-op="${operator}">${conditions}</rule></cib>`;
    return (await run("crm_rule", ["--check", "--rule", "r", "--date", date, "--xml-text", "-"], cib)).exitCode;
  };
  assert.equal(await check("and", onNode + march, "2026-02-28"), 111);
  assert.equal(await check("and", onNode + march, "2026-03-15"), 0);
  assert.equal(await check("and", onNode + march, "2026-04-02"), 110);
  assert.equal(await check("or", onNode + march, "2026-04-02"), 3, "the rule still holds on lb1");
  assert.equal(await check("and", onNode, "2026-04-02"), 3);
});

test("iso8601 accepts the dates that rules accept", async () => {
  assert.equal((await run("iso8601", ["-d", "2026-045T03:00+02:00"])).stdout, "Date: 2026-02-14 01:00:00Z\n");
  assert.equal((await run("iso8601", ["-d", "2026-13-01"])).exitCode, 2);
});

test("our agents do not make the bare type of another provider ambiguous", async (context) => {
  const OCF_ROOT = temporaryDirectory(context);
  mkdirSync(join(OCF_ROOT, "resource.d/heartbeat"), { recursive: true });
  writeFileSync(join(OCF_ROOT, "resource.d/heartbeat/nginx"), "", { mode: 0o755 });
  const { stdout } = await runTool("crm_resource", ["--list-agents", "ocf:quorate"], "", "", OCF_ROOT, { OCF_ROOT });
  assert.match(stdout, /^vip$/m);
  assert.doesNotMatch(stdout, /nginx/);
});

test("validation reports its errors as XML", async () => {
  const validate = ["--validate", "--output-as", "xml", "--agent"];
  const resource = await run("crm_resource", [...validate, "vip", "--provider", "quorate", "--option", "ip=nonsense"]);
  assert.notEqual(resource.exitCode, 0);
  assert.match(
    resource.stdout,
    /<resource-agent-action .*<command code="\d+">\s*<output source="stderr">[^<]*nonsense/s,
  );
  const device = await run("stonith_admin", [...validate, "fence_lab"]);
  assert.equal(device.exitCode, 1);
  assert.match(device.stdout, /<validate agent="fence_lab" valid="false">.*<output source="stderr">[^<]*switch/s);
});
