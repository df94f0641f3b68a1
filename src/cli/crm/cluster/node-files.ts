/**
 * Reads and creates the two files that a node needs: quorate.yaml and the cluster key.
 *
 * Never: an existing file is overwritten (except by leftovers.ts), or a partly written file is visible. If an existing
 * file conflicts with the request, the command fails before it changes anything.
 */

import { randomBytes } from "node:crypto";
import {
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { describeUntrusted, examinePathSync } from "../../../agents/trusted-path.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { mapValues } from "../../../core/model/records.js";
import { decodeText } from "../../../core/model/text.js";
import { formatProblem } from "../../../formats/common/problem.js";
import { DEFAULT_PATHS, lastValidPath, type QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../../../formats/node-config/quorate-yaml.js";
import { alreadyExists, CommandError, invalidConfiguration } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { writeError } from "../../common/terminal.js";
import type { SetupStep } from "./steps.js";

/** Tests hide the files of an installed node by setting `QUORATE_NODE_ROOT` to an empty directory. */
export const NODE_PATHS = mapValues(
  DEFAULT_PATHS,
  (path) => (process.env.QUORATE_NODE_ROOT ?? "") + path,
) as typeof DEFAULT_PATHS;

const { configFile, keyFile, stateDir } = NODE_PATHS;

/** Parses the local quorate.yaml. Returns undefined if there is none; throws CommandError if no version is usable. */
export function readNodeConfig(): QuorateConfig | undefined {
  if (!existsSync(configFile)) return undefined;
  try {
    return parseTrustedFile(configFile);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    const copy = unlessThrown(() => parseTrustedFile(lastValidPath(configFile)));
    if (!copy || !hasState(copy.stateDir)) throw error;
    writeError(`WARNING: ${error.message}\nWARNING: using the last valid version of ${configFile}\n`);
    return copy;
  }
}

function parseTrustedFile(path: string): QuorateConfig {
  refuseUntrusted(path);
  const parsed = parseQuorateYaml(decodeText(readFileSync(path)), path);
  if (parsed.kind === "ok") return parsed.config;
  throw invalidConfiguration(parsed.problems.map(formatProblem).join("\n"));
}

export function refuseUntrusted(path: string): void {
  const { untrusted } = examinePathSync(path);
  if (untrusted) throw invalidConfiguration(`cannot use ${path}: ${describeUntrusted(untrusted)}`);
}

/**
 * Throws if this machine belongs to a cluster other than `cluster` (undefined: any), or has leftover state.
 */
export function refuseOtherCluster(existing: QuorateConfig | undefined, cluster: string | undefined): void {
  if (existing && cluster !== undefined && existing.cluster !== cluster) {
    const remedy = `to leave it, run \`crm cluster stop\`, then move /etc/quorate and ${existing.stateDir} elsewhere`;
    throw alreadyExists(`this machine already belongs to the cluster ${existing.cluster}; ${remedy}`);
  }
  if (existing || !hasState(stateDir)) return;
  const reason = `${stateDir} contains state from an earlier cluster`;
  throw alreadyExists(`${reason}; move it elsewhere and try again`);
}

/** Returns whether a daemon has ever run with this state directory. */
export function hasState(directory: string): boolean {
  return existsSync(directory) && readdirSync(directory).length > 0;
}

/** Throws if the key file is missing. Generating a new key would lock the node out of its own cluster. */
export function refuseWithoutKey({ keyFile: path, cluster }: QuorateConfig): void {
  if (existsSync(path)) return;
  const remedy = `copy it from another node of ${cluster}`;
  throw new CommandError(
    ExitCode.noInput,
    `this machine is already a cluster node, but its key ${path} is missing; ${remedy}`,
  );
}

/** Throws if `device` differs from the watchdog in the existing quorate.yaml, which is never rewritten. */
export function refuseOtherWatchdog(existing: QuorateConfig | undefined, device: unknown): void {
  if (!existing || device === undefined || existing.watchdog?.device === device) return;
  const remedy = `add \`watchdog: { device: ${device} }\` to it, then run: crm cluster restart`;
  throw alreadyExists(`${configFile} already exists; ${remedy}`);
}

/** Returns the step that writes quorate.yaml. `getText` is called only when the step runs. */
export function configStep(getText: () => string): SetupStep {
  const description = `write the node configuration to ${configFile}`;
  return {
    description,
    isDone: () => existsSync(configFile),
    run: async () => createAtomically(configFile, getText(), 0o644),
  };
}

export function keyStep(getKey: () => Uint8Array): SetupStep {
  const run = async () => createAtomically(keyFile, `${Buffer.from(getKey()).toString("hex")}\n`, 0o600);
  return { description: `write the cluster key to ${keyFile}`, isDone: () => existsSync(keyFile), run };
}

/** Writes `text` as quorate.yaml and generates a cluster key if there is none. Throws if quorate.yaml exists. */
export async function createNodeFiles(text: string): Promise<void> {
  if (existsSync(configFile)) throw alreadyExists(`${configFile} already exists; move it elsewhere and try again`);
  const key = keyStep(generateKey);
  if (!key.isDone()) await key.run();
  await configStep(() => text).run();
}

export function generateKey(): Uint8Array {
  return randomBytes(32);
}

/** Fails if `path` exists. */
function createAtomically(path: string, text: string, mode: number): void {
  writeAtomically(path, text, mode, linkSync);
}

/** Follows a symbolic link, as the daemon does when it updates these files. */
export function replaceAtomically(path: string, text: string, mode: number): void {
  writeAtomically(existsSync(path) ? realpathSync(path) : path, text, mode, renameSync);
}

/** Writes a file so that no reader sees it incomplete. `publish` gives a complete temporary file its name. */
function writeAtomically(path: string, text: string, mode: number, publish: typeof renameSync): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  refuseUntrusted(path);
  const temporary = `${path}.${process.pid}`;
  try {
    writeFileSync(temporary, text, { mode, flag: "wx", flush: true });
    publish(temporary, path);
  } finally {
    rmSync(temporary, { force: true });
  }
}
