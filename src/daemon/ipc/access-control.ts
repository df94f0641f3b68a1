/**
 * Enforces access control lists (core/access/rules.ts) on the requests and responses of local clients.
 *
 * A restricted user's change is applied here and forwarded as the complete configuration that was checked, together
 * with its base revision. The DC refuses it if that revision is no longer current, so nothing can change between the
 * check and the commit. Objects that are hidden from the user are preserved.
 */

import { valuesLostInCib } from "../../core/access/cib-round-trip.js";
import { findPrivilegedAttribute, findPrivilegedChange } from "../../core/access/privileged.js";
import { type Projection, PUBLIC_PROJECTION, projectResponse } from "../../core/access/projection.js";
import {
  additionalAccess,
  type RequiredAccess,
  requiredAccess,
  suggestSubject,
  withImpossibleValues,
} from "../../core/access/required-access.js";
import { restoreOriginal } from "../../core/access/restore-original.js";
import {
  accessAt,
  canReadAll,
  canWriteCib,
  filterReadable,
  findDeniedChange,
  UNRESTRICTED_USERS,
  userPermissions,
} from "../../core/access/rules.js";
import { credentialMask, maskComment, withoutStashedValues } from "../../core/access/secret-masking.js";
import { visibleStatus } from "../../core/access/visible-status.js";
import type { Permission } from "../../core/cib/acl/permission.js";
import type { CibElement } from "../../core/cib/acl/xpath.js";
import { allResources, type Configuration, EMPTY_CONFIGURATION } from "../../core/cib/configuration.js";
import { applyEdit, type Edit } from "../../core/cib/editing/edits.js";
import { threeWayMerge } from "../../core/cib/editing/three-way-merge.js";
import { nodeIdsByName } from "../../core/cib/membership/membership-config.js";
import { formatPath } from "../../core/cib/path.js";
import { compareVersions } from "../../core/cib/revisions/revision.js";
import { isRedacted, mapParams, OBSCURED } from "../../core/cib/secrets/passwords.js";
import { lookUpSecret, referencedSecrets, SECRET_PLACEHOLDER } from "../../core/cib/secrets/secret-values.js";
import { estimateBytes, LIMITS, limitIssues, sizeError } from "../../core/cib/validation/limits.js";
import { pruneInvalid } from "../../core/cib/validation/prune-invalid.js";
import { PERMITTED_LIMITS, truncate } from "../../core/journal/truncation.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import { primitiveId } from "../../core/model/names.js";
import { assumePublic } from "../../core/model/public-text.js";
import { mapValues, memoize } from "../../core/model/records.js";
import type { RefusalCode } from "../../core/model/refusal.js";
import {
  type ClusterState,
  confirmationRequest,
  type Request,
  type RequestOf,
  type Response,
} from "../../core/protocol/client-api.js";
import { configurationElement } from "../../formats/cib-xml/printer.js";
import { readConfigurationElement } from "../../formats/cib-xml/reader.js";
import { childOf, element, type XmlElement } from "../../formats/xml/element.js";
import { checkFileRequest, type Refused, withoutFileHashes } from "./file-access.js";
import { PACEMAKER_CIB } from "./pacemaker-acls.js";
import type { Caller } from "./peer-credentials.js";
import { withWrittenMatches } from "./written-permissions.js";

/** For an allowed request, `message` replaces the text of the success response. */
export type AccessDecision =
  | { readonly kind: "allowed"; readonly request: Request; readonly message?: string }
  | Extract<Response, { readonly kind: "done" | "refused" }>;

/** A user to whom the ACLs apply. */
interface User {
  readonly name: string;
  readonly permissions: readonly Permission[];
  /** Why the user has no permissions, if no role could change that. */
  readonly exclusion?: string;
}

const PACEMAKER_HAS_ACLS =
  "Pacemaker on this node has ACLs, but this cluster has none. Root can set enable-acl=true and assign roles, " +
  `or remove ${PACEMAKER_CIB} if Pacemaker is gone for good`;

export class AccessControl {
  /** The visible part of the current configuration, by user. Cached because every status update includes it. */
  private readonly visibleCache = new WeakMap<Configuration, Map<string, Configuration>>();
  private readonly permissionCache = memoize((_revision: object) => new Map<string, readonly Permission[]>());

  constructor(private readonly state: () => ClusterState) {}

