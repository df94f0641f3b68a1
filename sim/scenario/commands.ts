/**
 * Translates the few `crm` commands that scenarios use into requests. Unlike the real tools, it validates nothing
 * against the cluster.
 */

import type { Configuration } from "../../src/core/cib/configuration.js";
import type { Edit } from "../../src/core/cib/editing/edits.js";
import { DEFAULT_TICKET_LEASE_MS, nodeIdsByName } from "../../src/core/cib/membership/membership-config.js";
import { SECRET_CHANGES } from "../../src/core/cib/secrets/secret-values.js";
import type { TicketChange } from "../../src/core/cib/tickets.js";
import type { MembershipEdit } from "../../src/core/cluster/quorum/membership-edits.js";
import { INFINITY } from "../../src/core/model/score.js";
import type { ClusterState, Request } from "../../src/core/protocol/client-api.js";
import { parseCrmText } from "../../src/formats/crm/parser.js";
import { rolloutRequest } from "../checks/managed-files.js";
import { requireDuration } from "./scenario.js";

export function commandRequest(words: readonly string[]): Request {
  const [level = "", command = "", first = "", second] = words;
  const request = REQUESTS[`${level} ${command}`]?.(first, second, words.slice(2));
  if (!request)
    throw new RangeError(`unsupported command "${words.join(" ")}"; use one of: ${Object.keys(REQUESTS).join(", ")}`);
  return request;
}

/**
 * Returns whether the command is `configure delete ID`, or `configure` with a primitive or a constraint in crm syntax.
 */
export function isConfigurationChange([level, command = ""]: readonly string[]): boolean {
  return level === "configure" && ["delete", "primitive", "location", "colocation", "order"].includes(command);
}

/**
 * Returns the request for a `configure` command, or undefined if the command is invalid or no daemon runs. Like the
 * real tool, it starts from the configuration that the node has.
 */
export function configurationRequest([, ...words]: readonly string[], state?: ClusterState): Request | undefined {
  if (!state) return undefined;
  const { configuration: base, version } = state.revision;
  const comment = words.slice(0, 2).join(" ");
  const replaceWith = (configuration: Configuration) =>
    ({ kind: "replace-configuration", configuration, base: version, comment }) as const;
  if (words[0] === "delete") {
    const isKept = ({ id }: { readonly id: string }) => id !== words[1];
    return replaceWith({
      ...base,
      resources: base.resources.filter(isKept),
      constraints: base.constraints.filter(isKept),
    });
  }
  const context = {
    nodeIds: nodeIdsByName(state.membership),
    base,
    merge: (added: Configuration) => ({
      ...base,
      resources: [...base.resources, ...added.resources],
      constraints: [...base.constraints, ...added.constraints],
    }),
  };
  const result = parseCrmText(words.join(" "), "crm", context);
  return result.kind === "problems" ? undefined : replaceWith(result.configuration);
}

type Translate = (first: string, second: string | undefined, rest: readonly string[]) => Request;

