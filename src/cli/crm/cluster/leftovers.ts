/**
 * Prepares the files of a machine that a cluster has admitted, whatever an earlier membership has left on it.
 *
 * The cluster has committed the admission without this machine, so it has every committed revision. An old history could
 * only do harm: it has an old node list, and may outrank the cluster's.
 *
 * Never: a file is deleted or overwritten without a copy.
 */

import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { type JoinWelcome, keyId } from "../../../client/join-client.js";
import { describeMembershipChanges } from "../../../core/cib/membership/membership-changes.js";
import type { NodeName } from "../../../core/model/names.js";
import { decodeText } from "../../../core/model/text.js";
import type { QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../../../formats/node-config/quorate-yaml.js";
import { printQuorateYaml, withMembership } from "../../../formats/node-config/quorate-yaml-printer.js";
import { NODE_PATHS, refuseUntrusted, replaceAtomically } from "./node-files.js";

/** The other entries of the state directory belong to agents, managed files and users. */
const MEMBERSHIP_FILES = /^(history|epoch|incarnation|journal|address-repair)/;

/** Returns whether the key file holds a present or former key of the cluster. */
export function hasKeyOf(
  { key, knownKeyIds }: JoinWelcome,
  { keyFile }: Pick<QuorateConfig, "keyFile"> = NODE_PATHS,
): boolean {
  return [keyId(key), ...knownKeyIds].includes(keyId(Buffer.from(readOrEmpty(keyFile).trim(), "hex")));
}

/**
 * Writes the key and quorate.yaml, and empties the node's state. The daemon must not be running. Returns the directory
 * that has the previous files, if there were any. Throws CommandError if another user controls one of the paths.
 */
export function installNodeFiles(
  welcome: JoinWelcome,
  node: NodeName,
  watchdog: QuorateConfig["watchdog"],
): string | undefined {
  const { configFile } = NODE_PATHS;
  const { text, keyFile, stateDir } = updateConfig(welcome, node) ?? {
    ...NODE_PATHS,
    text: printQuorateYaml({ ...welcome, watchdog }),
  };
  for (const path of [keyFile, stateDir]) refuseUntrusted(path);
  const archive = join(stateDir, `before-join-${new Date().toISOString().replaceAll(":", "")}`);
  const archived = (path: string) => {
    mkdirSync(archive, { recursive: true, mode: 0o700 });
    return join(archive, basename(path));
  };
  const replace = (path: string, content: string, mode: number) => {
    if (readOrEmpty(path) === content && (statSync(path).mode & ~mode & 0o777) === 0) return;
    if (existsSync(path)) copyFileSync(path, archived(path));
    replaceAtomically(path, content, mode);
  };
  // The new key comes last. After an interruption, it must not meet an old history or an old node list.
  const entries = existsSync(stateDir) ? readdirSync(stateDir) : [];
  for (const name of entries.filter((each) => MEMBERSHIP_FILES.test(each)))
    renameSync(join(stateDir, name), archived(name));
  replace(configFile, text, statSync(configFile, { throwIfNoEntry: false })?.mode ?? 0o644);
  replace(keyFile, `${Buffer.from(welcome.key).toString("hex")}\n`, 0o600);
  return existsSync(archive) ? archive : undefined;
}

/**
 * Returns the existing quorate.yaml with the cluster's node list, or undefined if it is invalid or is for another
 * cluster or node.
 */
function updateConfig({ cluster, port, membership }: JoinWelcome, node: NodeName) {
  const previous = readOrEmpty(NODE_PATHS.configFile);
  const parsed = parseQuorateYaml(previous, NODE_PATHS.configFile);
  if (parsed.kind !== "ok") return undefined;
  const { config } = parsed;
  if (config.cluster !== cluster || config.port !== port || (config.node ?? node) !== node) return undefined;
  const isCurrent = describeMembershipChanges(config.membership, membership).length === 0;
  return { ...config, text: isCurrent ? previous : withMembership(previous, membership) };
}

function readOrEmpty(path: string): string {
  refuseUntrusted(path);
  return existsSync(path) ? decodeText(readFileSync(path)) : "";
}
