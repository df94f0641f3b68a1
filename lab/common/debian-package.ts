/** Builds the Debian package from the latest build, for machines with a private root file system. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runOrFail } from "./command.js";
import { PROJECT } from "./project.js";

/** Fast compression, because the package size does not matter here. */
const FAST_COMPRESSION = { DPKG_DEB_COMPRESSOR_TYPE: "gzip", DPKG_DEB_COMPRESSOR_LEVEL: "1" };

/** False for the root of a user namespace. */
export function isRealRoot(): boolean {
  return process.getuid?.() === 0 && /^\s*0\s+0\s+4294967295/.test(readFileSync("/proc/self/uid_map", "utf8"));
}

/** Returns why the package cannot be installed in the lab, or false if it can. */
export function whyPackageUnavailable(): string | false {
  if (!isRealRoot()) return "installing packages requires root";
  const nodejs = spawnSync("dpkg-query", ["--show", "nodejs"]);
  return nodejs.status === 0 ? false : "Node.js is not installed as a Debian package";
}

/** Returns the package's path. Each call uses a new directory, because test files run concurrently. */
export async function makePackage(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-package-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  const output = await runOrFail([join(PROJECT, "scripts/package.sh"), folder], { env: FAST_COMPRESSION });
  return /in '(.*)'/.exec(output)?.[1] ?? "";
}
