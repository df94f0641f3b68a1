/**
 * Reads a block device. It asks sysfs and the device itself, because udev's database may be absent, and does not notice
 * that another node has formatted a shared disk.
 *
 * Never: the device is mounted, written to or opened exclusively.
 */

import { type BigIntStats, readdirSync, readFileSync, statSync } from "node:fs";
import { normalize } from "node:path";
import { unlessThrown } from "../../core/model/invariant.js";
import type { DeviceContent, DeviceFacts, DeviceNumber } from "../../core/storage/facts.js";
import type { ProgramResult } from "../builtin/programs.js";
import { describeFailure, readTool, runTool } from "./tools.js";

const STABLE_LINKS = "/dev/disk/by-id";
/** The files of a disk in sysfs that identify it, best first: NVMe and SCSI, and then virtio and others. */
const SERIAL_FILES = ["wwid", "device/wwid", "serial", "device/serial"];
/** Hypervisors give these to the disk in the same slot of every machine. */
const SLOT_NAME = /drive-(scsi|virtio|sata|ide)[\w-]*$|QM0000\d$|persistent-disk-\d+$|^0+$/;
const BLKID_FOUND_NOTHING = 2;
const BLKID_AMBIGUOUS = 8;

interface Listed {
  readonly "maj:min": DeviceNumber;
  readonly name: string;
  readonly type: string;
  readonly children?: readonly Listed[];
}

/** Returns the number of a block device, without opening it. Only /dev is searched, because another path could block. */
export function deviceNumber(path: string): DeviceNumber | undefined {
  const stats = statDevice(path);
  return stats && numberOf(stats);
}

function statDevice(path: string): BigIntStats | undefined {
  const stats = normalize(path).startsWith("/dev/") ? unlessThrown(() => statSync(path, { bigint: true })) : undefined;
  return stats?.isBlockDevice() ? stats : undefined;
}

function numberOf({ rdev }: BigIntStats): DeviceNumber {
  return `${(rdev >> 8n) & 0xfffn}:${(rdev & 0xffn) | ((rdev >> 12n) & 0xfff00n)}`;
}

/** Follows the links of a name outside /dev, in a process of its own because that could block. Throws if it hangs. */
export async function resolveOutsideDev(name: string): Promise<string> {
  return name.startsWith("/dev/") ? name : (await readTool(["realpath", "-m", "--", name])).trimEnd();
}

/** Returns the facts of a device. Throws if a program is missing or hangs, except that the content may be unreadable. */
export async function readBlockDevice(name: string): Promise<DeviceFacts> {
  const path = await resolveOutsideDev(name);
  const stats = statDevice(path);
  if (!stats) return { kind: "missing" };
  const number = numberOf(stats);
  const [beneath, above, content] = await Promise.all([listTree(path, true), listTree(path, false), readContent(path)]);
  const disks = beneath.filter(({ children }) => !children);
  const serials = await Promise.all(disks.map((disk) => readSerial(disk["maj:min"])));
  const links = (unlessThrown(() => readdirSync(STABLE_LINKS)) ?? []).map((link) => `${STABLE_LINKS}/${link}`);
  const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  return {
    kind: "block",
    number,
    relatives: [...new Set([...beneath, ...above].map((each) => each["maj:min"]))].filter((each) => each !== number),
    claimedBy: above[0]?.children?.find(({ type }) => type !== "part")?.name,
    // A link with the WWN sorts last, and is the best name.
    stableNames: links
      .filter((link) => deviceNumber(link) === number)
      .sort()
      .reverse(),
    serials: serials.includes("") ? [] : [...new Set(serials)].sort(),
    // A container may have a boot ID of its own, and the host's device file.
    kernelIds: [`${bootId} ${number}`, `${stats.dev} ${stats.ino} ${stats.ctimeNs} ${number}`],
    content,
  };
}

/** Returns the device, and then all beneath or above it. Empty if the kernel has no device of that number. */
async function listTree(path: string, isBeneath: boolean): Promise<Listed[]> {
  const options = ["--json", "--all", "--paths", "--output", "NAME,MAJ:MIN,TYPE", ...(isBeneath ? ["--inverse"] : [])];
  const result = await runTool(["lsblk", ...options, path]);
  if (result.timedOut || result.rc > 64) throw new Error(describeFailure("lsblk", result));
  const flatten = (device: Listed): Listed[] => [device, ...(device.children ?? []).flatMap(flatten)];
  return result.rc === 0 ? JSON.parse(result.stdout).blockdevices.flatMap(flatten) : [];
}

async function readSerial(disk: DeviceNumber): Promise<string> {
  // The kernel asks a virtio disk for its serial number, which may block.
  const paths = SERIAL_FILES.map((file) => `/sys/dev/block/${disk}/${file}`);
  return parseSerial((await runTool(["grep", "-ahs", ".", ...paths])).stdout);
}

/** Returns the first line, unless other disks have the same. Empty if there is none. */
export function parseSerial(lines: string): string {
  const serial = (lines.split("\n")[0] ?? "").replace(/(\\0|[\s\0])+/g, " ").trim();
  return SLOT_NAME.test(serial) ? "" : serial;
}

/** Reads the signatures on a device. */
async function readContent(path: string): Promise<DeviceContent> {
  const content = parseContent(await runTool(["blkid", "--probe", "--output", "export", path]));
  if (content.kind !== "empty") return content;
  // blkid also finds nothing if every read fails, and the advice to format such a disk would destroy its data.
  const read = await runTool(["dd", `if=${path}`, "bs=64k", "count=2", "iflag=direct", "status=none"]);
  if (read.rc !== 0) return { kind: "unreadable", reason: describeFailure("dd", read) };
  return read.stdout === "" ? { kind: "unreadable", reason: "its size is 0" } : content;
}

export function parseContent(result: ProgramResult): DeviceContent {
  if (result.rc === BLKID_AMBIGUOUS) return { kind: "other", type: "several signatures" };
  if (result.rc === BLKID_FOUND_NOTHING && result.stderr.trim() === "") return { kind: "empty" };
  if (result.rc !== 0) return { kind: "unreadable", reason: describeFailure("blkid", result) };
  const values = new Map<string, string>();
  for (const [, key = "", value = ""] of result.stdout.matchAll(/^(\w+)=(.*)$/gm))
    values.set(key, value.replace(/\\(.)/g, "$1"));
  const type = values.get("TYPE");
  if (type === undefined) return { kind: values.has("PTTYPE") ? "partitions" : "empty" };
  if (values.get("USAGE") !== "filesystem") return { kind: "other", type };
  const keys = { UUID: "UUID", LABEL: "LABEL", PARTUUID: "PART_ENTRY_UUID", PARTLABEL: "PART_ENTRY_NAME" };
  const tags = Object.entries(keys).flatMap(([tag, key]) => (values.has(key) ? [[tag, values.get(key)]] : []));
  return { kind: "file-system", type, tags: Object.fromEntries(tags) };
}
