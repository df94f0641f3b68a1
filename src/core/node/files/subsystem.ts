/** Installs managed files and reloads resources. The DC drives rollouts, and keeps resources off outdated nodes. */

import type { Subsystem } from "../context/subsystem.js";
import type { NodeState } from "./context.js";
import { handleFileTaskResult, inspectFilesNow, updateFiles } from "./member.js";
import { markOutdatedNodes } from "./outdated-nodes.js";
import { handleReloadResult, queueReload } from "./reload.js";
import { finishFileRead, startFileRead } from "./remote-reads.js";
import { handleFileReport } from "./report.js";
import { handleReloaded } from "./requests.js";
import { advanceRollout } from "./rollout.js";
import { INITIAL_FILES_DC_STATE, INITIAL_FILES_STATE } from "./state.js";

export const FILES = {
  name: "files",

  initialState: () => INITIAL_FILES_STATE,
  initialDcState: () => INITIAL_FILES_DC_STATE,
  inputs: {
    "file-task-finished": (context, { correlationId, result }) => {
      finishFileRead(context, correlationId, result);
      handleFileTaskResult(context, correlationId, result);
    },
    "operation-finished": (context, { correlationId, result }) => handleReloadResult(context, correlationId, result),
  },
  messagesFromDc: {
    "check-readiness": inspectFilesNow,
    "read-file": startFileRead,
    reload: (context, { resource, view, id }) => queueReload(context, resource, { view, id }),
  },
  messagesToDc: {
    "file-report": (context, { report }, from) => handleFileReport(context, from.node, report),
    reloaded: (context, { id, error }, from) => handleReloaded(context, from.node, id, error),
  },
  reconcile(context) {
    if (context.state.dc?.phase !== "ready") return;
    markOutdatedNodes(context);
    advanceRollout(context);
  },
  finish: updateFiles,
} as const satisfies Subsystem<NodeState>;
