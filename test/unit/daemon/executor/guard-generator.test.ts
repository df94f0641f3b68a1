/** The generator that keeps a start guard from failing the boot. The lab test guarded-boot shows its effect. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, globSync, mkdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { findWithheldUnit, GuardFiles } from "../../../../src/daemon/executor/guard-files.js";
import { temporaryDirectory } from "../temporary-directory.js";

const GENERATOR = join(import.meta.dirname, "../../../../../systemd/quorate-guard-generator");
const skip = !existsSync("/lib/systemd/system-generators/systemd-fstab-generator") && "systemd is not installed";
const MOUNT = "srv-my\\x2ddata.mount";

/** Returns the generator's output directory. A file without text is a link, and the units in `guarded` get a guard. */
async function generate(context: TestContext, guarded: readonly string[], files: Readonly<Record<string, string>>) {
  const units = temporaryDirectory(context);
  const output = temporaryDirectory(context);
  process.env.QUORATE_SYSTEMD_RUN = units;
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(units, name)), { recursive: true });
    if (text === "") symlinkSync("../unit", join(units, name));
    else writeFileSync(join(units, name), text);
  }
  for (const unit of guarded) await new GuardFiles("/run/quorate").writeDropIn(unit, [unit]);
  execFileSync(GENERATOR, [output], { env: { ...process.env, SYSTEMD_FSTAB: join(units, "fstab") } });
  return output;
}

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

test("a guarded unit is skipped if the settings of a target require it", { skip }, async (context) => {
  const output = await generate(context, ["db.service"], {
    "local-fs.target.d/override.conf": "[Unit]\nRequires=db.service\n",
  });
  assert.match(
    readFileSync(join(output, "db.service.d/zz-quorate-skip.conf"), "utf8"),
    /^\[Unit\]\nConditionPathExists=\/run\/quorate\/may-start\/db.service$/m,
  );
});
