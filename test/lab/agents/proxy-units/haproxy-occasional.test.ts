// Tags: nightly, long
/** HAProxy in Debian's unit: the cases that take too long for haproxy.test.ts. */
import assert from "node:assert/strict";
import type { SystemdNode } from "../../../../lab/systemd/node.js";
import { LAST_CASES, OCCASIONAL_CASES, RESUMPTION_CASES, SETUP_CASES } from "./cases.js";
import { type Pair, testProxyUnit } from "./pair.js";
import { HAPROXY } from "./proxies.js";

const { siteFile } = HAPROXY;
const FOUR_REQUESTS = "curl -s '127.0.0.1/[1-4]'";
const ONLY_WEB2 = /^(web2 .*\n){4}$/;
/** Records the control group of each process that loads it. */
const SCRIPT = `local log = io.open("/run/haproxy/loaded-by", "a")
log:write(io.open("/proc/self/cgroup"):read("a"))
log:close()
`;

async function withDisabledServer(pair: Pair, node: SystemdNode, action: () => Promise<void>): Promise<void> {
  await pair.crm("backend disable app/web1 --wait --timeout 60s");
  assert.match(await node.sh(FOUR_REQUESTS), ONLY_WEB2);
  await action().finally(() => pair.crm("backend enable app/web1 --wait --timeout 60s"));
  await pair.expectOutput(node, FOUR_REQUESTS, /web1/);
}

async function loadEdit(pair: Pair, node: SystemdNode, command: "reload" | "restart"): Promise<void> {
  await pair.editSite(node);
  await node.sh(`systemctl ${command} haproxy`);
  await pair.expectEditServed(node);
}

function keepsServerDisabled(pair: Pair, node: SystemdNode): Promise<void> {
  return withDisabledServer(pair, node, async () => {
    for (const command of ["reload", "restart"] as const) {
      await loadEdit(pair, node, command);
      await pair.expectOutput(node, FOUR_REQUESTS, ONLY_WEB2);
    }
  });
}

await testProxyUnit(import.meta.url, HAPROXY, {
  ...OCCASIONAL_CASES,
  ...RESUMPTION_CASES,

  "crm backend outlasts a reload and a restart from outside": keepsServerDisabled,

  async "crm backend needs no master socket"(pair, holder) {
    await pair.withDropIn(holder, "Environment=EXTRAOPTS=", async () => {
      await holder.sh("systemctl restart haproxy");
      await pair.waitUntilHealthy();
      await keepsServerDisabled(pair, holder);
    });
    await holder.sh("systemctl restart haproxy");
  },

  async "a file that the user haproxy owns gets a warning, and only the unit loads it"(pair, holder) {
    await holder.writeFile("/etc/haproxy/record.lua", SCRIPT);
    await holder.sh(`chown haproxy ${siteFile}; sed -i '/^global/a lua-load /etc/haproxy/record.lua' ${siteFile}`);
    try {
      await pair.expectStatus(/has changed, and another user can edit /);
      await pair.crm("why lb || true");
      await holder.sh("test ! -e /run/haproxy/loaded-by");
      await pair.crm("--force setup remove lb --yes");
      await pair.setUp();
      await pair.crm("resource reload lb-proxy");
      await pair.expectStatus(/whoever can change \/etc\/haproxy\/haproxy\.cfg/);
      assert.equal(await holder.sh("grep ^0: /run/haproxy/loaded-by | sort -u"), "0::/system.slice/haproxy.service\n");
    } finally {
      await holder.sh(`sed -i /lua-load/d ${siteFile}; chown root ${siteFile}; systemctl reload haproxy`);
    }
  },

  ...SETUP_CASES,
  ...LAST_CASES,
});
