/** The lvs agent's validation, which needs keepalived but no IPVS. test/vm/lvs.test.ts has the other actions. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { runImport } from "../../unit/formats/keepalived/run-import.js";
import { AgentUnderTest, missing } from "../../unit/resource-agents/agent-under-test.js";

const skip = missing("keepalived");
const agent = new AgentUnderTest("lvs", { CRM_meta_on_node: "lb1" });
after(() => agent.dispose());

const service = (check = "TCP_CHECK {\n}") =>
  `virtual_server 198.18.0.100 80 {\nprotocol TCP\nreal_server 198.18.0.21 80 {\n${check}\n}\n}\n`;
const globals = (line: string) => `global_defs {\n${line}\n}\n`;

async function validate(text: string): Promise<string> {
  const conf = join(agent.directory, "lvs.conf");
  writeFileSync(conf, text, { mode: 0o644 });
  const { rc, reason } = await agent.run("validate-all", { conf });
  return rc === 0 ? "valid" : reason;
}

test("defaults, old keywords and scripts are accepted", { skip }, async () => {
  assert.equal(await validate(globals("lvs_sync_daemon lo id 1") + service()), "valid");
  assert.equal(await validate(service("HTTP_GET {\nurl {\npath /\n}\nnb_get_retry 2\n}")), "valid");
  assert.equal(await validate(service("MISC_CHECK {\nmisc_path /bin/true\n}")), "valid");
});

test("a real server may have a port that only its check uses", { skip }, async () => {
  const direct = service().replace("protocol TCP", "protocol TCP\nlvs_method DR");
  assert.equal(await validate(direct.replace("0.21 80", "0.21 8080")), "valid");
  assert.equal(await validate(direct.replace("198.18.0.100 80", "fwmark 1")), "valid");
});

test("the import leaves out the common mistakes that keepalived skips", { skip }, async () => {
  const text = service("connect_port 80\nTCP_CHECK {\nnb_get_retry 3\nconnect_port 81\n}").replace(
    "protocol TCP",
    "protocol TCP\npersistence_timeout 0\nnat_mask 255.255.255.0",
  );
  const { files, notes } = runImport([{ node: "lb1", file: "keepalived.conf", text }]);
  assert.equal(await validate(files[0]?.text ?? ""), "valid");
  assert.match(files[0]?.text ?? "", /connect_port 81/);
  assert.deepEqual(
    notes.filter(({ kind }) => kind === "unknown").map(({ subject }) => subject),
    ["nat_mask", "connect_port", "nb_get_retry"],
  );
});

test("a line that keepalived would skip is an error", { skip }, async () => {
  assert.match(await validate(service("wieght 2")), /Line 4.*wieght/);
  assert.match(await validate(service().slice(0, -2)), /missing '\}'/);
});

test("settings that do not work without VRRP or under the cluster are refused", { skip }, async () => {
  assert.match(await validate(globals("lvs_sync_daemon lo inst VI_1") + service()), /names a VRRP instance/);
  assert.match(await validate(globals("process_name other") + service()), /process_name would hide/);
  assert.match(await validate(globals("router_id one")), /no virtual_server/);
});

test("includes and conditions are evaluated for this node", { skip }, async () => {
  mkdirSync(join(agent.directory, "conf.d"));
  writeFileSync(join(agent.directory, "conf.d/first.conf"), "include service\n");
  writeFileSync(join(agent.directory, "conf.d/service"), service());
  assert.equal(await validate("include conf.d/*.conf\n"), "valid");
  const only = (condition: string) => service().replace(/^(?=.)/gm, `${condition} `);
  assert.equal(await validate(only("@lb1")), "valid");
  assert.equal(await validate(only("@^lb2")), "valid");
  assert.match(await validate(only("@lb2")), /no virtual_server/);
});
