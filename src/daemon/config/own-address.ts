/** Handles a machine that lacks its configured addresses. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { MembershipConfig } from "../../core/cib/membership/membership-config.js";
import type { NodeName } from "../../core/model/names.js";
import type { QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { explainWait } from "../ipc/startup-socket.js";
import type { Logger } from "../log.js";
import { lockStateDirectory } from "../store/state-lock.js";
import { bindError } from "../system/local-addresses.js";
import { notifyWaitingForAddress } from "../system/service-notifier.js";
import { findLocalNode, thisMachine } from "./local-node.js";

const POLL_MS = 200;
const REMINDER_MS = 30_000;

interface LocalNode {
  readonly self: NodeName;
  readonly config: QuorateConfig;
  readonly file: { readonly path: string };
}

export function repairAdvice({ file }: Pick<LocalNode, "file">): string {
  return `if the address has changed, run \`crm cluster stop\`, correct ${file.path} and run \`quorated --repair-addresses\``;
}

/**
 * Resolves once one of the node's addresses can be bound. At boot, DHCP or duplicate address detection may take a
 * while. Rejects with an AbortError if `signal` interrupts the wait.
 */
export async function waitForOwnAddress(
  node: LocalNode,
  { nodes }: MembershipConfig,
  logger: Logger,
  { signal, onWaiting }: { readonly signal: AbortSignal | undefined; readonly onWaiting: () => void },
): Promise<void> {
  const addresses = nodes[node.self]?.addresses ?? [];
  const isMissing = async (address: string) => (await bindError(address, 0))?.code === "EADDRNOTAVAIL";
  const lacksAll = async () => (await Promise.all(addresses.map(isMissing))).every(Boolean);
  if (addresses.length === 0 || !(await lacksAll())) return;
  const reason = `waiting for the address ${addresses.join(" or ")}, which is not on this machine yet; ${repairAdvice(node)}`;
  await explainWait(node.config.runDir, reason, async () => {
    let remindAt = 0;
    while (await lacksAll()) {
      if (performance.now() >= remindAt) {
        logger.warn({ addresses }, reason);
        onWaiting();
        remindAt = performance.now() + REMINDER_MS;
      }
      await delay(POLL_MS, undefined, { signal });
    }
  });
}

/**
 * Waits for the address of a node that is recognized only by its address, and cannot tell its own name without it. It
 * waits only if the daemon has run here before, which rules out a file that was never meant for this machine. Rejects
 * with StateDirectoryInUse if another daemon is running.
 */
export async function waitUntilRecognized(config: QuorateConfig, path: string): Promise<void> {
  const first = findLocalNode(config, thisMachine());
  if (first.ok || !existsSync(join(config.stateDir, "epoch"))) return;
  const addresses = Object.values(config.membership.nodes).flatMap((node) => node.addresses);
  const reason =
    `waiting for the address of this node, one of ${addresses.join(", ")}: ${first.reason}; ` +
    repairAdvice({ file: { path } });
  // `quorated --stop` finds the daemon through its lock.
  using _lock = lockStateDirectory(config.stateDir);
  await explainWait(config.runDir, reason, async () => {
    process.stderr.write(`quorated: ${reason}\n`);
    notifyWaitingForAddress();
    while (!findLocalNode(config, thisMachine()).ok) await delay(POLL_MS);
  });
}
