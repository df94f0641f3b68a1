/**
 * Access to managed files. A proxy's configuration can run code as root and read root's files, so only root may change
 * or read them, whatever the ACLs say. Other users see their paths, versions and states.
 */
import { findFile, type ManagedFile, mapFiles } from "../../core/cib/managed-files.js";
import type { Revision } from "../../core/cib/revision.js";
import { memoize } from "../../core/model/records.js";
import type { Request, Response } from "../../core/protocol/client-api.js";
import { containsPrivateKey, contentHash } from "../../formats/managed-files/content.js";
import { type Caller, isRoot } from "./peer-credentials.js";

type Refused = Extract<Response, { readonly kind: "refused" }>;

/** Undefined if the request may go on. Also makes the checks of the content that the core cannot make. */
export function checkFileRequest(caller: Caller, request: Request, current: () => Revision): Refused | undefined {
  if (request.kind === "restore-backup" && !isRoot(caller))
    return { kind: "refused", code: "not-permitted", message: "only root may restore a backup" };
  const isRead = request.kind === "get-file" || request.kind === "read-node-file";
  if (request.kind !== "roll-out-files" && request.kind !== "unregister-files" && !isRead) return undefined;
  if (!isRoot(caller)) {
    const action = isRead ? "read" : "change";
    return { kind: "refused", code: "not-permitted", message: `only root may ${action} managed files` };
  }
  for (const { path, data, settings } of request.kind === "roll-out-files" ? request.files : []) {
    if (!data) continue;
    const content = Buffer.from(data.content, "base64");
    if (contentHash(content) !== data.hash) return invalid(`the content of ${path} does not match its hash`);
    if (containsPrivateKey(content) && !(settings ?? findFile(current().files?.current ?? [], path))?.secret)
      return invalid(`${path} contains a private key, so it must be registered as secret`);
  }
  return undefined;
}

/** A hash would let its reader test guesses at a key or a password offline. */
export function withoutFileHashes(caller: Caller, response: Response): Response {
  if (isRoot(caller)) return response;
  if (response.kind === "history") return { ...response, revisions: response.revisions.map(withoutHashes) };
  if (response.kind !== "state" || !response.state.revision.files) return response;
  return { ...response, state: { ...response.state, revision: withoutHashes(response.state.revision) } };
}

const withoutHashes = memoize((revision: Revision): Revision => {
  const withoutHash = (file: ManagedFile) => ({ ...file, content: "", hash: "" });
  return revision.files ? { ...revision, files: mapFiles(revision.files, withoutHash) } : revision;
});

function invalid(message: string): Refused {
  return { kind: "refused", code: "invalid", message };
}
