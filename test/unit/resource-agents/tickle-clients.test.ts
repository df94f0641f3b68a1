/** Tests `tickle_clients` of resource-agents/lib/handover.sh. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PACKAGE_ROOT } from "../../../src/agents/agent-files.js";
import { eventually } from "../../lab/support/eventually.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

test("the failed holder's connection list is read in full, even if a monitor overwrites the file at once", async (context) => {
  const directory = temporaryDirectory(context);
  const [list, received] = [join(directory, "list"), join(directory, "heard")];
  const connection = "198.18.0.100 80 198.18.0.51 41552\n";
  writeFileSync(list, connection);
  mkdirSync(join(directory, "lib"));
  // A fake tickle-clients that is slow to start.
  writeFileSync(join(directory, "lib", "tickle-clients"), `#!/bin/sh\nsleep 0.3\ncat >"${received}"\n`, {
    mode: 0o755,
  });
  const script = `self=$1 ocf_instance=vip; . "$2"; tickle_clients "$3"; : >"$3"`;
  const handover = join(PACKAGE_ROOT, "resource-agents", "lib", "handover.sh");
  execFileSync("/bin/sh", ["-c", script, "sh", join(directory, "vip"), handover, list]);
  await eventually("the list has been read", () => existsSync(received) && readFileSync(received, "utf8") !== "");
  assert.equal(readFileSync(received, "utf8"), connection);
});
