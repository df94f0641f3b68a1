/** Refuses a restart that would stop all resources. The daemon cannot refuse, because systemd is waiting for its exit. */
import { memberNames } from "../../../core/membership/view.js";
import type { Millis } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { strandedMembers } from "../../../core/quorum/stranded-members.js";
import { waitForState } from "../../operations/fence.js";
import type { Session } from "../../operations/session.js";

/** Long enough for another node to finish its own restart. */
const WAIT_MS: Millis = 60_000;

export async function requireSafeRestart(session: Session): Promise<void> {
  const obstacle = findRestartObstacle(await session.liveState());
  if (obstacle === undefined) return;
  session.info(`${obstacle}; waiting up to ${WAIT_MS / 1000} s for more nodes`);
  const refusal =
    `not restarted: ${obstacle}. Start the offline nodes first, ` +
    "or run `crm cluster stop` and `crm cluster start`, which stops all resources";
  await waitForState(session.states(), WAIT_MS, refusal, (state) =>
    state.view && findRestartObstacle(state) === undefined ? state : undefined,
  );
}

export function findRestartObstacle(state: ClusterState): string | undefined {
  const { self, view, quorate, status, layout, witness } = state;
  if (!view || !quorate) return undefined;
  const stranded = strandedMembers({
    members: memberNames(view),
    leaving: [self],
    status,
    config: layout,
    // `grantedVotes` is 0 while the members have quorum by themselves.
    witnessVotes: witness && witness.contact !== "silent" ? witness.maxVotes : 0,
  });
  if (stranded.length === 0) return undefined;
  return `without ${self}, ${stranded.join(", ")} would lose quorum, which watchdog fencing does not tolerate`;
}
