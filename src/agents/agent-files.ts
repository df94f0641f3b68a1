/**
 * Locates installed agents. The provider `quorate` is in this package; other OCF agents are under `$OCF_ROOT` (OCF
 * Resource Agent API 1.1, "Installation").
 */

import { accessSync, constants, existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { type AgentClass, type AgentName, isInitScriptPath } from "../core/cib/configuration.js";
import { assertNever, unlessThrown } from "../core/model/invariant.js";
import { sortedNames } from "../core/model/names.js";
import { GLUE_PROGRAM, glueDirectories, isGluePlugin } from "./glue-plugins.js";

export const SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export const OWN_PROVIDER = "quorate";
/** Names that cannot escape their directory. */
const SAFE_NAME = /^[A-Za-z0-9_][A-Za-z0-9._+-]*$/;

export function ocfRoot(): string {
  return process.env.OCF_ROOT || "/usr/lib/ocf";
}

export const PACKAGE_ROOT = packageDirectory();
const OWN_AGENTS = join(PACKAGE_ROOT, "resource-agents");
/** The cluster tools that agents call. */
export const AGENT_TOOLS = join(PACKAGE_ROOT, "bin", "agent");
/** The PATH of agents of all kinds. Quorate's tools come first, because Pacemaker's may be installed too. */
export const AGENT_PATH = `${AGENT_TOOLS}:${SEARCH_PATH}`;

/** Returns the root of this package, for both compiled and source files. */
function packageDirectory(): string {
  let directory = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(directory, "package.json")) && dirname(directory) !== directory)
    directory = dirname(directory);
  return directory;
}

/** Returns the agent's path, whether or not it exists, or undefined for an invalid name or a systemd unit. */
export function agentPath(agent: AgentName): string | undefined {
  switch (agent.class) {
    case "ocf":
      return ocfAgentPath(agent);
    case "stonith":
      return fenceAgentPath(agent.type);
    case "lsb":
    case "service":
      return initScriptPath(agent);
    case "systemd":
      return undefined;
    default:
      return assertNever(agent.class);
  }
}

/** Returns the path of an init script (LSB 5.0, "Installation of Init Scripts"), or undefined for an invalid name. */
export function initScriptPath(agent: AgentName): string | undefined {
  if (isInitScriptPath(agent)) return agent.type;
  return SAFE_NAME.test(agent.type) ? join(initDirectory(), agent.type) : undefined;
}

/** Returns the directory of init scripts. Tests override it with `QUORATE_INIT_D`. */
function initDirectory(): string {
  return process.env.QUORATE_INIT_D || "/etc/init.d";
}

export function ocfAgentPath({ provider = "heartbeat", type }: AgentName): string | undefined {
  if (!SAFE_NAME.test(provider) || !SAFE_NAME.test(type)) return undefined;
  return join(providerDirectory(provider), type);
}

/** Searches this package first, then the system path. Undefined for an invalid name. */
export function fenceAgentPath(type: string): string | undefined {
  if (isGluePlugin(type)) return GLUE_PROGRAM;
  if (!SAFE_NAME.test(type)) return undefined;
  const paths = fenceDirectories().map((directory) => join(directory, type));
  // If the agent is missing, errors name the place where a package would install it.
  return paths.find(isExecutable) ?? join(process.env.QUORATE_FENCE_DIR || "/usr/sbin", type);
}

/**
 * Returns the directories in which to look for fence agents. Tests override the system path with `QUORATE_FENCE_DIR`.
 */
function fenceDirectories(): string[] {
  return [OWN_AGENTS, ...(process.env.QUORATE_FENCE_DIR || SEARCH_PATH).split(":")];
}

export function isInstalled(agent: AgentName): boolean {
  const path = agentPath(agent);
  return path !== undefined && isExecutable(path);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    // The file is missing or not executable.
    return false;
  }
}

/**
 * Returns the OCF and fence agents, sorted by name. Skips hidden files, directories and files that are not executable.
 */
export function installedAgents(): AgentName[] {
  const ocf = ocfProviders().flatMap((provider) =>
    listExecutables(providerDirectory(provider))
      .filter((type) => !type.startsWith("fence_"))
      .map((type): AgentName => ({ class: "ocf", provider, type })),
  );
  return [...ocf, ...fenceAgents().map((type): AgentName => ({ class: "stonith", type }))];
}

/** Returns the agents of a class (and provider) that are on this node. */
export function installedTypes(agentClass: AgentClass, provider?: string): string[] {
  switch (agentClass) {
    case "ocf":
      return sortedNames(
        new Set((provider ? [provider] : ocfProviders()).flatMap((each) => listExecutables(providerDirectory(each)))),
      );
    case "stonith":
      return fenceAgents();
    case "lsb":
      return listExecutables(initDirectory());
    case "systemd":
      return systemdServices();
    case "service":
      return sortedNames(new Set([...listExecutables(initDirectory()), ...systemdServices()]));
  }
}

const UNIT_DIRECTORIES = [
  "/etc/systemd/system",
  "/run/systemd/system",
  "/usr/local/lib/systemd/system",
  "/lib/systemd/system",
];

/** Returns the names of the installed systemd services, without template units. */
function systemdServices(): string[] {
  const names = UNIT_DIRECTORIES.flatMap((directory) => listDirectory(directory).map(({ name }) => name));
  return sortedNames(new Set(names.flatMap((name) => /^([^@]+)\.service$/.exec(name)?.[1] ?? [])));
}

function fenceAgents(): string[] {
  const executables = fenceDirectories().flatMap((directory) => listExecutables(directory));
  // fence_ack_manual is an administration tool, not an agent.
  const agents = executables.filter((type) => type.startsWith("fence_") && type !== "fence_ack_manual");
  return sortedNames(new Set([...agents, ...glueDirectories().flatMap(gluePlugins)]));
}

function gluePlugins(directory: string): string[] {
  return [
    ...listExecutables(join(directory, "external")).map((name) => `external/${name}`),
    // `external` and `rhcs` only load other plugins.
    ...listDirectory(join(directory, "stonith2")).flatMap(
      ({ name }) => /^(?!external|rhcs)(.+)\.so$/.exec(name)?.[1] ?? [],
    ),
  ];
}

export function ocfProviders(): string[] {
  const entries = listDirectory(join(ocfRoot(), "resource.d")).filter(
    (entry) => entry.isDirectory() || entry.isSymbolicLink(),
  );
  return sortedNames(new Set([OWN_PROVIDER, ...entries.map(({ name }) => name)])).filter((name) =>
    SAFE_NAME.test(name),
  );
}

function providerDirectory(provider: string): string {
  return provider === OWN_PROVIDER ? OWN_AGENTS : join(ocfRoot(), "resource.d", provider);
}

function listExecutables(directory: string): string[] {
  const names = listDirectory(directory).flatMap((entry) =>
    entry.isFile() || entry.isSymbolicLink() ? [entry.name] : [],
  );
  return sortedNames(names.filter((name) => SAFE_NAME.test(name) && isExecutable(join(directory, name))));
}

function listDirectory(directory: string) {
  // Treat a missing directory as empty.
  return unlessThrown(() => readdirSync(directory, { withFileTypes: true })) ?? [];
}
