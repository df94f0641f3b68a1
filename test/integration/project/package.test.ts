/** The tests in test/release build and install the packages. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";

test("an executable that needs other libraries than those of C and C++ is refused as the runtime", () => {
  const { status, stderr } = spawnSync(`${PROJECT}/scripts/package/check-node.sh`, ["/bin/bash"], { encoding: "utf8" });
  assert.equal(status, 1);
  assert.match(stderr, /needs lib\w+\.so.*QUORATE_NODE=/s);
});

test("an RPM includes the pinned runtime unless it is told otherwise", (context) => {
  const directory = temporaryDirectory(context);
  // The cache is empty and nothing can be fetched, so the build ends when it looks for the runtime.
  for (const program of ["rpmbuild", "micromamba", "curl"])
    writeFileSync(join(directory, program), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
  const env = { PATH: `${directory}:${process.env.PATH}`, XDG_CACHE_HOME: directory };
  const build = (...args: string[]) =>
    spawnSync(`${PROJECT}/scripts/package.sh`, [...args, directory], { env, encoding: "utf8" }).stderr;
  assert.match(build("--rpm"), /fetching .* the pinned Node\.js.*QUORATE_NODE=.*--system-node/s);
  assert.match(build("--rpm", "--system-node", "--pinned"), /--system-node excludes/);
});
