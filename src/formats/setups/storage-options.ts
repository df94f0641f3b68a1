/** Reads and prints the options of a service that concern its data. */

import type { Primitive } from "../../core/cib/configuration.js";
import { effectiveValues } from "../../core/cib/options/attribute-sets.js";
import { type NodeName, type ResourceId, sortedNames } from "../../core/model/names.js";
import { matching, SetupOptionError, type SetupValues } from "./option-values.js";

export interface Mount {
  readonly device: string;
  readonly directory: string;
  /** Undefined leaves the type of the file system to mount(8). */
  readonly type: string | undefined;
  readonly options: string | undefined;
}

export interface StorageSettings {
  /** Sorted by directory, so a parent precedes the directories below it. */
  readonly mounts: readonly Mount[];
  /** The name of a DRBD resource. */
  readonly drbd: string | undefined;
  readonly needs: readonly ResourceId[];
  /** Empty if every node may run the service. */
  readonly nodes: readonly NodeName[];
}

const EXAMPLE = "/dev/disk/by-id/wwn-0x5000c500a1b2c3d4:/srv/data";
/** The agent is a shell script that uses its parameters without quotes, and the directory as a pattern. */
const DEVICE = /^\/[\w./:@+=,#\\-]+$/;
const DIRECTORY = /^\/[\w./@+=,-]*$/;
/** The agent's stop kills every process that uses the directory. */
const SYSTEM_DIRECTORY =
  /^\/(bin|boot|etc|lib|lib64|run|sbin|tmp|usr|usr\/(bin|lib|sbin)|var|var\/(lib|log|run))?$|^\/(dev|proc|sys|(etc|run|var\/lib)\/quorate)(\/|$)/;
const TAG_DIRECTORIES: Readonly<Record<string, string>> = {
  UUID: "by-uuid",
  LABEL: "by-label",
  PARTUUID: "by-partuuid",
};

/** Throws SetupOptionError. */
export function parseStorage(values: SetupValues): StorageSettings {
  const mounts = (values.mount ?? []).map(parseMount).sort((a, b) => (a.directory < b.directory ? -1 : 1));
  for (const key of ["device", "directory"] as const) {
    const repeated = mounts.find((mount, index) => mounts.findIndex((each) => each[key] === mount[key]) < index);
    if (repeated) throw new SetupOptionError("mount", `names ${repeated[key]} twice: give each mount its own ${key}`);
  }
  const drbd = matching(
    values,
    "drbd",
    /^\w[\w.-]*$/,
    "is not the name of a DRBD resource: see 'drbdadm sh-resources'",
  );
  const nodes = splitList(values, "nodes");
  const [prefer] = values.prefer ?? [];
  if (prefer !== undefined && nodes.length > 0 && !nodes.includes(prefer))
    throw new SetupOptionError(
      "prefer",
      `names ${prefer}, which may not run the service: use one of ${nodes.join(", ")}`,
    );
  return { mounts, drbd, needs: splitList(values, "needs"), nodes };
}

function splitList(values: SetupValues, option: "needs" | "nodes"): string[] {
  const names = (values[option] ?? []).flatMap((text) => text.split(/[\s,]+/)).filter(Boolean);
  const invalid = names.find((name) => !/^\w[\w.-]*$/.test(name));
  if (invalid !== undefined)
    throw new SetupOptionError(option, `'${invalid}' is not the name of a ${option === "needs" ? "resource" : "node"}`);
  return sortedNames(new Set(names));
}

/** Reads `DEVICE:DIRECTORY [type=TYPE] [options=OPTIONS]`. The name of a device may have colons too. */
function parseMount(text: string): Mount {
  const refuse = (problem: string) => new SetupOptionError("mount", `'${text}' ${problem}`);
  const [pair = "", ...words] = text.trim().split(/\s+/);
  const [, name, path] = /^(.+):(\/.*)$/.exec(pair) ?? [];
  if (name === undefined || path === undefined)
    throw refuse(`must be DEVICE:DIRECTORY, without spaces and with an absolute directory, such as ${EXAMPLE}`);
  const device = name.replace(/^(UUID|LABEL|PARTUUID)="?(.*?)"?$/, (_, tag, value) => {
    return `/dev/disk/${TAG_DIRECTORIES[tag]}/${value}`;
  });
  if (!DEVICE.test(device))
    throw refuse(
      `must begin with the path of a disk, as in ${EXAMPLE}. For a network file system, use the option needs`,
    );
  const directory = `/${path.split("/").filter(Boolean).join("/")}`;
  if (!DIRECTORY.test(directory) || /\/\.\.?(\/|$)/.test(directory))
    throw refuse("has an invalid directory: use only letters, digits and ._-+@=, in its names, and neither . nor ..");
  if (SYSTEM_DIRECTORY.test(directory))
    throw refuse(`would hide ${directory}, which the node itself needs: name the directory of the service's data`);
  const settings: Record<string, string> = {};
  for (const word of words) {
    const [, key, value] = /^(type|options)=([\w.,:=/@+-]+)$/.exec(word) ?? [];
    if (key === undefined || value === undefined)
      throw refuse(`has '${word}' after its directory: use type=TYPE, or options=OPTION,OPTION`);
    settings[key] = value;
  }
  return { device, directory, type: settings.type, options: settings.options };
}

export function readMount({ params }: Primitive): Mount {
  const { device = "", directory = "", fstype, options } = effectiveValues(params);
  return { device, directory, type: fstype || undefined, options: options || undefined };
}

/** Returns a mount as the value of its option. */
export function formatMount({ device, directory, type, options }: Mount): string {
  return [`${device}:${directory}`, type && `type=${type}`, options && `options=${options}`].filter(Boolean).join(" ");
}
