/** The package's test before it replaces another version. test/release/upgrade-three-nodes.test.ts runs it under dpkg. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

const SCRIPT = readFileSync(join(PROJECT, "deploy/debian/preinst"), "utf8").replace("@LEVEL@", "2");

/** What the installed `quorated --required-level` does, and the refusal of a package with level 2. */
const CASES: Readonly<Record<string, readonly [installed: string, refusal?: RegExp]>> = {
  "accepts a lower level": ["echo 1"],
  "accepts its own level": ["echo 2 zones"],
  "names the feature of a higher level": ["echo 10 the ticket of a revision", /uses the ticket of a revision, which/],
  "proceeds if the installed version cannot tell": ["echo unknown option >&2; exit 64"],
};

for (const [title, [installed, refusal]] of Object.entries(CASES)) {
  test(`the package ${title}`, (context) => {
    const directory = temporaryDirectory(context);
    writeFileSync(join(directory, "quorated"), `#!/bin/sh\n${installed}\n`, { mode: 0o755 });
    const options = { env: { PATH: directory }, encoding: "utf8" } as const;
    const { status, stderr } = spawnSync("/bin/sh", ["-c", SCRIPT, "preinst", "upgrade", "9.0.0"], options);
    assert.equal(status, refusal ? 1 : 0);
    assert.match(stderr, refusal ?? /^$/);
  });
}
