/** Converts an agent's result to the core's operation outcome. */

import type { AgentResult } from "../../agents/agent-process.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { FailureDetails, OperationResult } from "../../core/protocol/host-io.js";

export function toOutcome(result: AgentResult): Pick<OperationResult, "kind" | "rc"> & FailureDetails {
  switch (result.kind) {
    case "exited":
      return { kind: "exited", rc: result.rc, ...result.details };
    case "signalled":
    case "timed-out":
      // A signal from outside is a generic error. Only our own timeout counts as timed out.
      return { kind: result.kind === "timed-out" ? "timed-out" : "exited", rc: OcfRc.error };
    case "not-run":
      return { kind: "not-run", rc: notRunRc(result.code), ...(result.shortage && { shortage: result.shortage }) };
  }
}

function notRunRc(code: string): number {
  if (code === "ENOENT" || code === "ENOTDIR") return OcfRc.notInstalled;
  return code === "EACCES" || code === "EPERM" ? OcfRc.insufficientPrivileges : OcfRc.error;
}
