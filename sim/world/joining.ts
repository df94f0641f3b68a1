/** The steps of `crm cluster token` and `crm cluster join` that happen outside the core. */

import type { MembershipConfig } from "../../src/core/cib/membership/membership-config.js";
import {
  DEFAULT_TOKEN_TTL_MS,
  type JoiningNode,
  membershipAfterJoin,
} from "../../src/core/cluster/joining/admission.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { ClusterState, CredentialChange } from "../../src/core/protocol/client-api.js";
import type { FileContent } from "../../src/core/protocol/host-io.js";
import type { World } from "./world.js";

/** Creates and redeems a join token on `member`, and writes the machine's files. Its daemon must not be running. */
export function redeemJoinToken<State>(world: World<State>, member: ClusterState, joiner: JoiningNode): void {
  const id = String(world.trace.length).padStart(12, "0");
  const send = (comment: string, change: CredentialChange) =>
    world.request(member.self, comment, { kind: "change-credentials", change, comment });
  send("token", { kind: "create-token", id, secret: "0".repeat(32), ttlMs: DEFAULT_TOKEN_TTL_MS, maxUses: 1 });
  send(`join ${joiner.node}`, { kind: "redeem-token", id, ...joiner });
  installNode(world, joiner.node, membershipAfterJoin(member.membership, joiner));
}

/** Gives a machine an empty state directory and a quorate.yaml, which cannot express the DC's adjustments. */
export function installNode<State>(
  world: World<State>,
  node: NodeName,
  { adjustments: _, ...membership }: MembershipConfig,
  content?: FileContent,
): void {
  world.corruptDisk(node, (disk) => disk.wipe());
  world.nodeFiles.set(node, { membership, content });
}
