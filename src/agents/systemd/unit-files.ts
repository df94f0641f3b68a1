/**
 * Reads the [Service] section of a unit from its files (systemd.unit(5), systemd.syntax(7)). Unlike a query, that works for
 * a masked unit and while systemd is busy, and it tells the administrator's settings from the distribution's.
 */
import { join } from "node:path";
import type { Values } from "../../core/cib/configuration.js";
import { sortedNames } from "../../core/model/names.js";

/** Both in descending precedence. */
const LOCAL_DIRECTORIES = ["/etc/systemd/system.control", "/etc/systemd/system", "/run/systemd/system"];
const VENDOR_DIRECTORIES = ["/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"];

export interface UnitFiles {
  /** Undefined if the file is missing. Empty for /dev/null. */
  read(path: string): Promise<string | undefined>;
  list(directory: string): Promise<readonly string[]>;
}

export interface UnitSetting {
  readonly name: string;
  readonly value: string;
  readonly file: string;
  /** The distribution's unit has the same setting. */
  readonly isStock: boolean;
}

/** The assignments that are in force, in order. An empty one resets those before it. Empty if there is no such unit. */
export async function readServiceSettings(files: UnitFiles, unit: string): Promise<UnitSetting[]> {
  const directories = [...LOCAL_DIRECTORIES, ...VENDOR_DIRECTORIES];
  const vendor = await readFirst(files, VENDOR_DIRECTORIES, unit);
  const main = (await readFirst(files, LOCAL_DIRECTORIES, unit)) ?? vendor;
  if (!main) return [];
  const dropIns = new Map<string, string>();
  for (const directory of directories.map((each) => join(each, `${unit}.d`)))
    for (const name of await files.list(directory))
      if (name.endsWith(".conf") && !dropIns.has(name)) dropIns.set(name, join(directory, name));
  const all = [...main];
  for (const file of sortedNames(dropIns.keys()).flatMap((name) => dropIns.get(name) ?? []))
    all.push(...parseService(file, (await files.read(file)) ?? ""));
  let settings: UnitSetting[] = [];
  for (const setting of all) {
    const isCopy = vendor?.some(({ name, value }) => name === setting.name && value === setting.value);
    if (setting.value === "") settings = settings.filter(({ name }) => name !== setting.name);
    else settings.push(isCopy ? { ...setting, isStock: true } : setting);
  }
  return settings;
}

/** Skips a mask, which only keeps the unit from competing with the cluster. */
async function readFirst(files: UnitFiles, directories: readonly string[], unit: string) {
  for (const file of directories.map((directory) => join(directory, unit))) {
    const text = await files.read(file);
    if (text) return parseService(file, text);
  }
  return undefined;
}

function parseService(file: string, text: string): UnitSetting[] {
  const isStock = VENDOR_DIRECTORIES.some((directory) => file.startsWith(`${directory}/`));
  const settings: UnitSetting[] = [];
  let section = "";
  for (const line of withoutComments(text).replaceAll("\\\n", " ").split("\n")) {
    if (line.trim().startsWith("[")) section = line.trim();
    const [, name, value = ""] = /^\s*([\w-]+)\s*=(.*)/.exec(line) ?? [];
    if (name && section === "[Service]") settings.push({ name, value: value.trim(), file, isStock });
  }
  return settings;
}

function withoutComments(text: string): string {
  return text.replace(/^[ \t]*[#;].*\n?/gm, "");
}

/** The format of EnvironmentFile (systemd.exec(5)). Quotes count only around the whole value. */
export function parseEnvironmentFile(text: string): Values {
  const assignment = /^[ \t]*([A-Za-z_]\w*)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)"|((?:[^\n\\]|\\.)*))/gms;
  const variables: Record<string, string> = {};
  for (const [, name = "", single, double, bare = ""] of text.matchAll(assignment)) {
    variables[name] =
      single ?? double?.replace(/\\(?:\n|(["\\`$]))/g, "$1") ?? bare.trimEnd().replace(/\\(?:\n|(.))/g, "$1");
  }
  return variables;
}

/** Splits at white space, and removes quotes. Backslashes have no meaning. */
export function splitWords(text: string): string[] {
  const words = text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  return words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2"));
}

/** Substitutes variables as in "Command Lines" of systemd.service(5). */
export function expandCommand(line: string, environment: Values): string[] {
  return splitWords(line).flatMap((word) =>
    /^\$\w+$/.test(word)
      ? splitWords(environment[word.slice(1)] ?? "")
      : word.replace(/\$\{(\w+)\}/g, (_, name) => environment[name] ?? ""),
  );
}