  authorize(caller: Caller, request: Request): AccessDecision {
    const isCommented = "comment" in request;
    const examined = isCommented ? { ...request, comment: request.comment.slice(0, MAX_EXAMINED_COMMENT) } : request;
    const decision = this.decide(caller, examined);
    // Masking reads the whole request, so only a permitted one may cause that work.
    return decision.kind === "allowed" ? { ...decision, request: withStorableComment(decision.request) } : decision;
  }

  private decide(caller: Caller, request: Request): AccessDecision {
    const user = this.restrictedUser(caller);
    // The cheap checks come first, because the work of the others depends on the request.
    const isWrite = request.kind === "replace-configuration" || request.kind === "edit";
    // Deny even a write that would change nothing: a read-only user must not add revisions to the history.
    if (isWrite && user && !user.permissions.some(({ kind }) => kind === "write"))
      return denied(user, "change the configuration", "write");
    // These make other nodes work, and their results belong to the status.
    const asksOthers = ["check-readiness", "compare-standbys", "get-activity", "get-traffic"].includes(request.kind);
    if (asksOthers && user && !canReadStatus(user)) return denied(user, "see the status", "read status");
    const tooLarge = sizeError("the request", request);
    if (tooLarge) return refused(tooLarge, "invalid");
    if (request.kind === "get-traffic") return this.authorizeTrafficQuery(user, request);
    // Any user may send this request to the DC, so none of its common fields is passed on.
    if (request.kind === "get-activity") return { kind: "allowed", request: { kind: request.kind } };
    const fileRefusal = checkFileRequest(caller, request);
    if (fileRefusal) return fileRefusal;
    if (
      request.kind === "replace-configuration" &&
      isRedacted(request.configuration) &&
      !isRedacted(this.currentRevision().configuration)
    )
      return refused(
        `the configuration contains a hidden value (${OBSCURED}): replace it with the real value`,
        "invalid",
      );
    return user ? this.checkRestricted(user, request) : { kind: "allowed", request };
  }

  /**
   * Returns the access decision for `get-traffic`. Any user may send this request to other nodes, so only two names and
   * a number are passed on.
   */
  private authorizeTrafficQuery(user: User | undefined, query: RequestOf<"get-traffic">): AccessDecision {
    const { kind, resource, node, since } = query;
    if (Math.max(resource.length, node.length) > LIMITS.nameLength)
      return refused(`a name is longer than ${LIMITS.nameLength} characters`, "invalid");
    const request = { kind, resource, node, since };
    return user ? this.checkRestricted(user, request) : { kind: "allowed", request };
  }

  private checkRestricted(user: User, request: Request): AccessDecision {
    if (!canWriteCib(user.permissions) && this.addedBytes(user, request) > LIMITS.delegatedBytes)
      return denied(user, `add more than ${LIMITS.delegatedBytes / 1024} KiB in one request`, "write cib");
    switch (request.kind) {
      case "replace-configuration":
        return this.authorizeReplacement(user, request);
      case "edit":
        return this.authorizeEdit(user, request);
      default: {
        const denial =
          this.checkPermission(user, requiredAccess(request)) ??
          this.checkPermission(user, additionalAccess(request)) ??
          this.checkAttributes(user, request) ??
          this.checkTargetVisible(user, request);
        return denial ?? { kind: "allowed", request };
      }
    }
  }

  /**
   * Returns an estimate of the bytes that a request adds. Counts only what the user may see, so that the limit does not
   * reveal the length of a hidden value.
   */
  private addedBytes(user: User, request: Request): number {
    if (request.kind !== "replace-configuration") return estimateBytes(request);
    const shown = this.filterConfiguration(this.currentRevision().configuration, user);
    return estimateBytes({ ...request.configuration, xmlNotes: undefined }) - estimateBytes(shown);
  }

  /** Checks permission to create a join token, which lets its holder add a node. Returns undefined if allowed. */
  authorizeInvite(caller: Caller): Refused | undefined {
    const user = this.restrictedUser(caller);
    return user && this.checkPermission(user, "cib");
  }

