/**
 * Reads and creates the two files that a node needs: quorate.yaml and the cluster key.
 *
 * Never: an existing file is overwritten (except an outdated key), or a partly written file is visible. If an existing
 * file conflicts with the request, the command fails before it changes anything.
 */

import { randomBytes } from "node:crypto";
import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { type JoinWelcome, keyId } from "../../../client/join-client.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { mapValues } from "../../../core/model/records.js";
import { formatProblem } from "../../../formats/common/problem.js";
import { DEFAULT_PATHS, lastValidPath, type QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../../../formats/node-config/quorate-yaml.js";
import { alreadyExists, CommandError, commandFailed, invalidConfiguration } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { isDaemonReachable } from "./service.js";
import type { SetupStep } from "./steps.js";

/** Tests hide the files of an installed node by setting `QUORATE_NODE_ROOT` to an empty directory. */
const { configFile, keyFile, stateDir } = mapValues(
  DEFAULT_PATHS,
  (path) => (process.env.QUORATE_NODE_ROOT ?? "") + path,
) as typeof DEFAULT_PATHS;

/** Parses the local quorate.yaml. Returns undefined if there is none; throws CommandError if no version is valid. */
export function readNodeConfig(): QuorateConfig | undefined {
  if (!existsSync(configFile)) return undefined;
  const parsed = parseQuorateYaml(readFileSync(configFile, "utf8"), configFile);
  if (parsed.kind === "ok") return parsed.config;
  const problems = parsed.problems.map(formatProblem).join("\n");
  const copy = unlessThrown(() => parseQuorateYaml(readFileSync(lastValidPath(configFile), "utf8"), configFile));
  if (copy?.kind !== "ok" || !hasState(copy.config.stateDir)) throw invalidConfiguration(problems);
  process.stderr.write(`WARNING: ${problems}\nWARNING: using the last valid version of ${configFile}\n`);
  return copy.config;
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

/** Whether a daemon has ever run with this state directory. */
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

/** The step that writes quorate.yaml. `getText` is called only when the step runs. */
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

/** Removes a key file that holds an earlier key of this cluster. Throws CommandError if it holds an unrelated key. */
export async function removeOutdatedKey({ key, knownKeyIds }: JoinWelcome): Promise<void> {
  if (!existsSync(keyFile)) return;
  const existingKey = Buffer.from(readFileSync(keyFile, "latin1").trim(), "hex");
  if (existingKey.equals(key)) return;
  if (!knownKeyIds.includes(keyId(existingKey))) {
    throw alreadyExists(
      `${keyFile} already exists and holds the key of another cluster; move it elsewhere and try again`,
    );
  }
  if (await isDaemonReachable())
    throw commandFailed("quorated is running with an outdated key: run `crm cluster stop`, then join again");
  rmSync(keyFile);
}

/** Creates the file atomically by linking a complete temporary file. Fails if `path` exists. */
function createAtomically(path: string, text: string, mode: number): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  const temporary = `${path}.${process.pid}`;
  try {
    writeFileSync(temporary, text, { mode, flag: "wx", flush: true });
    linkSync(temporary, path);
  } finally {
    rmSync(temporary, { force: true });
  }
}
