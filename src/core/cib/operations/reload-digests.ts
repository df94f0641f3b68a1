/**
 * Updates a resource's operation history after a reload, as if the resource had been started with the new parameters.
 * Only the digests change.
 */
import { OcfRc } from "../../model/ocf.js";
import { type NodeStatus, type OperationRecord, operationKey } from "../status.js";

type Operations = NodeStatus["operations"];

/** The operations whose records can carry the current digest, in order of preference. */
const DIGEST_OPERATIONS = ["start", "migrate_from", "monitor"] as const;
/** Operations whose digests are also outdated by a reload. */
const ROLE_OPERATIONS = ["promote", "demote"] as const;

/** Returns whether the record is a successful `reload-agent` operation. */
export function isReload({ operation, outcome, rc }: OperationRecord): boolean {
  return operation === "reload-agent" && outcome === "complete" && rc === OcfRc.ok;
}

/** Copies the reload's digests to the record of the operation that started the resource, and clears the others. */
export function applyReload(operations: Operations, reload: OperationRecord): Operations {
  const { resource, digest, restartDigest, restartNames } = reload;
  const keys = [...DIGEST_OPERATIONS, ...ROLE_OPERATIONS].map((operation) => operationKey(resource, operation, 0));
  const existingKeys = keys.filter((key) => operations[key]);
  const updatedEntries = existingKeys.map((key, index) => {
    const { restartDigest: _digest, restartNames: _names, ...record } = operations[key] as OperationRecord;
    const digests = index === 0 ? { digest, restartDigest, restartNames } : { digest: "" };
    return [key, { ...record, ...digests }] as const;
  });
  return { ...operations, ...Object.fromEntries(updatedEntries) };
}
