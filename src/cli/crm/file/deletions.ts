/** Asks before a rollout deletes a file whose loss nothing would test. The file may be missing by accident. */

import { type FileUpdate, findFile, type ManagedFile } from "../../../core/cib/files/managed-files.js";
import type { SurveyedCertificate } from "../../../core/health/survey/survey.js";
import type { ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { Confirmation } from "../../operations/pending-changes.js";
import type { Session } from "../../operations/session.js";
import { surveyBaseline } from "./canary.js";
import { listProxies } from "./inputs.js";
import { managedFiles } from "./paths.js";

/** Returns the question, or undefined if the updates delete no such file. */
export async function confirmDeletions(
  session: Session,
  state: ClusterState,
  updates: readonly FileUpdate[],
): Promise<Confirmation | undefined> {
  const deleted = updates
    .filter(({ data }) => data?.special?.kind === "deleted")
    .flatMap(({ path }) => findFile(managedFiles(state), path) ?? []);
  const skipsCanary = session.options.noUndo === true;
  const request = { kind: "roll-out-files", id: "preview", files: updates, skipsCanary, comment: "" } as const;
  const hasCertificate = deleted.some(({ expires }) => expires !== undefined);
  const baseline = hasCertificate ? await surveyBaseline(session, state, request) : undefined;
  const untested = findUntestedDeletions(deleted, listProxies(state), baseline?.survey?.certificates ?? []);
  return untested.length > 0 ? { question: `Do you want to delete ${untested.join(", ")} on all nodes` } : undefined;
}

/**
 * Returns the paths whose deletion neither a validation nor the canary test would judge. A proxy does not start without
 * a file that it names, but may load a whole directory of certificates. The test notices only the loss of those `shown`.
 */
export function findUntestedDeletions(
  deleted: readonly ManagedFile[],
  proxies: readonly ResourceId[],
  shown: readonly Pick<SurveyedCertificate, "validTo">[],
): string[] {
  const isTested = ({ expires, resources }: ManagedFile) =>
    resources.some((id) => proxies.includes(id)) &&
    (expires === undefined || shown.some(({ validTo }) => validTo === expires));
  return deleted.filter((file) => !isTested(file)).map(({ path }) => path);
}
