/**
 * Falls back on the last quorate.yaml and key that were in effect, so that an edit and a restart do not isolate the node.
 *
 * One `chown -R` makes the file, its last valid copy and the key untrusted. The run directory therefore has *restart
 * copies* of the file and the key, until the node is stopped.
 */
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { unlessThrown } from "../../core/model/invariant.js";
import type { NodeName } from "../../core/model/names.js";
import { DEFAULT_PATHS, lastValidPath, type QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../../formats/node-config/quorate-yaml.js";
import { replaceFile } from "../store/durable-file.js";
import { type KeyResult, readClusterKey } from "./cluster-key.js";
import { readIfTrusted } from "./trusted-file.js";

const CONNECT_TIMEOUT_MS = 2000;
const RESTART_FILE = "restart.yaml";
const RESTART_KEY = "restart.key";

export interface ValidSettings {
  readonly text: string;
  readonly config: QuorateConfig;
}

/** Returns undefined if there is no trusted copy of `file`, or the node has no state from an earlier run. */
export async function readPreviousSettings(file: string): Promise<ValidSettings | undefined> {
  // An untrusted file cannot say where the run directory is.
  const restartCopies = file === DEFAULT_PATHS.configFile ? [join(DEFAULT_PATHS.runDir, RESTART_FILE)] : [];
  for (const copy of [lastValidPath(file), ...restartCopies]) {
    const text = await readIfTrusted(copy);
    const parsed = parseQuorateYaml(text, file);
    if (parsed.kind === "ok" && hasRunBefore(parsed.config)) return { text, config: parsed.config };
  }
  return undefined;
}

/** Reads the key file, or else the restart copy if other users have access to that file. */
export async function readKeyOrCopy(config: QuorateConfig): Promise<KeyResult> {
  const result = await readClusterKey(config.keyFile);
  if (result.ok || (result.fault !== "exposed" && result.fault !== "untrusted") || !hasRunBefore(config)) return result;
  const copy = await readClusterKey(join(config.runDir, RESTART_KEY));
  return copy.ok ? copy : result;
}

export function hasRunBefore({ stateDir }: QuorateConfig): boolean {
  return existsSync(join(stateDir, "epoch"));
}

/**
 * Saves the settings and the key in the run directory, for a restart. A rotation need not update the key, because the
 * state directory has its successor.
 */
export async function saveRestartCopies({ text, config }: ValidSettings, key: Buffer): Promise<void> {
  await replaceFile(join(config.runDir, RESTART_FILE), text);
  await replaceFile(join(config.runDir, RESTART_KEY), key.toString("hex"));
}

export function removeRestartCopies({ runDir }: QuorateConfig): void {
  for (const name of [RESTART_FILE, RESTART_KEY]) unlessThrown(() => rmSync(join(runDir, name)));
}

/** Returns the `previous` port if another node still listens on it, and otherwise the configured port. */
export async function choosePort({ port, membership }: QuorateConfig, self: NodeName, previous = port) {
  const peers = Object.entries(membership.nodes).flatMap(([name, { addresses }]) => (name === self ? [] : addresses));
  if (previous === port) return port;
  return Promise.any(peers.map((host) => connectOnce(host, previous))).catch(() => port);
}

async function connectOnce(host: string, port: number): Promise<number> {
  const socket = connect({ host, port });
  await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) }).finally(() => socket.destroy());
  return port;
}
