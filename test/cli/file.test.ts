/** `crm file` against a simulated cluster, whose nodes have disks of their own. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { CommandRunner } from "./support/command-runner.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const skip = process.getuid?.() !== 0 && "needs root";
const KEY = "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----";

let cluster: SimulatedCluster;
let runner: CommandRunner;

before(async () => {
  cluster = await SimulatedCluster.open("primitive proxy ocf:test:Dummy\nproperty stonith-enabled=false");
  runner = await CommandRunner.start(cluster.socket);
  const sources = { one: "one\n", two: "two", key: KEY, empty: "" };
  for (const [name, text] of Object.entries(sources)) writeFileSync(join(runner.folder, name), text);
});
after(async () => {
  await runner.close();
  await cluster.close();
});

async function crmFile(line: string, expectedCode = 0): Promise<string> {
  const { exitCode, stdout, stderr } = await runner.run("crm", ["file", ...line.split(" ")]);
  assert.equal(exitCode, expectedCode, `${line}: ${stderr}`);
  return stdout + stderr;
}

test("a file is added, changed, compared, rolled back and removed", { skip }, async () => {
  await crmFile("add /srv/proxy.cfg --from one --resource proxy --mode 640");
  assert.match(await crmFile("push /srv/proxy.cfg --from one"), /nothing to push/);
  assert.match(await crmFile("push /srv/proxy.cfg --from two --from one"), /version 2 is active on lb1 lb2 lb3/);
  assert.equal(await crmFile("show /srv/proxy.cfg"), "two\none\n");
  assert.match(await crmFile("diff --previous", 1), /^\+two\n one$/m);
  await crmFile("rollback /srv/proxy.cfg");
  assert.equal(await crmFile("show /srv/proxy.cfg"), "one\n");
  // The state is left out: the simulator has its own hash function, so it takes SHA-256 for drift.
  assert.match(await crmFile("list"), /^\/srv\/proxy.cfg +3 +root:root +640 +proxy +- /m);
  await crmFile("remove /srv/proxy.cfg");
  assert.match(await crmFile("show /srv/proxy.cfg", 105), /is not a managed file/);
});

test("a file becomes secret when it gets a private key", { skip }, async () => {
  await crmFile("add /srv/site.pem --from one --resource proxy --mode 644");
  assert.match(await crmFile("push /srv/site.pem --from one --from key"), /it is secret, and gets mode 640/);
  assert.match(await crmFile("show /srv/site.pem", 4), /is secret/);
  for (const line of ["diff /srv/site.pem", "diff /srv/site.pem --previous"])
    assert.match(await crmFile(line, 1), /^Secret files .* differ\n$/);
});

test("bad input is refused before anything is sent", async () => {
  const { version } = cluster.state.revision;
  assert.match(await crmFile("add /srv/a --from /dev/zero", 65), /too large/);
  assert.match(await crmFile("add /srv/a --from one --from empty", 65), /the source empty is empty/);
  assert.match(await crmFile("add /srv/a --from absent", 66), /cannot read absent/);
  assert.match(await crmFile("add /srv/a /srv/b --from one", 64), /one source for each path/);
  assert.match(await crmFile("add /srv/a --from key --mode 644", 64), /others must have no access/);
  assert.match(await crmFile("add /srv/a --from one --mode 4755", 64), /invalid mode/);
  assert.deepEqual(cluster.state.revision.version, version);
});
