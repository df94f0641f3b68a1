/** Keeps a node on its port while other nodes use it, so that an edit of `port` and a restart do not isolate the node. */
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import type { NodeName } from "../../core/model/names.js";
import type { QuorateConfig } from "../../formats/node-config/quorate-config.js";

const CONNECT_TIMEOUT_MS = 2000;

/** Returns the port of the previous run if another node still listens on it, and otherwise the configured port. */
export async function choosePort({ stateDir, port, membership }: QuorateConfig, self: NodeName): Promise<number> {
  const previous = Number(await readFile(join(stateDir, "port"), "utf8").catch(() => ""));
  if (!previous || previous === port) return port;
  const peers = Object.entries(membership.nodes).flatMap(([name, { addresses }]) => (name === self ? [] : addresses));
  return Promise.any(peers.map((host) => connectOnce(host, previous))).then(
    () => previous,
    () => port,
  );
}

export function recordPort({ stateDir, port }: QuorateConfig): Promise<void> {
  return writeFile(join(stateDir, "port"), `${port}\n`);
}

async function connectOnce(host: string, port: number): Promise<void> {
  const socket = connect({ host, port });
  await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) }).finally(() => socket.destroy());
}
