/**
 * The checks around `crm cluster restart`. The daemon cannot refuse a restart itself, because systemd is waiting for
 * its exit.
 */
import { memberNames } from "../../../core/cluster/membership/view.js";
import { strandedMembers } from "../../../core/cluster/quorum/stranded-members.js";
import type { Millis } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { commandFailed } from "../../common/command-error.js";
import { waitForState } from "../../operations/changes/wait.js";
import type { Session } from "../../operations/session.js";

/** Long enough for another node to finish its own restart. */
const WAIT_MS: Millis = 60_000;
const REJOIN_TIMEOUT_MS: Millis = 30_000;

/** Refuses a restart that would get this node fenced, or stop all resources. `before` is the current state. */
export async function requireSafeRestart(session: Session, before: ClusterState): Promise<void> {
  const keyProblem = findKeyProblem(before);
  if (keyProblem) throw commandFailed(`not restarted: ${keyProblem}`);
  const obstacle = findRestartObstacle(before);
  if (obstacle === undefined) return;
  session.info(`${obstacle}; waiting up to ${WAIT_MS / 1000} s for more nodes`);
  const refusal =
    `not restarted: ${obstacle}. Start the offline nodes first, ` +
    "or run `crm cluster stop` and `crm cluster start`, which stops all resources";
  await waitForState(session, WAIT_MS, refusal, (state) =>
    state.view && findRestartObstacle(state) === undefined ? state : undefined,
  );
}

/**
 * Returns the message about a mismatch of this node's key file, if any. A node that is alone gets none, because it may
 * be restarting in order to correct its key.
 */
export function findKeyProblem(state: ClusterState): string | undefined {
  if (!hasPeers(state)) return undefined;
  return state.mismatches?.find(({ node, setting }) => node === state.self && setting === "key-file")?.message;
}

/**
 * Waits until a restarted node that had peers has quorum or a peer again. A daemon that cannot reach its peers forms a
 * view by itself, so being a member is not enough.
 */
export async function waitUntilRejoined(session: Session, before: ClusterState): Promise<void> {
  if (!hasPeers(before)) return;
  const failure = `${before.self} has restarted but cannot reach the other nodes, which may fence it; see \`crm status\``;
  await waitForState(session, REJOIN_TIMEOUT_MS, failure, (state) =>
    state.quorate || hasPeers(state) ? state : undefined,
  );
}

function hasPeers({ view }: ClusterState): boolean {
  return memberNames(view).length > 1;
}

export function findRestartObstacle(state: ClusterState): string | undefined {
  const { self, view, quorate, status, membership, witness } = state;
  if (!view || !quorate) return undefined;
  const stranded = strandedMembers({
    members: memberNames(view),
    leaving: [self],
    status,
    config: membership,
    // `grantedVotes` is 0 while the members have quorum by themselves.
    witnessVotes: witness && witness.contact !== "silent" ? witness.maxVotes : 0,
  });
  if (stranded.length === 0) return undefined;
  return `without ${self}, ${stranded.join(", ")} would lose quorum, which watchdog fencing does not tolerate`;
}
