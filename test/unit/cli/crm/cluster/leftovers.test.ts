// Tags: unit, isolated
/** The files that `crm cluster join` writes on a machine with an earlier membership. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { after, test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";

const root = mkdtempSync(join(tmpdir(), "leftovers-"));
after(() => rmSync(root, { recursive: true }));
process.env.QUORATE_NODE_ROOT = root;
const { installNodeFiles } = await import("../../../../../src/cli/crm/cluster/leftovers.js");

const configFile = join(root, "etc/quorate/quorate.yaml");
const keyFile = join(root, "etc/quorate/key");
const stateDir = join(root, "var/lib/quorate");
const nodes = { a: { id: 1, addresses: ["198.18.0.1"], votes: 1 }, b: { id: 4, addresses: ["198.18.0.2"], votes: 1 } };
const WELCOME = {
  cluster: "web",
  key: Buffer.alloc(32, 0xab),
  knownKeyIds: [],
  tokenMs: 1000,
  port: 5405,
  linkMode: "passive",
  membership: { nodes, quorum: DEFAULT_QUORUM },
} as const;
const SETTINGS = `# mine\nkey: ${keyFile}\nstate: ${stateDir}\nnodes: [{ name: b, id: 2, address: 198.18.0.2 }]\n`;

for (const [description, text, keepsSettings] of [
  ["an older file", `cluster: web\n${SETTINGS}`, true],
  ["the file of another cluster", `cluster: db\n${SETTINGS}`, false],
  ["an invalid file", "# mine\n[", false],
] as const) {
  test(`a join replaces the state, the key and ${description}, and keeps a copy of each`, () => {
    rmSync(stateDir, { recursive: true, force: true });
    for (const path of [dirname(configFile), join(stateDir, "agents")])
      mkdirSync(path, { recursive: true, mode: 0o755 });
    for (const path of [keyFile, join(stateDir, "epoch"), join(stateDir, "history")])
      writeFileSync(path, "old", { mode: 0o644 });
    writeFileSync(configFile, text, { mode: 0o644 });

    const archive = installNodeFiles(WELCOME, "b", undefined) ?? "";
    assert.deepEqual(readdirSync(stateDir).sort(), ["agents", basename(archive)]);
    assert.deepEqual(readdirSync(archive).sort(), ["epoch", "history", "key", "quorate.yaml"]);
    assert.deepEqual(
      [archive, keyFile].map((path) => statSync(path).mode & 0o777),
      [0o700, 0o600],
    );
    assert.equal(readFileSync(keyFile, "utf8"), `${"ab".repeat(32)}\n`);
    assert.match(readFileSync(configFile, "utf8"), /cluster: web.*name: b, id: 4/s);
    assert.equal(readFileSync(configFile, "utf8").includes("# mine"), keepsSettings);
  });
}
