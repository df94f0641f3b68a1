/** The host's part of the readiness tests: chooses how to check a resource, and checks the node as a whole. */
import { access, constants, statfs } from "node:fs/promises";
import type { AgentMetadata } from "../../agents/metadata.js";
import { errorSummary } from "../../core/model/invariant.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { ReadinessResult } from "../../core/protocol/host-io.js";

const MIN_FREE_BYTES = 100e6;

/** The result if there is no way to check. */
export const UNCHECKED: ReadinessResult = { method: "none", kind: "exited", rc: OcfRc.ok, exitReason: "" };

/** Returns the best check that an OCF agent advertises. */
export function checkMethod(metadata: AgentMetadata | undefined): ReadinessResult["method"] {
  const methods = ["ready", "validate-all"] as const;
  return methods.find((method) => metadata?.actions.some(({ name }) => name === method)) ?? "none";
}

export function notInstalled(exitReason: string): ReadinessResult {
  return { method: "none", kind: "not-run", rc: OcfRc.notInstalled, exitReason };
}

/**
 * Returns the readiness of the node itself. It is at worst degraded, because a node with a full disk can still run
 * resources. The status has room for one exposed path.
 */
export async function checkWholeNode(stateDirectory: string, exposures: readonly string[]): Promise<ReadinessResult> {
  const exitReason = (await findDiskProblem(stateDirectory)) || (exposures[0] ?? "");
  return { method: "ready", kind: "exited", rc: exitReason ? OcfRc.degraded : OcfRc.ok, exitReason };
}

async function findDiskProblem(directory: string): Promise<string> {
  try {
    await access(directory, constants.W_OK);
    const { bavail, bsize, files, ffree } = await statfs(directory);
    if (files > 0 && ffree === 0) return `no free inodes in ${directory}, so changes cannot be saved`;
    // Without the exact amount, the status does not change at every check.
    return bavail * bsize >= MIN_FREE_BYTES
      ? ""
      : `less than ${MIN_FREE_BYTES / 1e6} MB free in ${directory}; changes cannot be saved once the disk is full`;
  } catch (error) {
    return `cannot write to ${directory}: ${errorSummary(error)}`;
  }
}
