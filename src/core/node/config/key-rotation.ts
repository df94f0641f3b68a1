/**
 * Online rotation of the cluster key, in three revisions:
 *
 *     phase       nodes send with   nodes accept   before the next phase, the witness
 *     staged      old               old, new       accepts old and new
 *     activated   new               old, new       accepts only new
 *     retired     new               new
 *
 * Nodes in adjacent phases can communicate. The DC starts a phase only when every configured node, not just a quorum,
 * has the previous one on disk. No crash, partition or failed write can therefore leave two nodes more than one phase
 * apart, and any later DC continues from the newest revision. Only nodes that an administrator has explicitly excluded
 * are left behind.
 */

import {
  type ClusterKey,
  type ClusterKeys,
  type Credentials,
  isRotating,
  knownKeys,
  resolveKeyring,
  WITNESS,
} from "../../cib/membership/credentials.js";
import { isEtcdWitness } from "../../cib/membership/membership-config.js";
import { credentialsOf } from "../../cib/revisions/revision.js";
import { actingView } from "../../cluster/membership/membership.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import { sortedKeys } from "../../model/names.js";
import { type Cause, cause } from "../../model/trace.js";
import type { ClusterState } from "../../protocol/client-api.js";
import type { WitnessKeyUpdate } from "../../protocol/host-io.js";
import { currentMembershipConfig, newestRevision } from "../context/queries.js";
import { hasOnDisk } from "../replication/history-sync.js";
import type { NodeState, StepContext } from "./state.js";
import { setConfigState } from "./writer.js";

const WITNESS_RETRY_MS = 1000;
const MAX_RETIRED_KEYS = 32;

export interface CredentialUpdate {
  readonly cause: Cause;
  readonly credentials: Credentials;
}

/** Sends the host the keyring of the newest revision, if it has changed. Runs on every node. */
export function updateKeyring(context: StepContext): void {
  const stored = newestRevision(context.state).credentials?.keys;
  const { keys } = context.state.config;
  if (!stored && !keys.ring.alternate) return;
  const ring = resolveKeyring(stored, keys.ring.current);
  if (deepEqual(ring, keys.ring)) return;
  setConfigState(context, { keys: { ...keys, ring } });
  context.emit({ kind: "keyring", keyring: ring });
}

/** Returns the nodes, and `WITNESS`, that cannot be given a new key now. */
export function offlineParticipants(state: NodeState): readonly string[] {
  const { nodes, quorum } = currentMembershipConfig(state);
  const members = memberNames(actingView(state.membership));
  const offline = sortedKeys(nodes).filter((node) => !members.includes(node));
  return quorum.witness && !isEtcdWitness(quorum.witness) && state.quorum.witness.lastError
    ? [...offline, WITNESS]
    : offline;
}

export function rotationStatus(state: NodeState): Pick<ClusterState, "keyRotation"> {
  const credentials = credentialsOf(newestRevision(state));
  if (!isRotating(credentials)) return {};
  const waitingFor = offlineParticipants(state).filter((name) => !credentials.excluded.includes(name));
  return { keyRotation: { waitingFor } };
}

/** Returns the next rotation phase if it may start now; otherwise requests what is missing. DC only. */
export function advanceRotation(context: StepContext, credentials: Credentials): CredentialUpdate | undefined {
  if (!isRotating(credentials) || !isOnAllDisks(context, credentials)) return undefined;
  updateKeyring(context);
  const { keys } = credentials;
  // If an administrator has replaced the key files, the stored phase is obsolete.
  if (!keys || !knownKeys(keys).includes(context.state.config.keys.ring.current))
    return stageNewKey(context, credentials);
  const { current, next, previous, retired } = keys;
  if (next) {
    if (!updateWitness(context, credentials, "stage", next)) return undefined;
    return buildRotationUpdate(2, "new key activated", credentials, { current: next, previous: current, retired });
  }
  if (!previous) return stageNewKey(context, credentials);
  if (!updateWitness(context, credentials, "commit", current)) return undefined;
  const excluded = credentials.rotationRequested ? credentials.excluded : [];
  return buildRotationUpdate(
    3,
    "old key retired",
    { ...credentials, excluded },
    { current, retired: [...retired, previous] },
  );
}

function buildRotationUpdate(
  step: number,
  description: string,
  credentials: Credentials,
  keys: ClusterKeys,
): CredentialUpdate {
  return {
    cause: cause("key-rotation", [step], `key rotation, step ${step} of 3: ${description}`),
    credentials: { ...credentials, keys },
  };
}

function isOnAllDisks(context: StepContext, { excluded }: Credentials): boolean {
  const members = memberNames(context.dc.view);
  return sortedKeys(currentMembershipConfig(context.state).nodes).every((node) =>
    members.includes(node)
      ? hasOnDisk(context, node, context.dc.replication.revision.version)
      : excluded.includes(node),
  );
}

function stageNewKey(context: StepContext, credentials: Credentials): CredentialUpdate | undefined {
  const { ring, generated } = context.state.config.keys;
  if (!generated) {
    setConfigState(context, { keys: { ring, generated: {} } });
    context.emit({ kind: "generate-key" });
  }
  if (!generated?.key) return undefined;
  setConfigState(context, { keys: { ring } });
  const oldKeys = knownKeys(credentials.keys).filter((key) => key !== ring.current);
  // The first key is always kept: a read-only key file, or configuration management, may still have it.
  const retired = oldKeys.filter((_, index) => index === 0 || index > oldKeys.length - MAX_RETIRED_KEYS);
  const keys = { current: ring.current, next: generated.key, retired };
  return buildRotationUpdate(1, "new key staged", { ...credentials, rotationRequested: false }, keys);
}

export function onKeyGenerated(context: StepContext, key: ClusterKey): void {
  setConfigState(context, { keys: { ...context.state.config.keys, generated: { key } } });
}

/**
 * Sends the key update to the witness if that is due. Returns true once the witness has stored it, or if the rotation
 * does not involve a witness.
 */
function updateWitness(
  context: StepContext,
  { excluded }: Credentials,
  action: WitnessKeyUpdate["action"],
  key: ClusterKey,
): boolean {
  const { witness } = currentMembershipConfig(context.state).quorum;
  if (!witness || isEtcdWitness(witness) || excluded.includes(WITNESS)) return true;
  const update = { witness, action, key };
  const lastUpdate = context.state.config.keys.witness;
  const isRetryDue = lastUpdate?.retryAt !== undefined && lastUpdate.retryAt <= context.now.mono;
  if (lastUpdate && deepEqual(lastUpdate.update, update) && !isRetryDue) return lastUpdate.stored;
  const correlationId = context.allocateCorrelationId();
  setConfigState(context, {
    keys: { ...context.state.config.keys, witness: { update, correlationId, stored: false } },
  });
  context.emit({ kind: "update-witness-key", correlationId, update });
  return false;
}

export function onWitnessKeyUpdated(context: StepContext, correlationId: number, stored: boolean): void {
  const { keys } = context.state.config;
  if (keys.witness?.correlationId !== correlationId) return;
  const outcome = stored ? { stored } : { retryAt: context.now.mono + WITNESS_RETRY_MS };
  setConfigState(context, { keys: { ...keys, witness: { ...keys.witness, ...outcome } } });
}
