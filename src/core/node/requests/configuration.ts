/** Requests that write a revision of the resource configuration. */

import { findDriverChange } from "../../access/provider-drivers.js";
import { providerAddresses } from "../../cib/addresses/provider-addresses.js";
import type { Configuration } from "../../cib/configuration.js";
import { applyEdit } from "../../cib/editing/edits.js";
import { followRenames } from "../../cib/files/file-changes.js";
import { type ManagedFiles, NO_FILES } from "../../cib/files/managed-files.js";
import { findReintroducedParameter } from "../../cib/migrations/removed-parameters.js";
import { compareVersions, formatVersion, type Revision } from "../../cib/revisions/revision.js";
import {
  addSecrets,
  changeSecret,
  lookUpSecret,
  referencedSecrets,
  secretNames,
  withSecretValues,
} from "../../cib/secrets/secret-values.js";
import { limitIssues } from "../../cib/validation/limits.js";
import { sortedKeys } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import type { QueuedRequest, Request } from "../../protocol/client-api.js";
import {
  confirmCurrentRevision,
  findChangeObstacle,
  proposeChange,
  type RevisionDraft,
  validateRevision,
} from "../config/commit.js";
import { targetToken, witnessTimingError } from "../config/timing.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { panicConfigError } from "../fencer/fence-reaction.js";
import { watchdogConfigError } from "../fencer/watchdog.js";
import { newLeaseError } from "../leases/new-leases.js";
import { findFeatureObstacle } from "../peers/compatibility.js";
import { awaitsFirstConfiguration } from "../peers/node-file.js";
import { prepareTicketsFor } from "../tickets/requests.js";
import { requestClient } from "./common.js";
import type { StepContext } from "./state.js";

export function replaceConfiguration(
  context: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "replace-configuration" }>,
): Refusal | undefined {
  const { version, secrets: stored } = context.dc.replication.revision;
  if (request.base && compareVersions(request.base, version) !== 0) {
    const versions = `revision ${formatVersion(request.base)}, now ${formatVersion(version)}`;
    const message = `the configuration has changed since it was read (${versions}): reload it and try again`;
    return { code: "conflict", message };
  }
  const secrets = addSecrets(stored, request.secrets);
  return writeConfiguration(context, queued, { ...request, ...(secrets && { secrets }) });
}

export function restoreBackup(
  context: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "restore-backup" }>,
): Refusal | undefined {
  const existingFiles = context.dc.replication.revision.files;
  if (existingFiles?.rollout)
    return { code: "conflict", message: "a rollout of managed files is in progress: try again when it has finished" };
  return writeConfiguration(context, queued, { ...request, files: request.files ?? (existingFiles && NO_FILES) });
}

export function editConfiguration(
  context: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "edit" }>,
): Refusal | undefined {
  const nodes = sortedKeys(context.state.nodeIds);
  const edited = applyEdit(context.dc.replication.revision.configuration, request.edit, nodes);
  if (edited.kind === "refused") return { code: edited.code, message: edited.message };
  if (edited.configuration === context.dc.replication.revision.configuration)
    return confirmCurrentRevision(context, requestClient(queued), edited.message);
  return writeConfiguration(
    context,
    queued,
    { configuration: edited.configuration, comment: request.comment },
    edited.message,
  );
}

export function updateSecret(
  context: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "change-secret" }>,
): Refusal | undefined {
  const changed = changeSecret(context.dc.replication.revision, request);
  if (changed.kind === "refused") return { code: changed.code, message: changed.message };
  return writeConfiguration(context, queued, { ...changed, comment: request.comment }, changed.message);
}

function filesAfterChange({ files, configuration }: Revision, changed: Configuration): ManagedFiles | undefined {
  return files && followRenames(files, configuration, changed);
}

function writeConfiguration(
  context: StepContext,
  queued: QueuedRequest,
  content: Pick<RevisionDraft, "configuration" | "comment" | "secrets" | "files" | "applied" | "restores">,
  message = "",
): Refusal | undefined {
  const current = context.dc.replication.revision;
  const { configuration, comment, applied, restores } = content;
  const secrets = content.secrets ?? current.secrets;
  const files = content.files ?? filesAfterChange(current, configuration);
  // The DC decides this, because the replica of the client's node may be out of date.
  const reserved = queued.author === "root" ? undefined : findDriverChange(current.configuration, configuration);
  if (reserved) return { code: "not-permitted", message: `only root may ${reserved}` };
  const obstacle = findChangeObstacle(context, configuration);
  if (obstacle) return { code: "no-quorum", message: `cannot change the configuration: ${obstacle}` };
  // Any first revision takes the place of quorate.yaml, so it must come from a file or a backup.
  if (awaitsFirstConfiguration(context.state) && !applied && queued.request.kind !== "restore-backup") {
    const message = "cannot change the configuration before quorate.yaml is loaded; for the reason, run: crm status";
    return { code: "failed", message };
  }
  const refusal = checkConfiguration(context, configuration, secrets);
  if (refusal) return refusal;
  const { membership, previousMembership } = current;
  const client = requestClient(queued);
  const draft = {
    requestId: queued.request.attempt?.id,
    author: queued.author,
    comment,
    configuration,
    ...(secrets ? { secrets } : {}),
    ...(files && { files }),
    applied,
    ...(restores && { restores }),
    membership,
    previousMembership,
  };
  const featureObstacle = findFeatureObstacle(context, draft);
  if (featureObstacle) return { code: "invalid", message: featureObstacle };
  const ticketRefusal = prepareTicketsFor(context, configuration);
  if (ticketRefusal) return ticketRefusal;
  proposeChange(context, client, draft, message);
  return undefined;
}

/** Returns why the cluster cannot use this configuration, or undefined. */
export function checkConfiguration(
  context: StepContext,
  configuration: Configuration,
  secrets: Revision["secrets"],
): Refusal | undefined {
  const nodeCount = Object.keys(context.state.nodeIds).length;
  const [limitIssue] = limitIssues(withSecretValues({ configuration, ...(secrets && { secrets }) }), nodeCount);
  if (limitIssue) return { code: "invalid", message: limitIssue.message };
  const reintroduced = findReintroducedParameter(context.dc.replication.revision.configuration, configuration);
  if (reintroduced) return { code: "invalid", message: reintroduced };
  const validationError = validateRevision(context, configuration, context.state.membershipConfig);
  if (validationError) return validationError;
  const tokenless = providerAddresses(configuration).find(
    ({ id }) => secretNames(configuration, id).includes("token") && lookUpSecret(secrets, id, "token") === undefined,
  );
  if (tokenless) {
    const message = `the cluster has no token for ${tokenless.id}: give its set-up the option token-file`;
    return { code: "invalid", message };
  }
  const { missing } = referencedSecrets(configuration, secrets);
  if (missing !== undefined) {
    const message =
      `${missing} refers to a secret that is not stored in this cluster: ` +
      "give the parameter its real value, then run `crm resource secret RESOURCE stash PARAMETER`";
    return { code: "invalid", message };
  }
  const tokenMs = targetToken(context.state, configuration);
  const fencingError =
    watchdogConfigError(context, configuration, tokenMs) ??
    panicConfigError(context, configuration) ??
    newLeaseError(currentSchedulerInput(context), configuration);
  const error = fencingError ?? witnessTimingError(context.state, tokenMs);
  return error ? { code: "invalid", message: error } : undefined;
}
