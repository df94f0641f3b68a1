import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { CopiedFiles, findUntrustedMatch } from "../../../src/agents/keepalived-files.js";

test("an included file finds other files and scripts in its own node's copy", (context) => {
  const folder = mkdtempSync(join(tmpdir(), "keepalived-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const { include, readScript } = new CopiedFiles();
  for (const node of ["lb1", "lb2"]) {
    for (const name of ["conf.d/site.conf", "instances/a.conf", "check.sh"]) {
      mkdirSync(dirname(join(folder, node, name)), { recursive: true });
      writeFileSync(join(folder, node, name), `${node} ${name}`);
    }
    const [site] = include("/etc/keepalived/conf.d/*.conf", join(folder, node, "keepalived.conf"));
    const [nested] = include("/etc/keepalived/instances/*.conf", site?.file ?? "");
    assert.equal(nested?.text, `${node} instances/a.conf`);
    assert.equal(readScript("/etc/keepalived/check.sh now", nested.file), `${node} check.sh`);
    writeFileSync(join(folder, node, "check.sh"), "edited");
    assert.equal(readScript("/etc/keepalived/check.sh later", nested.file), `${node} check.sh`, "it is read once");
    assert.equal(include("../conf.d/site.conf", nested.file)[0]?.text, `${node} conf.d/site.conf`);
  }
});

test("a pattern is untrusted if another user can change a match or add one", (context) => {
  const folder = mkdtempSync(join(tmpdir(), "keepalived-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const directory = join(folder, "conf.d");
  const file = join(folder, "conf.d/a.conf");
  mkdirSync(directory, { mode: 0o755 });
  writeFileSync(file, "", { mode: 0o644 });
  const find = () =>
    ["*/*.conf", "conf.d/*.none", "conf.d/a.conf"].map((each) => findUntrustedMatch(join(folder, each)));
  assert.deepEqual(find(), [undefined, undefined, undefined]);
  chmodSync(file, 0o664);
  assert.deepEqual(find(), [file, undefined, file]);
  chmodSync(file, 0o644);
  chmodSync(directory, 0o1777);
  assert.deepEqual(find(), [directory, directory, undefined]);
});
