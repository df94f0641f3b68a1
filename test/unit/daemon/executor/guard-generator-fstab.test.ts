// Tags: full
/** The generator reads /etc/fstab through systemd's own generator. */
import assert from "node:assert/strict";
import { existsSync, globSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { findWithheldUnit } from "../../../../src/daemon/executor/guard-files.js";
import { generate } from "./guard-generator.js";

const skip = !existsSync("/lib/systemd/system-generators/systemd-fstab-generator") && "systemd is not installed";
const MOUNT = "srv-my\\x2ddata.mount";

test("the boot leaves out exactly what needs a guarded unit", { skip }, async (context) => {
  const output = await generate(context, [MOUNT, "db.service", "free.service", "absent.mount"], {
    fstab: `
      tmpfs /srv/my-data tmpfs defaults
      tmpfs /srv/my-data/below tmpfs defaults
      tmpfs /srv/my-data/lazy tmpfs x-systemd.automount
      tmpfs /srv/my-data/optional tmpfs nofail
      /srv/my-data/www /bound none bind
      tmpfs /bound/deeper tmpfs defaults
      tmpfs /indirect tmpfs x-systemd.requires=prepare@a.service
      tmpfs /srv/my-data2 tmpfs defaults
      tmpfs /absent/below tmpfs defaults
      tmpfs /exempt tmpfs x-systemd.requires=free.service
      tmpfs /wishful tmpfs x-systemd.requires=wish.service
    `,
    "prepare@.service": "[Unit]\nRequires=other.service \\\n  db.service\n",
    "wish.service": "[Unit]\nWants=db.service\n",
    "early.service": "[Unit]\nRequiresMountsFor=/var /srv/my-data/log\n",
    "sysinit.target.requires/early.service": "",
    "free.service.d/zzz-no-guard.conf": "[Unit]\nAssertPathExists=\n",
  });
  const masks = globSync("*.{requires,wants}/*", { cwd: output }).sort();
  assert.deepEqual(masks, [
    "local-fs.target.requires/bound-deeper.mount",
    "local-fs.target.requires/bound.mount",
    "local-fs.target.requires/indirect.mount",
    "local-fs.target.requires/srv-my\\x2ddata-below.mount",
    "local-fs.target.requires/srv-my\\x2ddata-lazy.automount",
    `local-fs.target.requires/${MOUNT}`,
    "local-fs.target.wants/srv-my\\x2ddata-optional.mount",
    "sysinit.target.requires/early.service",
  ]);
  for (const mask of masks) assert.equal(readlinkSync(join(output, mask)), "/dev/null");
  assert.equal(findWithheldUnit(globSync("*", { cwd: join(output, "db.service.d") })), "indirect.mount");
  assert.deepEqual(globSync("**/{*skip*,*scratch*}", { cwd: output }), []);
});
