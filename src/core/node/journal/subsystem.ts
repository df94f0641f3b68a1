/** Stores journal entries and raises alerts. The DC numbers and distributes the entries. */

import type { Subsystem } from "../context/subsystem.js";
import { handleAlertResult } from "./alerts.js";
import { journalLocalRefusal } from "./dc-events.js";
import {
  JOURNAL_MESSAGES,
  onJournalWritten,
  recordLocalEvent,
  sendJournalIfDue,
  writeJournalIfDue,
} from "./replication.js";
import { INITIAL_JOURNAL_DC_STATE, initialJournalState, type NodeState } from "./state.js";
import { deliverMessages, deliveryDeadline, handleDeliveryResult, journalMessage } from "./verdicts.js";

export const JOURNAL = {
  name: "journal",

  initialState: (_, disk, now) => initialJournalState(disk, now),
  initialDcState: () => INITIAL_JOURNAL_DC_STATE,
  inputs: {
    time(context) {
      writeJournalIfDue(context);
      if (context.state.dc) sendJournalIfDue(context);
    },
    "alert-finished"(context, { result }) {
      handleAlertResult(context, result);
      handleDeliveryResult(context, result);
    },
    "verdict-changed": journalMessage,
    refused: journalLocalRefusal,
    "worker-failed"(context, { reason }) {
      const message = `the daemon on ${context.self} replaces a worker process: ${reason}`;
      recordLocalEvent(context, { kind: "fault", peer: context.self, message });
    },
  },
  messages: JOURNAL_MESSAGES,
  writes: { journal: (context, _, error) => onJournalWritten(context, error) },
  reconcile: deliverMessages,
  deadline: deliveryDeadline,
} as const satisfies Subsystem<NodeState>;
