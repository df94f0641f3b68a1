/**
 * The systemd lab's prerequisites on the host: the base image, the package and a cgroup. They are prepared before the lab
 * is entered, because the lab cannot reach a mirror, and are passed to it in the environment.
 */
import { existsSync } from "node:fs";
import { LabError } from "../common/command.js";
import {
  type DebianImage,
  debianImage,
  isRealRoot,
  makePackage,
  whyPackageUnavailable,
} from "../common/debian-package.js";
import { createTemporaryCgroup, whyCgroupsUnavailable } from "../namespaces/cgroups.js";

const VARIABLE = "QUORATE_LAB_SYSTEMD";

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
  const cgroupProblem = whyCgroupsUnavailable();
  return cgroupProblem && `booting systemd requires a writable cgroup2 hierarchy: ${cgroupProblem}`;
}

export interface SystemdLabOptions {
  readonly image?: DebianImage;
  /** Replaces the package of the latest build. */
  readonly packageFile?: string;
}

/**
 * Prepares the image, the package and the cgroup for machines with systemd. Call before `runIsolated`. Creating the
 * image takes a few minutes the first time.
 */
export async function prepareSystemdLab(options: SystemdLabOptions = {}): Promise<void> {
  const image = debianImage(options.image ?? "systemd");
  const packageFile = options.packageFile ?? (await makePackage());
  const host: SystemdHost = { image, packageFile, cgroup: createTemporaryCgroup() };
  process.env[VARIABLE] = JSON.stringify(host);
}

/** Returns the image, package and cgroup from `prepareSystemdLab`. Call it inside the lab. */
export function systemdHost(): SystemdHost {
  const text = process.env[VARIABLE];
  if (text === undefined) throw new LabError("call prepareSystemdLab before entering the lab");
  return JSON.parse(text) as SystemdHost;
}
