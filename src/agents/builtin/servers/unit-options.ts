/**
 * The options with which a server's systemd unit would run it. The agent runs the server in the unit's place, so each
 * option is either carried over or reported as unsupported.
 */
import { basename, dirname, isAbsolute, resolve } from "node:path";
import type { Values } from "../../../core/cib/configuration.js";
import { readSetting } from "../../../linux/sysctl.js";
import { SEARCH_PATH } from "../../host-programs.js";
import {
  expandCommand,
  parseEnvironmentFile,
  readServiceSettings,
  splitWords,
  type UnitFiles,
  type UnitSetting,
} from "../../systemd/unit-files.js";
import { isSystemdRunning, unitName } from "../../systemd/unit-name.js";
import { describeUntrusted, examinePath } from "../../trusted-path.js";
import { listDirectory, onDisk, readText, toPath } from "./files.js";
import type { Server, UnitArguments, UnitOptions } from "./server.js";

/** How systemd supervises the server, which is now the cluster's job. */
const SUPERVISION =
  /^(Type|PIDFile|NotifyAccess|ExecReload|ExecStop|SuccessExitStatus|(Restart|Timeout|Kill|StartLimit|Watchdog|Standard|Syslog|X-).*)$/;
/** The settings of distributions' units whose work the agent does: a test of the configuration, the pid file, and the log socket. */
const STOCK_PREPARATIONS = [
  /^ExecStartPre=\S*\/(nginx( .*)? -t|haproxy( .*)? -c)( |$)/,
  /^ExecStartPre=\S*\/rm -f \S+\.pid$/,
  /^BindReadOnlyPaths=\/dev\/log:\S+$/,
];
const LIMIT = /^Limit(NOFILE|NPROC|CORE|MEMLOCK|STACK|AS|DATA|FSIZE)$/;
const LIMIT_VALUE = /^(\d+[KMG]?|infinity)(:(\d+[KMG]?|infinity))?$/;
/** Specifiers and escapes. */
const NEEDS_SYSTEMD = /[%\\]/;
/** systemd's default hard limit, from which HAProxy derives its default `maxconn`. */
const DEFAULT_FILE_LIMIT = ":524288";

export const NO_UNIT_OPTIONS: UnitOptions = { args: [], files: [], environment: {}, limits: [], unsupported: [] };

export async function readUnitOptions({ call, kind, settings }: Server): Promise<UnitOptions> {
  const unit = settings.unit === "none" ? undefined : unitName(settings.unit ?? "");
  if (!unit || !kind.readUnitArguments || !isSystemdRunning()) return NO_UNIT_OPTIONS;
  const untrustedFiles: string[] = [];
  const files: UnitFiles = {
    list: (directory) => listDirectory(call, directory),
    async read(path) {
      const text = await readText(call, path);
      if (!text) return text;
      const { untrusted } = await onDisk(call, () => examinePath(path));
      if (untrusted) untrustedFiles.push(`${path} (${describeUntrusted(untrusted)})`);
      return untrusted ? undefined : toPath(text);
    },
  };
  const { conf, binary } = settings;
  const isSet = (name: string) => call.parameter(name) !== "";
  const options = await translateUnit(files, unit, { conf, binary, isSet, readArguments: kind.readUnitArguments });
  return { ...options, unsupported: [...untrustedFiles, ...options.unsupported] };
}

interface Resource {
  readonly conf: string;
  readonly binary: string;
  /** A parameter that the user has set overrides the unit. */
  readonly isSet: (parameter: string) => boolean;
  readonly readArguments: (words: readonly string[]) => UnitArguments;
}

export async function translateUnit(files: UnitFiles, unit: string, resource: Resource): Promise<UnitOptions> {
  const settings = await readServiceSettings(files, unit);
  const start = settings.findLast(({ name }) => name === "ExecStart");
  if (!start) return NO_UNIT_OPTIONS;
  const environment = await readEnvironment(files, settings.filter(isCarriedOver));
  const command = translateCommand(expandCommand(start.value, environment), resource);
  const sources = settings.filter(({ name }) => name === "EnvironmentFile").map(environmentFile);
  const others = settings.filter((each) => !isCarriedOver(each) && !isReplacedByAgent(each));
  const unsupported = [
    ...command.unsupported.map((text) => `${text} in ${[start.file, ...sources].join(" or ")}`),
    ...others.map(({ name, file }) => `${name}= in ${file}`),
  ];
  return { ...command, environment, limits: translateLimits(settings.filter(isCarriedOver)), unsupported };
}

