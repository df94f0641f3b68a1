// Tags: full
/** Managing all files of a proxy. Commands read lb1's files from a real directory, and the nodes have simulated disks. */
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { linkContent } from "../../src/formats/managed-files/content.js";
import { grantOneUser } from "../unit/daemon/files/acl.js";
import { openFixture } from "./support/cluster-fixture.js";
import { AS_ROOT, WEB } from "./support/proxy-file.js";

const ADD = "file add --resource proxies";

async function setUp(context: TestContext) {
  const { cluster, runner, crm } = await openFixture(WEB, {}, context);
  chmodSync(runner.folder, 0o755);
  const at = (name: string) => join(runner.folder, name);
  const write = (name: string, text: string, nodes = ["lb1"]) => {
    mkdirSync(dirname(at(name)), { recursive: true });
    if (nodes.includes("lb1")) writeFileSync(at(name), text);
    for (const node of nodes) cluster.filesOn(node).edit(at(name), text);
  };
  const link = (name: string, target: string) => {
    symlinkSync(target, at(name));
    const text = linkContent(at(name), target).toString();
    cluster.filesOn("lb1").onDisk.set(at(name), { text, resources: [], target: at(target) });
  };
  write("main", "one", ["lb1", "lb2", "lb3"]);
  return {
    cluster,
    runner,
    at,
    write,
    link,
    fileOn: (node: string, name: string) => cluster.filesOn(node).onDisk.get(at(name)),
    crm: async (line: string, code = 0) =>
      (await crm(line, code)).replaceAll(`${runner.folder}/`, "").replace(/\s+/g, " "),
  };
}

test("one command manages what the proxy reads, and names what it leaves out", AS_ROOT, async (context) => {
  const { cluster, crm, write, link, fileOn } = await setUp(context);
  write("local", "mine");
  write("local", "theirs", ["lb2"]);
  write("extra", "theirs", ["lb3"]);
  write("letsencrypt/key", "renewed");
  link("key", "letsencrypt/key");
  const preview = await crm(`${ADD} --dry-run`);
  assert.match(preview, /roll out: main new Files of proxy that are left out: local differs on lb2 /);
  assert.match(preview, / key maintained by certbot extra read only on lb3/);
  await cluster.crm(ADD, 1, () => "n");
  assert.match(await crm(`${ADD} --mode 600`, 64), /--mode needs the path/);
  assert.match(await crm("file add key --resource proxy", 64), /must point to a managed file/);
  assert.match(await crm("file push", 105), /run: crm file add --resource proxy/);

  assert.match(await crm(ADD), /main: version 1 is active on lb1 lb2 lb3/);
  assert.equal(fileOn("lb2", "local")?.text, "theirs");
  assert.match(await crm(ADD), /nothing to add/);
  assert.match(await crm("file push"), /WARNING: not managed, and so not pushed: local \(differs on lb2\)/);
});

test("a site is added together with an edit, and is disabled by deleting its link", AS_ROOT, async (context) => {
  const { cluster, at, crm, write, link, fileOn } = await setUp(context);
  await crm(ADD);
  write("site", "shop");
  link("enabled", "site");
  assert.match(await crm("file push", 1), /other nodes lack: site, enabled; .*run: crm file add --resource proxy/);
  write("main", "two");
  await cluster.crm("file push", 0, () => "y");
  assert.equal(fileOn("lb3", "main")?.text, "two");
  assert.equal(fileOn("lb3", "enabled")?.target, at("site"));

  rmSync(at("enabled"));
  assert.match(await crm("file push"), /rolling out enabled \(deleted\).*enabled: deleted on lb1 lb2 lb3/);
  assert.equal(fileOn("lb3", "enabled"), undefined);
  await crm("file rollback enabled");
  assert.match(await crm("file list"), /enabled -> site 3 - - proxy - in sync/);
});

test("a file is active only where a running proxy reads it", AS_ROOT, async (context) => {
  const { at, crm, write } = await setUp(context);
  assert.match(await crm("file add main"), /version 1 is installed on lb1 lb2 lb3/);
  rmSync(at("main"));
  assert.match(await crm("file push", 107), /delete main on all nodes.*--yes/, "nothing would test the deletion");
  write("main", "one");
  write("site", "unread");
  assert.match(
    await crm("file add site --resource proxy"),
    /is installed on lb1 lb2 lb3 WARNING: proxy does not read site on lb1 lb2 lb3/,
  );
  await crm("node standby lb3");
  assert.match(await crm(ADD), /main: version 1 is active on lb1 lb2, and only installed on lb3 .*not running on lb3/);
});

test("a reload loads the edit of a managed file only with consent", AS_ROOT, async (context) => {
  const { cluster, runner, at, crm, write } = await setUp(context);
  await crm(ADD);
  write("main", "typo");
  await runner.run("attrd_updater", ["-N", "lb1", "-n", "unloaded-files.proxy", "-U", `valid ${at("main")}`]);
  cluster.runFor(1000);
  assert.match(await crm("resource reload proxy", 107), /load the edit of main on lb1/);
  await crm("resource reload proxy lb2");
  await crm("resource reload proxy --yes");
  cluster.step(`file lb2 ${at("main")} newer`);
  assert.match(await crm("resource reload proxy lb2", 107), /load the edit of main on lb2/, "before any monitor");
  cluster.runFor(70_000);
  assert.match(await crm("file list"), /drifted/);
  assert.match(await crm("resource reload proxy lb2", 107), /load the edit of main on lb2/, "once the drift is known");
  await crm("resource reload proxy lb2 --yes");
  await crm("resource reload proxy lb2");
});

test("no copy is easier to read than its original, unless the mode is named", AS_ROOT, async (context) => {
  const { at, crm, write } = await setUp(context);
  for (const name of ["private/keys", "private/named", "acl", "later/keys"]) write(name, name);
  chmodSync(at("private"), 0o700);
  await grantOneUser(at("acl"));
  const add = (line: string) => crm(`file add ${line} --resource proxy`);
  assert.match(
    await add("private/keys"),
    /keys gets root:root with mode 600 on all nodes, because root:root with mode 644/,
  );
  assert.match(await add("acl"), /acl gets root:root with mode 600 on all nodes, because its ACL is not kept/);
  assert.match(await add("new --from private/keys"), /new gets root:root with mode 600 .* cannot read its source/);
  assert.doesNotMatch(await add("private/named --mode 644"), / gets /);
  assert.doesNotMatch(await add("main later/keys"), / gets /);
  assert.doesNotMatch(await crm("file push main --from private/keys"), / gets /);
  write("later/keys", "secret");
  chmodSync(at("later"), 0o700);
  assert.match(await crm("file push later/keys"), /keys gets root:root with mode 600/);
  const modes = (await crm("file list"))
    .matchAll(/(\S+) \d root:root (\d+)/g)
    .map(([, path, mode]) => `${path} ${mode}`);
  assert.deepEqual(
    [...modes],
    ["acl 600", "later/keys 600", "main 644", "new 600", "private/keys 600", "private/named 644"],
  );
});
