/** Tests the tools that agents call during an operation, as Debian's VirtualDomain does to set its utilization. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { readCib } from "../../../src/formats/cib-xml/reader.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const AGENT = `#!/bin/sh
case $1 in
start)
  crm_resource -Q -r "$OCF_RESOURCE_INSTANCE" -z -p cpu -v 2 || exit 1
  crm_failcount -G -q -r "$OCF_RESOURCE_INSTANCE" > "$OCF_RESKEY_notes/failures" || exit 1
  "$HA_SBIN_DIR/cibadmin" -Q > "$OCF_RESKEY_notes/cib.xml" || exit 1
  touch "$HA_RSCTMP/guest" ;;
stop) rm -f "$HA_RSCTMP/guest" ;;
monitor) [ -e "$HA_RSCTMP/guest" ] || exit 7 ;;
meta-data) echo '<resource-agent name="guest"><parameters><parameter name="notes"/></parameters><actions/></resource-agent>' ;;
*) exit 3 ;;
esac
`;

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("an agent sets its utilization and reads its fail count", async () => {
    const notes = lab().powerDirectory;
    process.env.OCF_ROOT = join(notes, "ocf");
    install(join(process.env.OCF_ROOT, "resource.d/test/guest"));
    const cluster = await Cluster.start(lab(), { size: 1 });
    await cluster.waitFor("lb1 is a member", (model) => isMember(model, "lb1"));
    const guest = { agent: "ocf:test:guest", params: { notes }, op: { monitor: { interval: "1s" } } };
    await cluster.load(stringify({ properties: { "stonith-enabled": false }, resources: { guest } }));
    await cluster.waitFor("guest is running", (model) => activeNode(model, "guest") === "lb1");
    await cluster.waitUntilSettled();
    const tool = async (name: string, ...args: readonly string[]) => {
      const { code, stdout, stderr } = await cluster.node("lb1").agentTool(name, ...args);
      return `${code}: ${stdout}${stderr}`;
    };

    assert.equal(await tool("crm_resource", "-z", "-g", "cpu", "-r", "guest"), "0: 2\n");
    assert.deepEqual(readCib(readFileSync(join(notes, "cib.xml"), "utf8"), "cib.xml").problems, []);
    assert.equal(readFileSync(join(notes, "failures"), "utf8"), "0\n");

    assert.match(await tool("crm_resource", "--force-check", "-r", "guest"), /^0: .* returned 0 \(ok\)\n$/);
    assert.match(await tool("crm_resource", "-F", "-r", "guest", "-N", "lb1"), /^0: .*is marked as failed\n$/);
    await cluster.waitFor("guest has recovered", () => readFileSync(join(notes, "failures"), "utf8") === "1\n");
    await cluster.waitUntilSettled();
    assert.match(await tool("crm_failcount", "-D", "-r", "guest"), /^0: /);
    assert.equal(await tool("crm_failcount", "-G", "-q", "-r", "guest"), "0: 0\n");
    assert.deepEqual(cluster.unexpectedExits, []);
  });
});

function install(file: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, AGENT, { mode: 0o755 });
}
