import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { runImport } from "./run-import.js";

const instance = (id: number, lines: string) =>
  `vrrp_instance VI_${id} {\ninterface eth0\nvirtual_router_id ${id}\nvirtual_ipaddress {\n198.18.0.${id}\n}\n${lines}\n}\n`;
const TRACKED = `vrrp_script up {\nscript /check.sh\n}\n${instance(1, "track_script {\nup\n}")}`;

function importWithNginx(text: string, script: string, isProxyChosen = false) {
  const files = ["lb1", "lb2"].map((node) => ({ node, file: `${node}:/etc/keepalived/keepalived.conf`, text }));
  return runImport(files, { scripts: { "/check.sh": script }, proxy: "nginx", isProxyChosen });
}

for (const [script, isKept] of [
  ["pidof nginx || systemctl stop keepalived", false],
  ["systemctl is-active nginx.service", false],
  ["[ -f /run/nginx.pid ]", false],
  ["if ! curl localhost; then /usr/sbin/nginx; fi", false],
  ["curl --fail localhost/nginx-status", true],
  ["grep -q ready /etc/nginx/state # systemctl start nginx", true],
  ["systemctl is-active nginx-exporter", true],
] as const) {
  test(`the check \`${script}\` is ${isKept ? "kept" : "left out, with a warning"}`, () => {
    const { configuration, notes } = importWithNginx(TRACKED, script, true);
    assert.deepEqual(
      configuration.resources.map(({ id }) => id),
      isKept ? ["up-clone", "lb-vip"] : ["lb-vip"],
    );
    assert.equal(
      notes.some(({ message }) => message.includes("leaves out the whole script")),
      !isKept,
    );
  });
}

test("only the instances that track the proxy use it, or all if none does and the user has chosen it", () => {
  const usesProxy = (script: string, isChosen: boolean, text = TRACKED) =>
    importWithNginx(instance(2, "") + text, script, isChosen).units.map(({ id, usesProxy }) => `${id} ${usesProxy}`);
  assert.deepEqual(usesProxy("pidof nginx", true), ["VI_2-vip false", "lb-vip true"]);
  assert.deepEqual(usesProxy("true", true), ["lb-vip true", "VI_1 true"]);
  assert.deepEqual(usesProxy("true", false), ["VI_2-vip false", "VI_1-vip false"]);
  const reversed = TRACKED.replace("up\n}", "up weight 0 reverse\n}");
  assert.deepEqual(usesProxy("pidof nginx", false, reversed), ["VI_2-vip false", "VI_1-vip false"]);
});

test("virtual servers go to a file that keepalived does not read, unless keepalived ignores them", () => {
  const text = `${instance(1, "")}virtual_server 198.18.0.1 80 {\nprotocol TCP\n}\n`;
  const paths = (isVrrpOnly: boolean) =>
    runImport([{ node: "lb1", file: "keepalived.conf", text, isVrrpOnly }], { proxy: "none" }).files.map(
      ({ path, nodes }) => `${path} on ${nodes}`,
    );
  assert.deepEqual(paths(false), ["/etc/keepalived/quorate-lvs.cfg on lb1"]);
  assert.deepEqual(paths(true), []);
});

test("without a proxy, the address and its check are named as by `crm setup address`", () => {
  const files = ["lb1", "lb2"].map((node) => ({ node, file: `${node}:/keepalived.conf`, text: TRACKED }));
  const imported = runImport(files, { scripts: { "/check.sh": "true" }, proxy: "none" }).configuration;
  const setup = parseSetup("address", { vip: ["198.18.0.1"], check: ["command:/check.sh"] });
  const { resources, constraints } = applySetup(EMPTY_CONFIGURATION, setup).configuration;
  const idsOf = (objects: readonly { id: string }[]) => objects.map(({ id }) => id);
  assert.deepEqual(idsOf(imported.resources), idsOf(resources));
  for (const id of idsOf(constraints)) assert.ok(idsOf(imported.constraints).includes(id), id);
});

test("a notify script that controls the proxy is reported", () => {
  const lineOf = (script: string) => importWithNginx(instance(1, "notify /check.sh"), script).proxyScript?.at.line;
  assert.equal(lineOf("service nginx start"), 7);
  assert.equal(lineOf("logger the nginx node is now $3"), undefined);
});

test("_PWD is the directory on the node", () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: this is keepalived's syntax
  const { configuration } = importWithNginx(instance(1, "notify ${_PWD}/notify.sh"), "");
  assert.match(JSON.stringify(configuration), /"any":"\/etc\/keepalived\/notify.sh"/);
});

test("a takeover from a single keepalived keeps the address on its node", () => {
  const { configuration } = runImport([{ node: "lb1", file: "keepalived.conf", text: TRACKED }], { proxy: "none" });
  assert.ok(configuration.constraints.some(({ id }) => id === "address-vip-nodes"));
});
