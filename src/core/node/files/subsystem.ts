/** Installs managed files and reloads resources. The DC drives rollouts, and keeps resources off outdated nodes. */

import { newestRevision } from "../context/queries.js";
import type { Subsystem } from "../context/subsystem.js";
import { handleSurvey, surveyDeadline } from "./canary.js";
import { handleChunks, handleContentTaskResult, handleDemand, hasContentWork, noteCommitted } from "./contents.js";
import { announceCommittedFiles } from "./distribution.js";
import { handleFileTaskResult, inspectFilesNow, updateFiles } from "./member.js";
import { markOutdatedNodes } from "./outdated-nodes.js";
import { handleReloadResult } from "./reload.js";
import { handleFileReport } from "./report.js";
import { handleReloaded } from "./requests.js";
import { advanceRollout } from "./rollout.js";
import { finishServedTask, serve } from "./served-tasks.js";
import { INITIAL_FILES_DC_STATE, INITIAL_FILES_STATE, type NodeState } from "./state.js";

export const FILES = {
  name: "files",

  initialState: () => INITIAL_FILES_STATE,
  initialDcState: () => INITIAL_FILES_DC_STATE,
  inputs: {
    "file-task-finished": (context, { correlationId, result }) => {
      finishServedTask(context, correlationId, result);
      handleContentTaskResult(context, correlationId, result);
      handleFileTaskResult(context, correlationId, result);
    },
    "servers-surveyed": (context, { correlationId, survey }) => handleSurvey(context, correlationId, survey),
    "operation-finished": (context, { correlationId, result }) => handleReloadResult(context, correlationId, result),
  },
  messages: {
    "fetch-chunks": (context, { view, id, chunks }, { node }) =>
      serve(context, { kind: "member", view, node, id }, { kind: "read-chunks", chunks }),
    chunks: handleChunks,
  },
  messagesFromDc: {
    "check-readiness": inspectFilesNow,
    "read-file": (context, { view, node, id, path }) =>
      serve(context, { kind: "relayed", view, client: { node, id } }, { kind: "read", path }),
    "obtain-contents": handleDemand,
    "files-committed": noteCommitted,
  },
  messagesToDc: {
    "file-report": (context, { report }, from) => handleFileReport(context, from.node, report),
    reloaded: (context, { id, error }, from) => handleReloaded(context, from.node, id, error),
  },
  reconcile(context) {
    if (context.state.dc?.phase !== "ready") return;
    markOutdatedNodes(context);
    advanceRollout(context);
    announceCommittedFiles(context);
  },
  finish: updateFiles,
  deadline: surveyDeadline,
  polls: (state) =>
    newestRevision(state).files !== undefined || state.files.record !== undefined || hasContentWork(state),
} as const satisfies Subsystem<NodeState>;