const REQUESTS: Readonly<Record<string, Translate>> = {
  "node standby": (node) => nodeAttribute(node, { standby: "on" }),
  "node online": (node) => nodeAttribute(node, { standby: "off" }),
  "node maintenance": (node) => nodeAttribute(node, { maintenance: "on" }),
  "node ready": (node) => nodeAttribute(node, { maintenance: "off" }),
  "node fence": (node) => ({ kind: "fence", node }),
  "node clearstate": (node) => ({ kind: "confirm-fenced", node }),
  "fence tidy": (node) => ({ kind: "clear-fencing-history", ...(node && { node }) }),
  "resource start": (resource) => targetRole(resource, "Started"),
  "resource stop": (resource) => targetRole(resource, "Stopped"),
  "resource promote": (resource) => targetRole(resource, "Promoted"),
  "resource demote": (resource) => targetRole(resource, "Unpromoted"),
  "resource meta": (resource, _verb, words) => changeValue("resource-meta", resource, words),
  "resource param": (resource, _verb, words) => changeValue("resource-params", resource, words),
  "resource ban": (resource, node = "") => edit({ kind: "add-location", resource, node, score: -INFINITY }, "ban"),
  "resource clear": (resource) => edit({ kind: "clear-locations", resource }, "clear"),
  "resource restart": (resource) => ({ kind: "restart", resource }),
  "resource reload": (resource, node) => ({ kind: "reload", resource, ...(node && { node }) }),
  "file push": (id, resource = "", [, , ...files]) =>
    rolloutRequest(id, [resource], Object.fromEntries(files.map(parseAssignment))),
  "file rollback": (id, path = "") => ({ kind: "roll-out-files", id, files: [{ path, previous: true }], comment: id }),
  "file repair": (id, path = "") => ({ kind: "roll-out-files", id, files: [{ path }], comment: id }),
  "file unregister": (path) => ({ kind: "unregister-files", paths: [path], comment: "unregister" }),
  "resource move": (resource, to, words) =>
    to !== undefined && words.includes("--pin")
      ? edit({ kind: "add-location", resource, node: to, score: INFINITY }, "pin")
      : { kind: "move", resource, ...(to === undefined ? {} : { to }) },
  "resource secret": (resource, change, [, , name = "", value]) => changeSecret(resource, change, name, value),
  "resource cleanup": (resource, node) => ({ kind: "cleanup", ...optionalScope(resource, node) }),
  "resource refresh": (resource, node) => ({ kind: "refresh", ...optionalScope(resource, node) }),
  "resource fail": (resource, node = "") => ({ kind: "fail", resource, node }),
  "resource check": (resource) => ({ kind: "force-operation", resource, operation: "monitor" }),
  "maintenance action": (resource, operation = "") => ({ kind: "force-operation", resource, operation }),
  "node votes": (node, votes) =>
    changeMembership([{ kind: "node-votes", node, votes: Number(votes) }], `votes of ${node}`),
  "node addresses": (node, addresses = "", [, , force]) =>
    changeMembership(
      [{ kind: "node-addresses", node, addresses: addresses.split(",") }],
      `addresses of ${node}`,
      force === "-F",
    ),
  "node delete": (node, force) => changeMembership([{ kind: "remove-node", node }], `delete ${node}`, force === "-F"),
  "cluster add": (node, addresses = "") =>
    changeMembership([{ kind: "add-node", node, addresses: addresses.split(",") }], `add ${node}`),
  "cluster quorum": (verb, _name, [, ...words]) => {
    const options = words.filter((word) => word !== "-F");
    const isUnset = verb === "unset";
    const [set, remove] = isUnset ? [{}, options] : [Object.fromEntries(options.map(parseAssignment)), []];
    return changeMembership(
      [{ kind: "quorum", set, remove }],
      `quorum ${isUnset ? "without " : ""}${options.join(" ")}`,
      words.includes("-F"),
    );
  },
  "cluster remove-witness": () =>
    changeMembership([{ kind: "quorum", set: { two_node: "true" }, remove: ["witness"] }], "remove the witness"),
  "cluster rotate-key": (option) => ({
    kind: "change-credentials",
    change: { kind: "rotate-key", excludeOffline: option === "--exclude-offline" },
    comment: "rotate the cluster key",
  }),
  "site ticket": (action, ticket = "", [, , ...options]) =>
    action === "add" || action === "remove" ? configureTicket(action, ticket, options) : changeTicket(action, ticket),
  "site switchover": (ticket, site = "", [, , force]) => ({
    kind: "switch-ticket",
    ticket,
    site,
    force: force === "-F",
  }),
  "cluster stop": (_first, _second, nodes) => ({ kind: "stop-nodes", nodes }),
  "cluster start": (_first, _second, nodes) => ({ kind: "withdraw-stop", nodes }),
  "cluster health": () => ({ kind: "check-readiness" }),
  "cluster force-quorum": (_first, _second, nodes) => ({ kind: "force-quorum", nodes, comment: "force quorum" }),
  "cluster cancel-wait": () => ({ kind: "cancel-wait-for-all" }),
  "configure property": (_first, _second, rest) => ({
    kind: "edit",
    edit: { kind: "property", set: Object.fromEntries(rest.map(parseAssignment)), remove: [] },
    comment: `property ${rest.join(" ")}`,
  }),
};

