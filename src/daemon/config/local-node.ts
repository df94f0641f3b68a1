/** Identifies the local node: by the `node` setting, else by host name, else by a local address. */
import { statSync } from "node:fs";
import { hostname, networkInterfaces } from "node:os";
import { join } from "node:path";
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import type { QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { HistoryFile } from "../store/history-file.js";
import type { StateOwner } from "../store/state-owner.js";
import { TwoCopyFile } from "../store/two-copy-file.js";

export interface Machine {
  readonly hostname: string;
  readonly addresses: readonly string[];
}

export type LocalNodeResult =
  { readonly ok: true; readonly name: NodeName } | { readonly ok: false; readonly reason: string };

export function thisMachine(): Machine {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  return { hostname: hostname(), addresses: addresses.map((each) => each.address) };
}

export function findLocalNode(config: QuorateConfig, machine: Machine): LocalNodeResult {
  if (config.node !== undefined) return { ok: true, name: config.node };
  const shortHostname = machine.hostname.split(".")[0];
  const { nodes } = config.membership;
  const names = sortedKeys(nodes);
  const byName = names.filter((name) => name === machine.hostname || name === shortHostname);
  const byAddress = names.filter((name) =>
    nodes[name]?.addresses.some((address) => machine.addresses.includes(address)),
  );
  const [match, ...others] = byName.length > 0 ? byName : byAddress;
  if (match !== undefined && others.length === 0) return { ok: true, name: match };
  const problem = match ? "several configured nodes match this machine" : "no configured node matches this machine";
  return { ok: false, reason: `${problem} (host name ${machine.hostname}): add "node: NAME" to the configuration` };
}

/**
 * Undoes the edits of quorate.yaml that would keep a configured node out of its cluster: another cluster name, and a
 * node list without this node. Only reads. The store reports a state directory that is unusable.
 */
export async function withStoredIdentity(config: QuorateConfig): Promise<QuorateConfig> {
  try {
    const epochFile = join(config.stateDir, "epoch");
    if (!statSync(epochFile).isFile()) return config;
    const { cluster, node } = (await TwoCopyFile.open(epochFile)).record as StateOwner;
    const isListed = Object.hasOwn(config.membership.nodes, node);
    if (cluster === config.cluster && isListed) return config;
    const { revisions } = await HistoryFile.load(join(config.stateDir, "history"), { cluster, node });
    const stored = revisions.at(-1)?.membership;
    return stored?.nodes[node] ? { ...config, cluster, membership: isListed ? config.membership : stored } : config;
  } catch {
    return config;
  }
}
