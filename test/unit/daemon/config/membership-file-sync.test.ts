import assert from "node:assert/strict";
import { readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { MembershipConfig } from "../../../../src/core/cib/membership-config.js";
import { MembershipFileSync } from "../../../../src/daemon/config/membership-file-sync.js";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";
import { printQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml-printer.js";
import { membershipConfig } from "../../core/quorum/membership-configs.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

/** Applies a series of membership configurations and returns the file's final content. */
async function syncFile(
  context: TestContext,
  written: MembershipConfig,
  committed: MembershipConfig,
  ...later: MembershipConfig[]
) {
  const directory = temporaryDirectory(context);
  const path = join(directory, "quorate.yaml");
  const config = { cluster: "web", tokenMs: 1000, port: 5405, linkMode: "passive", membership: written } as const;
  writeFileSync(join(directory, "real.yaml"), printQuorateYaml(config), { mode: 0o640 });
  symlinkSync("real.yaml", path);
  const { logger, lines } = logLines();
  const file = new MembershipFileSync(path, written, committed, logger);
  for (const membership of later) file.update(membership);
  await file.close();
  const parsed = parseQuorateYaml(readFileSync(join(directory, "real.yaml"), "utf8"), path);
  assert.ok(parsed.kind === "ok");
  assert.equal(statSync(path).mode & 0o777, 0o640);
  return { membership: parsed.config.membership, lines };
}

test("a file that matched the cluster is kept up to date", async (context) => {
  const grown = [membershipConfig("lb1 lb2", { twoNode: true, waitForAll: true }), membershipConfig("lb1 lb2 lb3")];
  const { membership } = await syncFile(context, membershipConfig("lb1"), membershipConfig("lb1"), ...grown);
  assert.deepEqual(membership, membershipConfig("lb1 lb2 lb3"));
});

test("a file that differed from the cluster is left unchanged, with a warning", async (context) => {
  const { membership, lines } = await syncFile(
    context,
    membershipConfig("lb1 lb9"),
    membershipConfig("lb1"),
    membershipConfig("lb1 lb2"),
  );
  assert.deepEqual(membership, membershipConfig("lb1 lb9"));
  assert.match(
    (await lines.take()).msg,
    /differs from the cluster's membership configuration, which takes precedence: node lb9 removed$/,
  );
});