  /** Returns the part of a response that the caller may see. */
  filterResponse(caller: Caller, unfiltered: Response): Response {
    const user = this.restrictedUser(caller);
    if (unfiltered.kind === "refused" || unfiltered.kind === "operation" || unfiltered.kind === "activity") {
      const seesOutput = !user || canReadAll(user.permissions);
      return seesOutput ? unfiltered : projectResponse(unfiltered, PUBLIC_PROJECTION);
    }
    if (!["state", "history", "journal"].includes(unfiltered.kind)) return unfiltered;
    const response = withoutStashedValues(withoutFileHashes(caller, unfiltered), this.state().revision);
    if (!user || (canWriteCib(user.permissions) && canReadAll(user.permissions))) return response;
    if (!canReadStatus(user)) return denied(user, "see the status", "read status");
    if (response.kind === "journal" && this.hiddenResourceIds(user).size > 0)
      return denied(user, "read the journal, which covers hidden resources", "read cib");
    const readable = projectResponse(response, this.projection(user));
    if (readable.kind !== "state" || response.kind !== "state") return readable;
    const { revision, status, deletions } = readable.state;
    const hidden = hiddenResources(response.state.revision.configuration, revision.configuration);
    const { secrets } = referencedSecrets(revision.configuration, response.state.revision.secrets);
    const state = {
      ...readable.state,
      revision: secrets && canWriteCib(user.permissions) ? { ...revision, secrets } : revision,
      status: visibleStatus(status, hidden),
      // They name objects of earlier revisions, which the user may not have been allowed to read.
      ...(deletions && !canReadAll(user.permissions) && { deletions: [] }),
    };
    return { kind: "state", state };
  }

  /**
   * Returns the data that a restricted user may see. Comments and agent output can quote any value, so they are shown
   * only to users who may read the whole configuration.
   */
  private projection(user: User): Projection {
    const current = this.state().revision;
    const { secrets = {} } = current;
    const filter = (unfiltered: Configuration) => {
      const visible = this.filterConfiguration(unfiltered, user);
      if (unfiltered === current.configuration) return visible;
      return mapParams(visible, (owner, param, value) => {
        if (lookUpSecret(secrets, owner, param) !== undefined) return SECRET_PLACEHOLDER;
        // Permissions follow a renamed object, so they no longer protect it under its old name.
        return canReadAll(user.permissions) || paramOwners(current.configuration).has(owner) ? value : OBSCURED;
      });
    };
    const configuration = (unfiltered: Configuration) => assumePublic(filter(unfiltered));
    if (!canReadAll(user.permissions)) return { ...PUBLIC_PROJECTION, configuration };
    const output = (text: string) => assumePublic(credentialMask(current)(text));
    const secretNames = Object.values(secrets).flatMap((values) => Object.keys(values));
    const comment = (text: string) => output(secretNames.some((param) => text.includes(param)) ? "" : text);
    return { configuration, attributes: (attributes) => mapValues(attributes, output), value: output, comment, output };
  }

  private hiddenResourceIds(user: User): ReadonlySet<string> {
    const { configuration } = this.currentRevision();
    return hiddenResources(configuration, this.filterConfiguration(configuration, user));
  }

  private checkAttributes(user: User, request: Request): Refused | undefined {
    if (request.kind !== "set-status-attributes" || canWriteCib(user.permissions)) return undefined;
    const names = [...Object.keys(request.set), ...request.remove];
    const attribute = findPrivilegedAttribute(toCib(this.currentRevision().configuration), names);
    return attribute === undefined
      ? undefined
      : denied(user, `change ${attribute} of node ${request.node}`, "write cib");
  }

  /**
   * Returns a refusal if the request names a hidden resource. `write status` and `write cib` do not extend to a
   * resource that the user may not see.
   */
  private checkTargetVisible(user: User, request: Request): Refused | undefined {
    const id = request.kind === "query-device" ? request.device : "resource" in request ? request.resource : undefined;
    if (id === undefined || !this.hiddenResourceIds(user).has(primitiveId(id))) return undefined;
    return denied(user, `act on ${id}`, `read ref:${id}`);
  }

  /** Returns the caller with their ACL permissions, or undefined if the caller is unrestricted. */
  private restrictedUser({ name, isUnderPacemakerAcls }: Caller): User | undefined {
    const { revision, membership } = this.state();
    const { configuration } = revision;
    const granted = userPermissions(name, configuration);
    if (!granted) {
      const isExcluded = isUnderPacemakerAcls && !UNRESTRICTED_USERS.includes(name);
      return isExcluded ? { name, permissions: [], exclusion: PACEMAKER_HAS_ACLS } : undefined;
    }
    const byUser = this.permissionCache(revision);
    const permissions = byUser.getOrInsertComputed(name, () =>
      withWrittenMatches(granted, configuration, { nodeIds: nodeIdsByName(membership) }),
    );
    return { name, permissions };
  }

