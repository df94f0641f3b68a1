/** Builds the packages from the latest build, for machines with a private root file system. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runOrFail } from "./command.js";
import { PROJECT } from "./project.js";

/** Returns whether this process is root on the host, and not merely in a user namespace. */
export function isRealRoot(): boolean {
  return process.getuid?.() === 0 && /^\s*0\s+0\s+4294967295/.test(readFileSync("/proc/self/uid_map", "utf8"));
}

/** Returns why the package cannot be installed in the lab, or false if it can. */
export function whyPackageUnavailable(): string | false {
  return isRealRoot() ? whyNodejsUnsuitable() : "installing packages requires root";
}

/** Returns why the running Node.js cannot be put into a package, or false if it can. */
function whyNodejsUnsuitable(): string | false {
  const { status, stderr } = spawnSync(join(PROJECT, "scripts/package/check-node.sh"), [process.execPath]);
  return status === 0 ? false : stderr.toString().split("\n", 1).join();
}

export type DebianImage =
  | "systemd"
  | "pacemaker"
  | "services"
  | "storage"
  | "storage-pacemaker"
  | "certbot"
  | "host-tools"
  | "idle"
  | "mail"
  | "ansible"
  | "ansible-storage"
  | "container"
  | "minimal"
  | "minimal-12"
  | "minimal-13";

/** Returns the path of an image, see scripts/debian-image.sh. Call it outside the lab, which cannot reach a mirror. */
export function debianImage(kind: DebianImage): string {
  const script = join(PROJECT, "scripts/debian-image.sh");
  return execFileSync(script, [kind], { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }).trim();
}

/**
 * Returns the package's path. Each call uses a new directory, because test files run concurrently. A `bundled` package
 * contains the running Node.js, because the images have none.
 */
export async function makePackage(kind: "bundled" | "small" | "compat" = "bundled"): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-package-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  const options = { bundled: ["--deb"], small: ["--deb", "--system-node"], compat: ["--compat"] };
  const env = { QUORATE_NODE: kind === "bundled" ? process.execPath : "" };
  const argv = [join(PROJECT, "scripts/package.sh"), ...options[kind], "--fast", folder];
  return (await runOrFail(argv, { env, timeoutMs: 300_000 })).trim();
}
