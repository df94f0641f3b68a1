import assert from "node:assert/strict";
import { readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { generate } from "./guard-generator.js";

/** The host may lack systemd's own units. */
const TARGET = { "local-fs.target": "[Unit]\nDocumentation=man:systemd.special(7)\n" };

test("the boot leaves out a unit that needs a guarded one", async (context) => {
  const output = await generate(context, ["db.service"], {
    ...TARGET,
    "early.service": "[Unit]\nRequires=db.service\n",
    "local-fs.target.requires/early.service": "",
  });
  assert.equal(readlinkSync(join(output, "local-fs.target.requires/early.service")), "/dev/null");
});

test("a guarded unit is skipped if the settings of a target require it", async (context) => {
  const output = await generate(context, ["db.service"], {
    ...TARGET,
    "local-fs.target.d/override.conf": "[Unit]\nRequires=db.service\n",
  });
  assert.match(
    readFileSync(join(output, "db.service.d/zz-quorate-skip.conf"), "utf8"),
    /^\[Unit\]\nConditionPathExists=\/run\/quorate\/may-start\/db.service$/m,
  );
});
