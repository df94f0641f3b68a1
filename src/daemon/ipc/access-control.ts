/**
 * Access control lists (core/access/rules.ts) at the sockets for commands: what somebody asks for is judged, and what he is shown is less where
 * something is hidden from him.
 *
 * A change of the configuration is worked out here, and handed on as the whole that was judged, for the revision that it was judged by: what
 * somebody else changes at that moment is never overwritten with his permission. What he was not shown stays as it is.
 */
import { asWritten } from "../../core/access/as-written.js";
import type { CibElement } from "../../core/access/cib-element.js";
import { type Needed, neededFor, subjectFor } from "../../core/access/needed.js";
import type { Permission } from "../../core/access/permission.js";
import { accessAt, deniedChange, isControlled, permissionsOf, readable } from "../../core/access/rules.js";
import { visibleStatus } from "../../core/access/visible-status.js";
import { allResources, type Configuration, EMPTY_CONFIGURATION } from "../../core/cib/configuration.js";
import { applyEdit } from "../../core/cib/edits.js";
import { withoutErrors } from "../../core/cib/leave-out.js";
import { formatPath } from "../../core/cib/path.js";
import { reconcile } from "../../core/cib/reconciliation.js";
import { compareVersions, type Revision } from "../../core/cib/revision.js";
import { secretsFor } from "../../core/cib/secret-values.js";
import type { ClusterState, RefusalCode, Request, Response } from "../../core/node/requests.js";
import { confirmation } from "../../core/node/requests.js";
import { configurationElement } from "../../formats/cib-xml/cib-printer.js";
import { configurationOf } from "../../formats/cib-xml/cib-reader.js";
import { childOf, element, type XmlElement } from "../../formats/cib-xml/xml-element.js";
import type { Caller } from "./client-names.js";

/** `message`: the answer says it when it is done. */
export type Judgement =
  | { readonly kind: "asked"; readonly request: Request; readonly message?: string }
  | Extract<Response, { readonly kind: "done" | "refused" }>;

type Refused = Extract<Response, { readonly kind: "refused" }>;

const UNKNOWN =
  "access is controlled here (enable-acl), and nobody can see who you are: be a member of the group haclient, or haclient-ro";

export class AccessControl {
  /** Of the configuration in force, by the name of who looks: a watcher sees it again with each change of the status. */
  private readonly shown = new WeakMap<Configuration, Map<string, Configuration>>();

  constructor(private readonly state: () => ClusterState) {}

  judged(caller: Caller, request: Request): Judgement {
    const user = this.userOf(caller);
    if (user.kind === "refused") return user;
    const { name, permissions } = user;
    if (!permissions) return { kind: "asked", request };
    switch (request.kind) {
      case "replace-configuration":
        return this.replacement(name, permissions, request);
      case "edit":
        return this.edited(name, permissions, request);
      default: {
        const refusal = this.refusal(name, permissions, neededFor(request));
        return refusal ?? { kind: "asked", request };
      }
    }
  }

  /** Whoever has a token may make a machine a node. */
  inviting(caller: Caller): Refused | undefined {
    const user = this.userOf(caller);
    if (user.kind === "refused") return user;
    return user.permissions && this.refusal(user.name, user.permissions, "whole");
  }

  /** Of an answer what its reader may see. */
  visible(caller: Caller, response: Response): Response {
    if (!["state", "history", "journal"].includes(response.kind)) return response;
    const user = this.userOf(caller);
    if (user.kind === "refused") return user;
    const { name, permissions } = user;
    if (!permissions) return response;
    if (accessAt(permissions, "cib", "status") === "deny") return denied(name, "see the status", "read status");
    switch (response.kind) {
      case "state": {
        const { revision, status } = response.state;
        const visible = this.revision(revision, name, permissions);
        const hidden = hiddenResources(revision.configuration, visible.configuration);
        return {
          kind: "state",
          state: { ...response.state, revision: visible, status: visibleStatus(status, hidden) },
        };
      }
      case "history":
        return { ...response, revisions: response.revisions.map((each) => this.revision(each, name, permissions)) };
      case "journal": {
        const { configuration } = this.state().revision;
        const hidden = hiddenResources(configuration, this.configuration(configuration, name, permissions));
        return hidden.size === 0
          ? response
          : denied(name, "read the journal, which speaks of all resources", "read cib");
      }
      default:
        return response;
    }
  }

  private userOf({
    name,
    isProven,
  }: Caller): { kind: "user"; name: string; permissions?: readonly Permission[] } | Refused {
    const { configuration } = this.state().revision;
    if (!isControlled(configuration)) return { kind: "user", name };
    if (!isProven) return refused(UNKNOWN);
    const permissions = permissionsOf(name, configuration);
    return { kind: "user", name, ...(permissions ? { permissions } : {}) };
  }

