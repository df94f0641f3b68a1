/** Decides the owner, mode and secrecy of a managed file. */
import { statSync } from "node:fs";
import type { FileSettings } from "../../../core/cib/managed-files.js";
import { pick } from "../../../core/model/records.js";
import { containsPrivateKey } from "../../../formats/managed-files/content.js";
import { usageError } from "../../common/command-error.js";
import { runProcess } from "../cluster/ssh.js";
import type { Invocation } from "../command.js";

const OTHERS = 0o007;

export function settingsOf(file: FileSettings): FileSettings {
  return pick(file, "owner", "group", "mode", "secret", "resources");
}

/** The settings of the file at `path`. A new file belongs to root, and is no more readable than its sources. */
export async function defaultSettings(path: string, sources: readonly string[]): Promise<FileSettings> {
  const { code, stdout } = await runProcess("stat", ["--dereference", "--format", "%U:%G:%a", "--", path]);
  const [owner = "", group = "", mode = ""] = stdout.toString().trim().split(":");
  const common = { secret: false, resources: [] };
  if (code === 0) return { ...common, owner, group, mode: Number.parseInt(mode, 8) & 0o777 };
  const modes = sources.map((source) => statSync(source, { throwIfNoEntry: false })?.mode ?? 0);
  return { ...common, owner: "root", group: "root", mode: modes.reduce((a, b) => a & (b | 0o600), 0o644) };
}

/** Applies the options of `crm file add`. Throws CommandError if one is invalid. */
export function applyOptions(settings: FileSettings, options: Invocation["options"]): FileSettings {
  const { owner, mode, secret, resource } = options;
  return {
    ...settings,
    ...(owner !== undefined && parseOwner(String(owner))),
    ...(mode !== undefined && { mode: parseMode(String(mode)) }),
    ...(secret === true && { secret }),
    ...(Array.isArray(resource) && { resources: resource.map(String) }),
  };
}

/** A private key makes a file secret, and a secret file is not readable by everyone. */
export function protectSecret(settings: FileSettings, content: Buffer): FileSettings {
  if (!settings.secret && !containsPrivateKey(content)) return settings;
  return { ...settings, secret: true, mode: settings.mode & ~OTHERS };
}

function parseOwner(text: string): { owner: string; group?: string } {
  const [, owner, group] = /^([^:\s]+)(?::([^:\s]+))?$/.exec(text) ?? [];
  if (owner === undefined) throw usageError(`invalid owner '${text}': use USER or USER:GROUP`);
  return group === undefined ? { owner } : { owner, group };
}

function parseMode(text: string): number {
  if (!/^0?[0-7]{3}$/.test(text)) throw usageError(`invalid mode '${text}': use three octal digits, such as 640`);
  return Number.parseInt(text, 8);
}
