/** Interprets the answers of `owner`. */
import type { Owner, Sighting } from "../../cib/health/provider-reports.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Name } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { DriverResult } from "./driver.js";
import type { Facts } from "./state.js";

type OwnerResult = Extract<DriverResult, { readonly kind: "self" | "nobody" | "server" }>;

export interface Reading {
  /** If the addresses have several owners, a server outside the cluster stands for them. */
  readonly owner: Owner;
  /** The missing addresses that no outside server has. The list is empty if the resource has only one address. */
  readonly assignable: readonly Name[];
}

export function interpretReading(result: OwnerResult, known: Sighting | undefined, facts: Facts): Reading {
  const lacking = (result.kind === "self" ? undefined : result.lacking) ?? [];
  const owners = lacking.map((each) => ({ address: each.address, owner: identifyOwner(each, known, facts) }));
  return {
    owner: owners.find(({ owner }) => owner.kind === "outside")?.owner ?? identifyOwner(result, known, facts),
    assignable: owners.flatMap(({ address, owner }) => (owner.kind === "outside" ? [] : address)),
  };
}

/** Returns the owner that an answer means. A server is outside the cluster only if the ids of all candidates are known. */
function identifyOwner(result: OwnerResult, known: Sighting | undefined, facts: Facts): Owner {
  const { self, candidates, servers } = facts;
  if (result.kind !== "server") return result.kind === "self" ? { kind: "node", node: self } : { kind: "nobody" };
  const { server } = result;
  const others = Object.keys(servers).filter((node) => node !== self);
  const match = others.find((node) => servers[node] === server);
  if (match !== undefined) return { kind: "node", node: match };
  const unidentified = candidates.filter((node) => node !== self && getOwn(servers, node) === undefined);
  // The node that has reported itself as the owner may be that server.
  if (known?.owner.kind === "node" && unidentified.includes(known.owner.node)) return known.owner;
  return { kind: unidentified.length > 0 ? "unidentified" : "outside", server };
}

/** Returns `known` if it names this owner, and otherwise a sighting that supersedes it. */
export function sight(owner: Owner, known: Sighting | undefined): Sighting {
  return known && deepEqual(known.owner, owner) ? known : { owner, sequence: (known?.sequence ?? 0) + 1 };
}