  private refusal(name: string, permissions: readonly Permission[], needed: Needed): Refused | undefined {
    switch (needed) {
      case "look":
        return undefined;
      case "status":
        return accessAt(permissions, "cib", "status") === "write"
          ? undefined
          : denied(name, "change the status", "write status");
      case "whole":
        return accessAt(permissions, "cib") === "write" ? undefined : denied(name, "do that", "write cib");
      default: {
        const { configuration, nodes } = this.now();
        const edited = applyEdit(configuration, needed, nodes);
        // what is wrong with it the DC says
        return edited.kind === "refused" ? undefined : this.change(name, permissions, edited.configuration);
      }
    }
  }

  private edited(
    name: string,
    permissions: readonly Permission[],
    request: Extract<Request, { kind: "edit" }>,
  ): Judgement {
    const { configuration, nodes, version: base } = this.now();
    const edited = applyEdit(configuration, request.edit, nodes);
    if (edited.kind === "refused") return edited;
    const { message } = edited;
    if (edited.configuration === configuration) return { kind: "asked", request: confirmation(this.state()), message };
    const refusal = this.change(name, permissions, edited.configuration);
    if (refusal) return refusal;
    const { comment } = request;
    const replaced = { kind: "replace-configuration", configuration: edited.configuration, base, comment } as const;
    return { kind: "asked", request: { ...replaced, ...(request.attempt && { attempt: request.attempt }) }, message };
  }

  /** Written on top of what he was shown. */
  private replacement(
    name: string,
    permissions: readonly Permission[],
    request: Extract<Request, { kind: "replace-configuration" }>,
  ): Judgement {
    const { configuration: now, version } = this.now();
    if (request.base && compareVersions(request.base, version) !== 0)
      return refused("the configuration has changed since: load it again", "conflict");
    const whole = reconcile(this.configuration(now, name, permissions), request.configuration, now);
    if (whole.kind === "conflict")
      return refused(`${whole.paths.map(formatPath).join(", ")}: ${name} may not see all of it`);
    const { xmlNotes: _, ...configuration } = whole.configuration;
    const noted = now.xmlNotes ? { ...configuration, xmlNotes: now.xmlNotes } : configuration;
    const refusal = this.change(name, permissions, noted);
    return refusal ?? { kind: "asked", request: { ...request, configuration: noted, base: version } };
  }

  private change(name: string, permissions: readonly Permission[], after: Configuration): Refused | undefined {
    const chain = deniedChange(permissions, this.cib(this.now().configuration), this.cib(after));
    return chain && denied(name, `change ${words(chain)}`, `write ${subjectFor(chain)}`);
  }

  private now() {
    const { revision, layout } = this.state();
    return { ...revision, nodes: Object.keys(layout.nodes) };
  }

  private revision(revision: Revision, name: string, permissions: readonly Permission[]): Revision {
    const { secrets: kept, ...others } = revision;
    const configuration = this.configuration(revision.configuration, name, permissions);
    const { secrets } = secretsFor(configuration, kept);
    return { ...others, configuration, ...(secrets ? { secrets } : {}) };
  }

  private configuration(whole: Configuration, name: string, permissions: readonly Permission[]): Configuration {
    const { configuration: inForce, nodes } = this.now();
    const known = whole === inForce ? this.shown.get(whole)?.get(name) : undefined;
    if (known) return known;
    const visible = visibleConfiguration(whole, this.cib(whole), nodes, permissions);
    if (whole === inForce) {
      const others = this.shown.get(whole) ?? new Map<string, Configuration>();
      this.shown.set(whole, others.set(name, visible));
    }
    return visible;
  }

  private cib(configuration: Configuration): XmlElement {
    return element("cib", {}, [configurationElement(configuration, {})]);
  }
}

/** What makes no sense without what is hidden is hidden, too. */
function visibleConfiguration(
  whole: Configuration,
  cib: XmlElement,
  nodes: readonly string[],
  permissions: readonly Permission[],
): Configuration {
  const seen = readable(permissions, cib);
  if (seen === cib) return whole;
  const [all, left] = [cib, seen].map((root) => childOf(root, "configuration"));
  if (!all || !left) return EMPTY_CONFIGURATION;
  const { xmlNotes: _, ...written } = whole;
  return withoutErrors(asWritten(configurationOf(left), configurationOf(all), written), { nodes }).configuration;
}

function hiddenResources(whole: Configuration, visible: Configuration): ReadonlySet<string> {
  if (whole === visible) return new Set();
  const left = new Set(allResources(visible).map(({ id }) => id));
  return new Set(allResources(whole).flatMap(({ id }) => (left.has(id) ? [] : [id])));
}

/** `nvpair target-role`, `primitive vip`. */
function words(chain: readonly CibElement[]): string {
  const { tag = "", attributes = {} } = chain.at(-1) ?? {};
  return [tag, attributes.name ?? attributes.uname ?? attributes.id].filter(Boolean).join(" ");
}

function denied(name: string, what: string, permission: string): Refused {
  return refused(`${name} may not ${what}: none of his roles has \`${permission}\``);
}

function refused(message: string, code: RefusalCode = "not-permitted"): Refused {
  return { kind: "refused", code, message };
}
