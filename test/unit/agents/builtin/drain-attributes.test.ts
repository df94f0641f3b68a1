import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { DrainAttributes } from "../../../../src/agents/builtin/vip/handover/attributes.js";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";

/** Keeps each attribute in a file next to the script. */
const ATTRD_UPDATER = `#!/bin/sh
file=\${0%/*}/$2
case $3 in
  --update) printf %s "$4" >"$file" ;;
  --query) [ -e "$file" ] || exit 105; echo "host=\\"lb1\\" value=\\"$(cat "$file")\\"" ;;
esac
`;

test("the connection count returns after a restart of the daemon, even if the flags were restored first", (context) => {
  const directory = temporaryDirectory(context);
  writeFileSync(join(directory, "attrd_updater"), ATTRD_UPDATER, { mode: 0o755 });
  process.env.PATH = `${directory}:${process.env.PATH}`;
  const attributes = new DrainAttributes("vip", "lb1");
  const countFile = join(directory, "held-connections.vip");

  for (const now of [0, 5000]) {
    rmSync(countFile, { force: true });
    attributes.query();
    assert.ok(attributes.publish(["hold:a:0"], 4, 60_000, now));
    assert.equal(readFileSync(countFile, "utf8"), "4");
  }
});
