/** Falls back on the last quorate.yaml that was in effect, so that an edit and a restart do not isolate the node. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import type { NodeName } from "../../core/model/names.js";
import { lastValidPath, type QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../../formats/node-config/quorate-yaml.js";

const CONNECT_TIMEOUT_MS = 2000;

/** Returns undefined if there is no copy of `file`, or the node has no state from an earlier run. */
export async function readPreviousSettings(file: string): Promise<QuorateConfig | undefined> {
  const parsed = parseQuorateYaml(await readFile(lastValidPath(file), "utf8").catch(() => ""), file);
  return parsed.kind === "ok" && existsSync(join(parsed.config.stateDir, "epoch")) ? parsed.config : undefined;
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
