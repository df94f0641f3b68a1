/** Runs the generator that keeps a start guard from failing the boot. The lab test guarded-boot shows its effect. */
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { GuardFiles } from "../../../../src/daemon/executor/guard-files.js";
import { temporaryDirectory } from "../temporary-directory.js";

const GENERATOR = join(import.meta.dirname, "../../../../../systemd/quorate-guard-generator");

/** Returns the generator's output directory. A file without text is a link, and the units in `guarded` get a guard. */
export async function generate(
  context: TestContext,
  guarded: readonly string[],
  files: Readonly<Record<string, string>>,
) {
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