function edit(change: Edit, comment: string): Request {
  return { kind: "edit", edit: change, comment };
}

/**
 * Returns the request that changes a meta attribute or a parameter. The words are `RSC set NAME VALUE` or `RSC delete
 * NAME`.
 */
function changeValue(kind: "resource-meta" | "resource-params", resource: string, words: readonly string[]): Request {
  const [, verb, name = "", value = ""] = words;
  if (verb !== "set" && verb !== "delete") throw new RangeError("expected RSC set NAME VALUE, or RSC delete NAME");
  const change = verb === "set" ? { set: { [name]: value }, remove: [] } : { set: {}, remove: [name] };
  return edit({ kind, resource, ...change }, words.join(" "));
}

function changeMembership(edits: readonly MembershipEdit[], comment: string, force = false): Request {
  return { kind: "change-membership", edits, force, comment };
}

const TICKET_CHANGES: Readonly<Record<string, Partial<TicketChange>>> = {
  grant: { set: { granted: "true" } },
  revoke: { set: { granted: "false" } },
  standby: { set: { standby: "true" } },
  activate: { set: { standby: "false" } },
  delete: { cleanup: true },
};

function changeTicket(action: string, ticket = ""): Request {
  const change = TICKET_CHANGES[action];
  if (!change) throw new RangeError(`the ticket command must be one of: ${Object.keys(TICKET_CHANGES).join(", ")}`);
  return { kind: "change-ticket", ticket, set: {}, remove: [], ...change };
}

/** Returns the request that adds or removes a ticket. The options are `lease=10s` and `preferred=SITE`. */
function configureTicket(action: "add" | "remove", ticket: string, words: readonly string[]): Request {
  const { lease, preferred } = Object.fromEntries(words.map(parseAssignment));
  const leaseMs = lease === undefined ? DEFAULT_TICKET_LEASE_MS : requireDuration(lease);
  const options = { leaseMs, ...(preferred !== undefined && { preferredSite: preferred }) };
  return changeMembership(
    [{ kind: "ticket", ticket, ...(action === "add" && { options }) }],
    `${action} ticket ${ticket}`,
  );
}

function nodeAttribute(node: string, set: Readonly<Record<string, string>>): Request {
  const comment = `node ${node} ${JSON.stringify(set)}`;
  return { kind: "edit", edit: { kind: "node-attribute", node, set, remove: [] }, comment };
}

function targetRole(resource: string, role: string): Request {
  const edit = { kind: "resource-meta", resource, set: { "target-role": role }, remove: [] } as const;
  return { kind: "edit", edit, comment: `${resource} target-role ${role}` };
}

function changeSecret(resource: string, change: string | undefined, name: string, value?: string): Request {
  const secretChange = SECRET_CHANGES.find((each) => each === change);
  if (!secretChange) throw new RangeError(`the secret command must be one of: ${SECRET_CHANGES.join(", ")}`);
  const comment = `${secretChange} secret ${name} of ${resource}`;
  return {
    kind: "change-secret",
    resource,
    name,
    change: secretChange,
    comment,
    ...(value === undefined ? {} : { value }),
  };
}

function optionalScope(
  resource: string,
  node: string | undefined,
): { readonly resource?: string; readonly node?: string } {
  return { ...(resource === "" ? {} : { resource }), ...(node === undefined ? {} : { node }) };
}

function parseAssignment(word: string): readonly [string, string] {
  const equalsIndex = word.indexOf("=");
  if (equalsIndex < 1) throw new RangeError(`expected NAME=VALUE, not "${word}"`);
  return [word.slice(0, equalsIndex), word.slice(equalsIndex + 1)];
}
