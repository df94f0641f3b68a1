// Tags: full
/** The files that npm packs from the latest build. test/release/npm.test.ts builds and installs the real tarball. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";

const manifest: { version: string; bin: Record<string, string> } = JSON.parse(readFileSync("package.json", "utf8"));
let directory: string;
let installed: string;

function run(program: string, args: readonly string[], cwd = directory): string {
  const env = { ...process.env, PATH: `${dirname(process.execPath)}:${process.env.PATH}` };
  return execFileSync(program, args, { cwd, env, encoding: "utf8", stdio: "pipe" });
}

function listFiles(root: string): string[] {
  const paths = readdirSync(root, { recursive: true, encoding: "utf8" });
  return paths.filter((path) => !lstatSync(join(root, path)).isDirectory()).sort();
}

before(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-npm-"));
  installed = join(directory, "node_modules/quorate");
  // The script `prepare` would replace the build that the other tests use. Empty files spare npm the compression.
  const source = join(directory, "source");
  const folders = "alert-agents bin deploy dist/bundles dist/dashboard provider-drivers resource-agents systemd";
  mkdirSync(source);
  run("cp", ["-R", "--attributes-only", "--parents", ...folders.split(" "), source], process.cwd());
  writeFileSync(join(source, "package.json"), JSON.stringify({ ...manifest, scripts: {} }));
  const options = ["--dry-run", "--json", "--offline", "--no-update-notifier", `--cache=${directory}/cache`];
  const [{ files }] = JSON.parse(run("npm", ["pack", ...options], source));
  for (const { path } of files) cpSync(path, join(installed, path));
});

after(() => rmSync(directory, { recursive: true, force: true }));

test("the commands run without the sources and without other packages", () => {
  const command = (name: string, option: string) => run(join(installed, manifest.bin[name] ?? ""), [option]);
  assert.equal(command("crm", "--version"), `crm ${manifest.version}\n`);
  for (const name of Object.keys(manifest.bin)) assert.match(command(name, "--help"), /usage:/i, name);
  assert.match(run(join(installed, "bin/agent/crm_node"), ["--help"]), /Usage: crm_node/);
});

test("quorate-install gets the same files from npm as the Debian package does from a checkout", () => {
  const stagedFrom = (source: string, root: string) => {
    run(join(source, "deploy/stage-programs"), [root]);
    return listFiles(join(directory, root));
  };
  const files = stagedFrom(installed, "from-npm");
  assert.deepEqual(files, stagedFrom(process.cwd(), "from-checkout"));
  assert.ok(files.includes("usr/lib/quorate/bin/agent/crm_attribute"));
  assert.deepEqual(
    listFiles(installed).filter((file) => /fence_lab|\.(cache|inputs)$/.test(file)),
    [],
  );
});

test("npm puts only two of Pacemaker's names into PATH", () => {
  assert.deepEqual(
    Object.keys(manifest.bin).filter((name) => !name.startsWith("quorate")),
    ["crm", "crm_mon"],
  );
});