  private checkPermission(user: User, required: RequiredAccess): Refused | undefined {
    switch (required) {
      case "read":
        return undefined;
      case "status":
        return accessAt(user.permissions, "cib", "status") === "write"
          ? undefined
          : denied(user, "change the status", "write status");
      case "cib":
        return canWriteCib(user.permissions) ? undefined : denied(user, "perform this operation", "write cib");
      default:
        return this.checkEditTargets(user, required);
    }
  }

  /** Checks the elements that an edit addresses, whether or not it would change them. */
  private checkEditTargets(user: User, edit: Edit): Refused | undefined {
    const { configuration, nodes } = this.currentRevision();
    const before = edit.kind === "add-location" ? { ...configuration, constraints: [] } : configuration;
    const edited = applyEdit(before, edit, nodes);
    return edited.kind === "refused" ? edited : checkElements(user, before, edited.configuration);
  }

  private authorizeEdit(user: User, request: RequestOf<"edit">): AccessDecision {
    const { configuration, nodes, version: base } = this.currentRevision();
    const edited = applyEdit(configuration, request.edit, nodes);
    if (edited.kind === "refused") return edited;
    const { message } = edited;
    // Check the edit with impossible values first, so that the outcome cannot confirm a guess at a hidden value. Skip
    // this for users who can read everything, because an XPath permission may allow them only certain values.
    const targetDenial =
      !canReadAll(user.permissions) && this.checkEditTargets(user, withImpossibleValues(request.edit));
    if (targetDenial) return targetDenial;
    if (edited.configuration === configuration)
      return { kind: "allowed", request: confirmationRequest(this.state()), message };
    const denial = this.checkChange(user, edited.configuration);
    if (denial) return denial;
    const { edit: _, ...envelope } = request;
    const replacement = { kind: "replace-configuration", configuration: edited.configuration, base } as const;
    return {
      kind: "allowed",
      request: { ...envelope, ...replacement },
      message,
    };
  }

  /** Merges a configuration that the user edited, based on the visible part, into the complete one. */
  private authorizeReplacement(user: User, request: RequestOf<"replace-configuration">): AccessDecision {
    const { configuration: current, version } = this.currentRevision();
    if (request.base && compareVersions(request.base, version) !== 0)
      return refused("the configuration has changed since it was read: reload it and try again", "conflict");
    if (canWriteAll(user)) return { kind: "allowed", request: { ...request, base: version } };
    const shown = this.filterConfiguration(current, user);
    // Checked first, because the outcome of merging would reveal whether a guess at a hidden value is right.
    const visibleDenial = shown !== current && checkElements(user, shown, request.configuration);
    if (visibleDenial) return visibleDenial;
    // Notes can hold any XML, which would take effect when a more privileged user writes the CIB back.
    const { xmlNotes: _, ...submitted } = request.configuration;
    const merged = threeWayMerge(shown, submitted, current);
    if (merged.kind === "conflict")
      return refused(
        `${merged.paths.map(formatPath).join(", ")}: ${user.name} may not change an object that is partly hidden by ACLs`,
      );
    const { configuration } = merged;
    const denial = this.checkChange(user, configuration);
    // The record of the applied file decides what root's next `apply` deletes.
    const { applied: _applied, restores: _restores, secrets: _secrets, ...permitted } = request;
    return denial ?? { kind: "allowed", request: { ...permitted, configuration, base: version } };
  }

  private checkChange(user: User, after: Configuration): Refused | undefined {
    const before = this.currentRevision().configuration;
    const denial = checkElements(user, before, after);
    if (denial) return denial;
    if (canWriteAll(user)) return undefined;
    const oldValues = valuesOutsideCib(before);
    const newValues = valuesOutsideCib(after);
    const path = [...newValues.keys(), ...oldValues.keys()].find(
      (key) => oldValues.has(key) !== newValues.has(key) || !deepEqual(oldValues.get(key), newValues.get(key)),
    );
    return path === undefined
      ? undefined
      : refused(
          `${user.name} may not change ${path}: ACLs cannot check a value that is not part of the CIB; make this change as root`,
        );
  }

  private currentRevision() {
    const { revision, membership } = this.state();
    return { ...revision, nodes: Object.keys(membership.nodes) };
  }

