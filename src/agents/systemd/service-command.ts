/** Works out the command line of a service from the properties that systemd reports (org.freedesktop.systemd1(5)). */
import type { Values } from "../../core/cib/configuration.js";

/** The path, and the arguments including the first. Variables are not expanded. */
type ExecProperty = readonly (readonly [string, readonly string[], ...unknown[]])[];

/** Older versions of systemd lack some of them. */
export interface ServiceProperties {
  readonly Type?: string;
  readonly ExecStart?: ExecProperty;
  readonly ExecStartPre?: ExecProperty;
  readonly ExecReload?: ExecProperty;
  readonly Environment?: readonly string[];
  readonly EnvironmentFiles?: readonly (readonly [path: string, isOptional: boolean])[];
  readonly WorkingDirectory?: string;
  readonly User?: string;
  readonly RootDirectory?: string;
  readonly RootImage?: string;
  readonly BindPaths?: readonly (readonly [source: string, target: string, ...unknown[]])[];
  readonly BindReadOnlyPaths?: ServiceProperties["BindPaths"];
  readonly RuntimeDirectory?: readonly string[];
  readonly LoadCredential?: readonly unknown[];
  readonly LoadCredentialEncrypted?: readonly unknown[];
}

export interface ServiceCommand {
  readonly words: readonly string[];
  readonly environment: Values;
  readonly environmentFiles: readonly string[];
  readonly directory: string;
}

/**
 * Returns ExecStart with its variables expanded. `read` resolves with undefined for a missing file, and `glob` with the
 * files that match a wildcard, in sorted order.
 */
export async function readServiceCommand(
  properties: ServiceProperties,
  read: (path: string) => Promise<string | undefined>,
  glob: (pattern: string) => Promise<readonly string[]>,
): Promise<ServiceCommand> {
  const environment: Record<string, string> = {};
  for (const assignment of properties.Environment ?? []) {
    const [name = "", ...value] = assignment.split("=");
    environment[name] = value.join("=");
  }
  const environmentFiles: string[] = [];
  for (const [path] of properties.EnvironmentFiles ?? [])
    environmentFiles.push(...(/[*?[]/.test(path) ? await glob(path) : [path]));
  for (const path of environmentFiles) Object.assign(environment, parseEnvironmentFile((await read(path)) ?? ""));
  const [program = "", argv = []] = properties.ExecStart?.[0] ?? [];
  const words = [program, ...argv.slice(1).flatMap((word) => expandWord(word, environment))];
  // A prefix marks a directory that may be missing.
  const directory = /\/.*/.exec(properties.WorkingDirectory ?? "")?.[0] ?? "/";
  return { words, environment, environmentFiles, directory };
}

/** Returns the variables in an EnvironmentFile (systemd.exec(5)). Quotes count only around the whole value. */
function parseEnvironmentFile(text: string): Values {
  const assignment = /^[ \t]*([A-Za-z_]\w*)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)"|((?:[^\n\\]|\\.)*))/gms;
  const variables: Record<string, string> = {};
  for (const [, name = "", single, double, bare = ""] of text.matchAll(assignment)) {
    variables[name] =
      single ?? double?.replace(/\\(?:\n|(["\\`$]))/g, "$1") ?? bare.trimEnd().replace(/\\(?:\n|(.))/g, "$1");
  }
  return variables;
}

/** Substitutes variables as in "Command Lines" of systemd.service(5). */
function expandWord(word: string, environment: Values): string[] {
  if (!/^\$\w+$/.test(word)) return [word.replace(/\$\{(\w+)\}/g, (_, name) => environment[name] ?? "")];
  const words = environment[word.slice(1)]?.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  return words.map((each) => each.replace(/"([^"]*)"|'([^']*)'/g, "$1$2"));
}
