/** The project's Debian package, made of what was built last, for machines with a root of their own. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runOrFail } from "../../../lab/common/command.js";
import { PROJECT } from "../../../lab/common/project.js";

/** Made in seconds: nobody downloads it. */
const QUICKLY = { DPKG_DEB_COMPRESSOR_TYPE: "gzip", DPKG_DEB_COMPRESSOR_LEVEL: "1" };

/** Why it cannot be installed on machines of the lab; false when it can. */
export function packageObstacle(): string | false {
  if (!/^\s*0\s+0\s+4294967295/.test(readFileSync("/proc/self/uid_map", "utf8")))
    return "packages are installed by root";
  const nodejs = spawnSync("dpkg-query", ["--show", "nodejs"]);
  return nodejs.status === 0 ? false : "Node.js is not here as a Debian package";
}

/** Its path. Each test file has its own: another one may be installed from while this is made. */
export async function makePackage(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-package-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  const said = await runOrFail([join(PROJECT, "scripts/package.sh"), folder], { env: QUICKLY });
  return /in '(.*)'/.exec(said)?.[1] ?? "";
}
