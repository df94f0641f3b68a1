/** One table of layouts for everything that decides whether another user can change a path. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, lchownSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { SAFE_FILE } from "../../../src/agents/builtin/programs.js";
import { withPinnedPath } from "../../../src/agents/safe-path.js";
import { examinePath, findUntrustedComponent, type KnownDirectories } from "../../../src/agents/trusted-path.js";
import { Destinations } from "../../../src/daemon/files/destination.js";
import { ensurePrivateDirectory } from "../../../src/daemon/system/private-directory.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

const IS_ROOT = process.getuid?.() === 0;
const OTHER_USER = 4321;

/** The intended differences from the rule. */
const USES = {
  /** The file must exist. */
  run: async (path: string) => assert.equal(spawnSync(SAFE_FILE, ["trusted", path]).status, 0),
  /** No link and no shared directory, but the file itself may be anyone's. */
  manage: (path: string) => new Destinations([]).check(path),
  /** Root may write to anyone's directory, but not through another user's link. */
  write: async (path: string) => withPinnedPath(path, { follow: true }, () => undefined),
  /** Only the directory counts. It is created, or loses its write permissions. */
  store: (path: string) => ensurePrivateDirectory(dirname(path), 0o755),
};

type Layout = readonly [path: string, untrusted: string | undefined, allowed: string];

const LAYOUTS: readonly Layout[] = [
  ["safe/file", undefined, "run manage write store"],
  ["safe/missing", undefined, "manage write store"],
  ["safe/open", "safe/open", "manage write store"],
  ["safe/link/file", undefined, "run write store"],
  ["group/file", "group", "write store"],
  ["group/inner/file", "group", "write"],
  ["group/link/file", "group", ""],
  ["sticky", "sticky", "write store"],
  ["sticky/file", undefined, "run write"],
  ["sticky/inner/file", undefined, "run manage write store"],
  ["sticky/link/file", undefined, "run write store"],
  ["sticky/missing", "sticky", "write"],
  ["sticky/missing/file", "sticky", "store"],
  ["loop/file", "loop", ""],
];

const FOREIGN_LAYOUTS: readonly Layout[] = [
  ["theirs/file", "theirs", "write"],
  ["theirs/inner/file", "theirs", "write"],
  ["theirs/link/file", "theirs", ""],
  ["theirs/../safe/file", "theirs", "write"],
  ["safe/theirs", "safe/theirs", "manage write store"],
  ["safe/to-theirs/file", "theirs", "write"],
  ["sticky/their-link/file", "sticky/their-link", ""],
];

function createTree(context: TestContext): string {
  const top = temporaryDirectory(context);
  const at = (name: string) => join(top, name);
  for (const [name, mode] of Object.entries({ safe: 0o755, group: 0o775, sticky: 0o1777, theirs: 0o755 })) {
    mkdirSync(at(`${name}/inner`), { recursive: true });
    chmodSync(at(name), mode);
    for (const file of ["file", "inner/file", "open", "theirs"]) writeFileSync(at(`${name}/${file}`), "");
    symlinkSync(at("safe"), at(`${name}/link`));
  }
  chmodSync(at("safe/open"), 0o646);
  symlinkSync("loop", at("loop"));
  symlinkSync("../theirs", at("safe/to-theirs"));
  symlinkSync("../safe", at("sticky/their-link"));
  if (IS_ROOT) for (const name of ["theirs", "safe/theirs", "sticky/their-link"]) lchownSync(at(name), OTHER_USER, 0);
  return top;
}

async function checkLayouts(context: TestContext, layouts: readonly Layout[]): Promise<void> {
  for (const [name, untrusted, allowed] of layouts) {
    const top = createTree(context);
    const path = `${top}/${name}`;
    const expected = untrusted && join(top, untrusted);
    assert.equal(findUntrustedComponent(path), expected, name);
    assert.equal((await examinePath(path)).untrusted?.path, expected, name);
    for (const [use, attempt] of Object.entries(USES)) {
      if (use === "write" && !IS_ROOT) continue;
      if (allowed.includes(use)) await assert.doesNotReject(attempt(path), `${use} ${name}`);
      else await assert.rejects(attempt(path), `${use} ${name}`);
    }
  }
}

test("modes, links and missing entries", (context) => checkLayouts(context, LAYOUTS));

test("entries of another user", { skip: !IS_ROOT && "needs root" }, (context) =>
  checkLayouts(context, FOREIGN_LAYOUTS),
);

test("a pass over many files looks up their directory once, and each file by itself", async (context) => {
  const directory = temporaryDirectory(context);
  for (const name of ["safe", "open"]) writeFileSync(join(directory, name), "", { mode: 0o644 });
  chmodSync(join(directory, "open"), 0o666);
  const known: KnownDirectories = new Map();
  const safe = await examinePath(join(directory, "safe"), undefined, known);
  const open = await examinePath(join(directory, "open"), undefined, known);
  assert.deepEqual([safe.untrusted, open.untrusted?.path], [undefined, join(directory, "open")]);
  assert.equal(open.entries.at(-1), safe.entries.at(-2));
});
