/**
 * The systemd lab's prerequisites on the host: the base image, the package and a cgroup. They are prepared before the lab
 * is entered, because the lab cannot reach a mirror, and are passed to it in the environment.
 */
import { spawn } from "node:child_process";
import { accessSync, constants, existsSync, mkdtempSync, readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { LabError } from "../common/command.js";
import {
  type DebianImage,
  debianImage,
  isRealRoot,
  makePackage,
  whyPackageUnavailable,
} from "../common/debian-package.js";

const VARIABLE = "QUORATE_LAB_SYSTEMD";

/** Waits for the end of its input. A cgroup cannot be removed until the kernel has killed all of its processes. */
const REMOVE_CGROUP_SCRIPT = `
read -r nothing
for attempt in $(seq 60); do
  find "$0" -depth -type d -delete && break
  sleep 1
done
`;

export interface SystemdHost {
  /** The root file system that all nodes start from. */
  readonly image: string;
  /** The package, made from the latest build. */
  readonly packageFile: string;
  /** The directory of the cgroup that contains the nodes. */
  readonly cgroup: string;
}

/** Returns why this host cannot run the systemd lab, or undefined if it can. */
export function whySystemdLabUnavailable(): string | undefined {
  if (!isRealRoot()) return "booting systemd requires root";
  if (!existsSync("/usr/sbin/debootstrap")) return "debootstrap not found (as root: apt-get install debootstrap)";
  const packageProblem = whyPackageUnavailable();
  if (packageProblem) return packageProblem;
  try {
    accessSync(ownCgroup(), constants.W_OK);
    return undefined;
  } catch (error) {
    return `booting systemd requires a writable cgroup2 hierarchy: ${(error as Error).message}`;
  }
}

export interface SystemdLabOptions {
  readonly image?: DebianImage;
  /** Replaces the package of the latest build. */
  readonly packageFile?: string;
}

/** Call before `runIsolated`. Creating the image takes a few minutes the first time. */
export async function prepareSystemdLab(options: SystemdLabOptions = {}): Promise<void> {
  const image = debianImage(options.image ?? "systemd");
  const packageFile = options.packageFile ?? (await makePackage());
  const host: SystemdHost = { image, packageFile, cgroup: createTemporaryCgroup() };
  process.env[VARIABLE] = JSON.stringify(host);
}

/** Inside the lab: returns what `prepareSystemdLab` has prepared. */
export function systemdHost(): SystemdHost {
  const text = process.env[VARIABLE];
  if (text === undefined) throw new LabError("call prepareSystemdLab before entering the lab");
  return JSON.parse(text) as SystemdHost;
}

/** Cgroups outlive namespaces, so a detached process removes this one when we exit, even by SIGKILL. */
function createTemporaryCgroup(): string {
  const cgroup = mkdtempSync(join(ownCgroup(), "quorate-lab-"));
  const remover = spawn("sh", ["-c", REMOVE_CGROUP_SCRIPT, cgroup], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  remover.unref();
  (remover.stdin as Socket).unref();
  return cgroup;
}

/** The directory of this process's cgroup in the unified hierarchy (cgroups(7)). */
function ownCgroup(): string {
  const mountPoint = /^\S+ (\S+) cgroup2 /m.exec(readFileSync("/proc/self/mounts", "utf8"))?.[1];
  const path = /^0::(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
  if (mountPoint === undefined || path === undefined) throw new LabError("none is mounted");
  return join(mountPoint, path);
}