function isCarriedOver({ name, value }: UnitSetting): boolean {
  if (name === "User" || name === "Group") return value === "root";
  if (name === "EnvironmentFile") return !NEEDS_SYSTEMD.test(value) && !/[*?[]/.test(value);
  if (name === "Environment" || name === "ExecStart") return !NEEDS_SYSTEMD.test(value);
  return LIMIT.test(name) && LIMIT_VALUE.test(value);
}

function isReplacedByAgent({ name, value, isStock }: UnitSetting): boolean {
  return SUPERVISION.test(name) || (isStock && STOCK_PREPARATIONS.some((pattern) => pattern.test(`${name}=${value}`)));
}

function environmentFile({ value }: UnitSetting): string {
  return value.replace(/^-/, "");
}

/** The files override `Environment`, wherever they are named. */
async function readEnvironment(files: UnitFiles, settings: readonly UnitSetting[]): Promise<Values> {
  const environment: Record<string, string> = {};
  for (const word of settings.flatMap(({ name, value }) => (name === "Environment" ? splitWords(value) : []))) {
    const [, name, value = ""] = /^(\w+)=(.*)/.exec(word) ?? [];
    if (name) environment[name] = value;
  }
  for (const setting of settings.filter(({ name }) => name === "EnvironmentFile"))
    Object.assign(environment, parseEnvironmentFile((await files.read(environmentFile(setting))) ?? ""));
  return environment;
}

/** Arguments belong to one instance, so a resource with another configuration than the unit's gets none. */
function translateCommand([program = "", ...words]: readonly string[], resource: Resource): UnitArguments {
  const { conf, binary, isSet, readArguments } = resource;
  const { args, files, unsupported } = readArguments(words);
  const paths = files.map((file) => resolve("/", file));
  const isInPath = basename(program) === binary && (!isAbsolute(program) || SEARCH_PATH.includes(dirname(program)));
  const otherProgram = isInPath || isSet("binary") ? [] : [`the program ${program}`];
  if (paths.includes(resolve(conf))) return { args, files: paths, unsupported: [...otherProgram, ...unsupported] };
  const otherFiles = isSet("conf") ? [] : paths.slice(0, 1).map((path) => `${path} (name it with --config or conf)`);
  return { args: [], files: [], unsupported: [...otherProgram, ...otherFiles] };
}

function translateLimits(settings: readonly UnitSetting[]): string[] {
  const limits = new Map([["nofile", DEFAULT_FILE_LIMIT]]);
  for (const { name, value } of settings) {
    const resource = LIMIT.exec(name)?.[1]?.toLowerCase();
    if (!resource) continue;
    const unlimited = resource === "nofile" ? String(readSetting("fs/nr_open")) : "unlimited";
    const toBytes = (_: string, count: string, unit: string) => String(Number(count) * 1024 ** " KMG".indexOf(unit));
    limits.set(resource, value.replace(/(\d+)([KMG])/g, toBytes).replaceAll("infinity", unlimited));
  }
  return [...limits].map(([resource, value]) => `--${resource}=${value}`);
}

/** As under systemd, a limit that the kernel refuses, for example in a container, does not prevent the start. */
export function withLimits({ limits }: UnitOptions, command: readonly string[]): readonly string[] {
  const script = 'for limit in $0; do prlimit --pid $$ "$limit"; done; exec "$@"';
  return limits.length === 0 ? command : ["/bin/sh", "-c", script, limits.join(" "), ...command];
}

export function describeUnsupported({ unsupported }: UnitOptions): string | undefined {
  if (unsupported.length === 0) return undefined;
  return `the cluster cannot carry over ${unsupported.join(", ")}: remove that (for a unit, with 'systemctl edit --full'), or keep the unit and use 'crm setup address'`;
}
