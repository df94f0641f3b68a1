// Tags: full
/** `crm file` against a simulated cluster, whose nodes have disks of their own. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, test } from "node:test";
import { makeCertificate } from "../unit/daemon/files/certificate.js";
import { openFixture } from "./support/cluster-fixture.js";

const skip = process.getuid?.() !== 0 && "needs root";
const KEY = "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----";

const { cluster, runner } = await openFixture(
  "primitive proxy ocf:test:Dummy\nclone proxies proxy\nproperty stonith-enabled=false",
  {
    later: ["lb4"],
  },
);

before(async () => {
  const sources = { one: "one\n", two: "two", key: KEY, empty: "", template: "name {{node}}\nbind {{ip}}\n" };
  for (const [name, text] of Object.entries(sources)) writeFileSync(join(runner.folder, name), text);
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
  await crmFile("push /srv/site.pem --from two --from key --keep-previous");
  await crmFile("rollback /srv/site.pem");
  await crmFile("push /srv/site.pem --from key");
  assert.match(await crmFile("rollback /srv/site.pem", 78), /erased when it is replaced/);
});

test("a renewal that the command or a node refuses stays a warning", { skip }, async () => {
  const { certificate } = makeCertificate("shop", 90);
  writeFileSync(join(runner.folder, "pem"), certificate);
  writeFileSync(join(runner.folder, "bad-pem"), `invalid\n${certificate}`);
  await crmFile("add /srv/shop.pem --from pem --resource proxy");
  await crmFile("push /srv/shop.pem --from absent --dry-run", 66);
  for (const [source, exitCode, cure] of [
    ["absent", 66, "restore /srv/shop.pem"],
    ["bad-pem", 78, "push /srv/shop.pem --from pem"],
  ] as const) {
    assert.doesNotMatch(await crmFile("list"), /renewal/);
    await crmFile(`push /srv/shop.pem --from ${source}`, exitCode);
    assert.ok((await crmFile("list")).includes(`crm file push /srv/shop.pem --from ${join(runner.folder, source)}`));
    await crmFile(cure);
  }
  assert.doesNotMatch(await crmFile("list"), /renewal/);
});

test("a template has values for every node, and keeps them when it is pushed", { skip }, async () => {
  const add = "add /srv/node.cfg --from template --resource proxy";
  assert.match(await crmFile(`${add} --set lb1:ip=a`, 65), /\{\{ip\}\} in \S+ has no value for lb2, lb3/);
  await crmFile(`${add} --set lb1:ip=a --set ip=b`);
  assert.equal(await crmFile("show /srv/node.cfg --node lb1"), "name lb1\nbind a\n");
  await crmFile("push /srv/node.cfg --from template --from one");
  assert.equal(await crmFile("show /srv/node.cfg --node lb3"), "name lb3\nbind b\none\n");
  assert.equal(await crmFile("show /srv/node.cfg --values"), "ip=b\nlb1:ip=a\n");
  await crmFile(`${add} --from one --set lb2:ip=c`);
  assert.equal(await crmFile("show /srv/node.cfg --node lb2"), "name lb2\nbind c\none\n");
  assert.match(await crmFile("diff /srv/node.cfg --previous", 1), /^\+lb2:ip=c$/m);
});

test("a large file does not enter the revision", { skip }, async () => {
  const map = "example.com backend\n".repeat(15_000);
  writeFileSync(join(runner.folder, "map"), map);
  assert.match(await crmFile("add /srv/hosts.map --from map --resource proxy"), /is active on lb1 lb2 lb3/);
  assert.ok((await crmFile("show /srv/hosts.map")) === map);
  assert.ok(JSON.stringify(cluster.state.revision).length < 20_000);
});

test("a node that joins without its values does not block pushes", { skip }, async () => {
  const add = "add /srv/own.cfg --from template --resource proxy";
  await crmFile(`${add} --set lb1:ip=a --set lb2:ip=b --set lb3:ip=c`);
  for (const step of ["join lb4 198.18.0.4", "run for=2s", "boot lb4", "run for=10s"]) cluster.step(step);
  assert.match(await crmFile("push /srv/hosts.map --from one"), /is active on lb1 lb2 lb3\b(?! lb4)/);
  assert.match(await crmFile("push /srv/own.cfg --from template --from one"), /WARNING: .* has no value for lb4/);
  assert.match(
    await crmFile(`${add} --from one --set lb4:ip=d`),
    /is active on lb1 lb2 lb3(, and only installed on)? lb4/,
  );
});

test("bad input is refused before anything is sent", async () => {
  const { version } = cluster.state.revision;
  assert.match(await crmFile("add /srv/a --from /dev/zero", 65), /too large/);
  const paths = Array.from({ length: 501 }, (_, index) => `/srv/absent${index}`).join(" ");
  assert.match(
    await crmFile(`add ${paths}`, 78),
    /^ERROR: file.add: too many managed files: \d+, and the limit is 500\s*$/,
  );
  assert.match(await crmFile("add /srv/a --from one --from empty", 65), /the source empty is empty/);
  assert.match(await crmFile("add /srv/a --from absent", 66), /cannot read absent/);
  assert.match(await crmFile("add /srv/a /srv/b --from one", 64), /one source for each path/);
  assert.match(await crmFile("add /srv/a --from key --mode 644", 64), /others must have no access/);
  assert.match(await crmFile("add /srv/a --from one --mode 4755", 64), /invalid mode/);
  assert.deepEqual(cluster.state.revision.version, version);
});
