/** Holds the status replica and the revisions. The DC broadcasts changes and collects acknowledgements. */

import { findRevision } from "../../cib/revisions/history.js";
import { replyToClient } from "../context/reply.js";
import type { Subsystem } from "../context/subsystem.js";
import { replicationDeadline } from "./broadcast.js";
import {
  handleHistorySyncTimer,
  historySyncDeadline,
  onRevisionFetched,
  onRevisionTransferred,
} from "./history-sync.js";
import { onRevisionPersisted, recordRevisionWrite, writeRevision } from "./revision-store.js";
import { initialReplicationDcState, initialReplicationState, type NodeState } from "./state.js";
import { onRecoveryAcknowledged, onRecoveryPersisted, persistRecovery } from "./state-recovery.js";
import { setReplicationState } from "./writer.js";

export const REPLICATION = {
  name: "replication",

  initialState: (_, disk) => initialReplicationState(disk),
  initialDcState: initialReplicationDcState,
  inputs: {
    time(context) {
      if (context.state.dc?.phase === "ready") handleHistorySyncTimer(context);
    },
  },
  messagesFromDc: {
    "fetch-revision"(context, { view, version }) {
      const revision = findRevision(context.state.revisions, version);
      if (revision) context.send([view.node], { kind: "revision", view, revision });
    },
    "fetch-status": (context, { view }) =>
      context.send([view.node], { kind: "status", view, status: context.state.status }),
    "write-revision": writeRevision,
    recovered: persistRecovery,
  },
  writes: {
    // A recovery that was being written has completed before this write.
    unsynchronised: (context) => setReplicationState(context, { storageHealth: "empty" }),
    revision: onRevisionPersisted,
    recovered: onRecoveryPersisted,
    fetched(context, { view, revision }, error) {
      recordRevisionWrite(context, revision, error);
      if (context.isActiveView(view) && context.state.dc) onRevisionFetched(context, revision.version);
    },
  },
  continuations: {
    reply: (context, { to, message }) => replyToClient(context, to, { kind: "done", message }),
    recovered: (context, { to }, error) => onRecoveryAcknowledged(context, to, error),
    "history-sync": (context, { to, version }) => onRevisionTransferred(context, to, version),
  },
  deadline: ({ dc }, now) =>
    dc ? Math.min(replicationDeadline(dc.replication.pendingBroadcasts), historySyncDeadline(dc, now)) : Infinity,
  hasVisibleChange: (a, b) => a.status !== b.status || a.revisions !== b.revisions,
} as const satisfies Subsystem<NodeState>;
