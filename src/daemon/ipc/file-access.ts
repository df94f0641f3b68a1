/**
 * Access to managed files. A proxy's configuration can run code as root and read root's files, so only root may change
 * or read them, whatever the ACLs say. Other users see their paths, versions and states.
 */
import { type ManagedFile, mapFiles } from "../../core/cib/files/managed-files.js";
import type { Revision } from "../../core/cib/revisions/revision.js";
import { memoize } from "../../core/model/records.js";
import type { Request, RequestOf, Response } from "../../core/protocol/client-api.js";
import { type Caller, isRoot } from "./peer-credentials.js";

export type Refused = Extract<Response, { readonly kind: "refused" }>;

const ROOT_ONLY: Partial<Record<Request["kind"], string>> = {
  "restore-backup": "restore a backup",
  "roll-out-files": "change managed files",
  "unregister-files": "change managed files",
  "record-refused-renewal": "change managed files",
  "store-contents": "change managed files",
  "read-contents": "read managed files",
  // A push begins with this request, to compare the copies.
  "read-node-file": "read or change managed files",
  "stop-nodes": "stop a node",
  "withdraw-stop": "withdraw the stop of a node",
  "inspect-host": "inspect the programs of a node",
  "change-host": "change the programs of a node, accept a listener, or take an address from another server",
};

const HOST_QUERY_ACTIONS: Partial<Record<RequestOf<"inspect-host">["task"], string>> = {
  "test-alert": "test alerts",
  "try-driver": "run a driver",
  "try-fence-agent": "try a fence device",
  "inspect-disks": "test a disk",
};

/** Returns a refusal if the request is reserved for root and the caller is not root, and otherwise undefined. */
export function checkFileRequest(caller: Caller, request: Request): Refused | undefined {
  const action = (request.kind === "inspect-host" && HOST_QUERY_ACTIONS[request.task]) || ROOT_ONLY[request.kind];
  if (action === undefined || isRoot(caller)) return undefined;
  return { kind: "refused", code: "not-permitted", message: `only root may ${action}` };
}

/**
 * Returns the response without the hashes and template values of managed files, unless the caller is root. A hash would
 * let its reader test guesses at a key or a password offline. The values of a template are content.
 */
export function withoutFileHashes(caller: Caller, response: Response): Response {
  if (isRoot(caller)) return response;
  if (response.kind === "history") return { ...response, revisions: response.revisions.map(withoutHashes) };
  if (response.kind !== "state" || !response.state.revision.files) return response;
  return { ...response, state: { ...response.state, revision: withoutHashes(response.state.revision) } };
}

const withoutHashes = memoize((revision: Revision): Revision => {
  const withoutHash = ({ template: _, ...file }: ManagedFile) => ({ ...file, hash: "" });
  return revision.files ? { ...revision, files: mapFiles(revision.files, withoutHash) } : revision;
});