  private filterConfiguration(unfiltered: Configuration, user: User): Configuration {
    const { configuration: active, nodes } = this.currentRevision();
    const filter = () => visibleConfiguration(unfiltered, toCib(unfiltered), nodes, user.permissions);
    if (unfiltered !== active) return filter();
    return this.visibleCache.getOrInsert(active, new Map()).getOrInsertComputed(user.name, filter);
  }
}

/** Bounds the work of masking. Far less of a comment is kept. */
const MAX_EXAMINED_COMMENT = 16 * 1024;

/**
 * Returns the request with its comment masked and shortened. A comment quotes a command line, and goes into the history
 * and the journal even if the DC refuses the request.
 */
function withStorableComment(request: Request): Request {
  if (!("comment" in request)) return request;
  const { comment } = request;
  const alerts = "configuration" in request ? request.configuration.alerts : [];
  const masked = /:\/\/|@/.test(comment) ? maskComment(comment, alerts) : comment;
  return { ...request, comment: truncate(masked, PERMITTED_LIMITS.text) };
}

function toCib(configuration: Configuration): XmlElement {
  return element("cib", {}, [configurationElement(configuration, {})]);
}

function valuesOutsideCib(configuration: Configuration): ReadonlyMap<string, unknown> {
  return valuesLostInCib(configuration, readConfigurationElement(configurationElement(configuration, {})));
}

function checkElements(user: User, before: Configuration, after: Configuration): Refused | undefined {
  // The message names no object, because `after` can contain hidden ones.
  if (limitIssues(after, 1).length > 0)
    return refused("the changed configuration exceeds the size limits: run `crm configure verify` on it", "invalid");
  const cib = toCib(before);
  const changed = toCib(after);
  const privileged = findPrivilegedChange(user.permissions, cib, changed);
  if (privileged) return denied(user, privileged.action, privileged.permission);
  const chain = findDeniedChange(user.permissions, cib, changed);
  return chain && denied(user, `change ${describeElement(chain)}`, `write ${suggestSubject(chain, cib)}`);
}

function canReadStatus({ permissions }: User): boolean {
  return accessAt(permissions, "cib", "status") !== "deny";
}

function canWriteAll({ permissions }: User): boolean {
  return canWriteCib(permissions) && permissions.every(({ kind }) => kind === "write");
}

const paramOwners = memoize((configuration: Configuration): ReadonlySet<string> => {
  const owners = new Set<string>();
  mapParams(configuration, (owner, _name, value) => {
    owners.add(owner);
    return value;
  });
  return owners;
});

/** Returns the part of the configuration that the permissions allow reading, without objects that need a hidden one. */
function visibleConfiguration(
  unfiltered: Configuration,
  cib: XmlElement,
  nodes: readonly string[],
  permissions: readonly Permission[],
): Configuration {
  const readable = filterReadable(permissions, cib);
  // Drop the XML notes, which can quote values that have since been hidden or made secret.
  const { xmlNotes, ...withoutNotes } = unfiltered;
  if (readable === cib) return xmlNotes ? withoutNotes : unfiltered;
  const [fullElement, readableElement] = [cib, readable].map((root) => childOf(root, "configuration"));
  if (!fullElement || !readableElement) return EMPTY_CONFIGURATION;
  return pruneInvalid(
    restoreOriginal(readConfigurationElement(readableElement), readConfigurationElement(fullElement), withoutNotes),
    {
      nodes,
    },
  ).configuration;
}

function hiddenResources(unfiltered: Configuration, visible: Configuration): ReadonlySet<string> {
  if (unfiltered === visible) return new Set();
  const visibleIds = new Set(allResources(visible).map(({ id }) => id));
  return new Set(allResources(unfiltered).flatMap(({ id }) => (visibleIds.has(id) ? [] : [id])));
}

/** Names the last element of the chain, for example `nvpair target-role` or `primitive vip`. */
function describeElement(chain: readonly CibElement[]): string {
  const { tag = "", attributes = {} } = chain.at(-1) ?? {};
  return [tag, attributes.name ?? attributes.uname ?? attributes.id].filter(Boolean).join(" ");
}

function denied({ name, exclusion }: User, action: string, permission: string): Refused {
  const reason = exclusion ?? `none of this user's roles grants \`${permission}\``;
  return refused(`${name} may not ${action}: ${reason}`);
}

function refused(message: string, code: RefusalCode = "not-permitted"): Refused {
  return { kind: "refused", code, message };
}
