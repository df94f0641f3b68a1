/** Reads what a node has mounted, and what it would mount at a boot. */

import { existsSync } from "node:fs";
import { normalize } from "node:path";
import type { BootMount, MountEntry } from "../../core/storage/facts.js";
import { isSystemdRunning } from "../systemd/unit-name.js";
import { deviceNumber } from "./block-device.js";
import { describeFailure, readTool, runTool } from "./tools.js";

/** With these options, systemd mounts a line of /etc/fstab in spite of `noauto`. */
const STARTS_ANYWAY = /^(x-systemd\.(automount|wanted-by|required-by)|comment=systemd\.automount)/;

interface Row {
  readonly source: string | null;
  readonly target: string | null;
  readonly options?: string | null;
  readonly "maj:min"?: string;
}

async function findMounts(options: readonly string[]): Promise<readonly Row[]> {
  const result = await runTool(["findmnt", "--json", "--list", ...options]);
  // The table is empty, or does not exist.
  if (result.rc === 1 && result.stdout === "" && result.stderr === "") return [];
  if (result.rc !== 0) throw new Error(describeFailure("findmnt", result));
  return JSON.parse(result.stdout).filesystems;
}

export async function listMounted(): Promise<MountEntry[]> {
  const rows = await findMounts(["--nofsroot", "--output", "SOURCE,TARGET,MAJ:MIN"]);
  return rows.map(({ source, target, "maj:min": number = "" }) => ({
    device: source ?? "",
    directory: target ?? "",
    // btrfs reports a number that no device has.
    number: number.startsWith("0:") ? deviceNumber(source ?? "") : number.trim(),
  }));
}

export async function listFstab(path = "/etc/fstab"): Promise<BootMount[]> {
  if (!existsSync(path)) return [];
  const rows = await findMounts(["--fstab", "--tab-file", path, "--output", "SOURCE,TARGET,OPTIONS"]);
  return rows.map(({ source, target, options }) => {
    const words = (options ?? "").split(",");
    const isManual = words.findLast((word) => word === "auto" || word === "noauto") === "noauto";
    return describeEntry(source ?? "", target ?? "", !isManual || words.some((word) => STARTS_ANYWAY.test(word)));
  });
}

/** Returns the mount units that are enabled, or whose automount unit is, and those in `others`. */
export async function listMountUnits(others: readonly string[]): Promise<BootMount[]> {
  if (!isSystemdRunning()) return [];
  // With --type in place of the patterns, systemd would look up the state of every unit file, which takes 20 times as long.
  const filter = ["--state=enabled,enabled-runtime", "*.mount", "*.automount"];
  const listed = await runTool(["systemctl", "list-unit-files", "--no-legend", "--plain", ...filter]);
  // It exits with 1 if no unit matches.
  if (listed.rc !== 0 && (listed.timedOut || listed.stderr !== ""))
    throw new Error(describeFailure("systemctl", listed));
  const enabled: readonly string[] = listed.stdout.match(/^\S+/gm) ?? [];
  const units = [...new Set([...enabled, ...others])];
  const shown = await showUnits(
    units.map((unit) => unit.replace(/\.automount$/, ".mount")),
    ["Id", "What", "Where"],
  );
  return units.map((unit, index) => {
    const { What = "", Where = "" } = shown[index] ?? {};
    return { ...describeEntry(What, Where, enabled.includes(unit)), unit };
  });
}

/** Returns the properties of each unit, in the order of `units`. */
export async function showUnits(
  units: readonly string[],
  properties: readonly string[],
): Promise<Readonly<Record<string, string>>[]> {
  if (units.length === 0) return [];
  const text = await readTool(["systemctl", "show", "--all", `--property=${properties.join(",")}`, "--", ...units]);
  const parse = (block: string) => [...block.matchAll(/^(\w+)=(.*)$/gm)].map(([, key, value]) => [key, value]);
  return text.split("\n\n").map((block) => Object.fromEntries(parse(block)));
}

function describeEntry(source: string, target: string, isAutomatic: boolean): BootMount {
  const device = source.replace(/^ID="?(.*?)"?$/, "/dev/disk/by-id/$1");
  return { device, directory: normalize(target).replace(/(.)\/$/, "$1"), number: deviceNumber(device), isAutomatic };
}
