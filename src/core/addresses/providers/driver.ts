/** The calls of a provider's driver, as a host runs them. docs/reference/provider-drivers.md has the protocol. */
import type { Values } from "../../cib/configuration.js";
import { addressesIn } from "../../cib/setups/setups.js";
import { at } from "../../model/collections.js";
import type { Millis } from "../../model/duration.js";
import type { Name, ResourceId } from "../../model/names.js";

export type DriverOperation = "assign" | "owner" | "ready";

/** The host ends a call after this time, and reports it as `unknown`. */
export const DRIVER_TIMEOUTS_MS: Readonly<Record<DriverOperation, Millis>> = {
  assign: 30_000,
  owner: 8000,
  ready: 8000,
};

export interface Driver {
  /** The name of a driver that ships with Quorate, or an absolute path. */
  readonly provider: string;
  /** At least one. The host runs the driver for each, and combines the results. */
  readonly addresses: readonly Name[];
  /** Empty for the driver's default. */
  readonly endpoint: string;
  /** The URL of the metadata server. Absent for the driver's default. */
  readonly metadataUrl?: string;
  /** A secret. Empty if there is none. */
  readonly token: string;
}

export interface DriverCall extends Driver {
  readonly resource: ResourceId;
  readonly operation: DriverOperation;
  /** This `ready` has passed here before with the same parameters, so the driver may omit its costly tests. */
  readonly isRepeat?: true;
}

/** A `reason` is one short line without the token. It is the driver's text, so it is not public. */
export type DriverResult =
  /** The provider has accepted `assign`. The call may take effect at any later time, or never. */
  | { readonly kind: "accepted" }
  /** `ready` has passed: this node may assign the addresses. `server` is its id at the provider. */
  | { readonly kind: "ready"; readonly server: Name }
  /** `owner` reports that this node has all of the addresses. */
  | { readonly kind: "self" }
  /**
   * `owner` reports who has the first address that this node lacks. If the call has several addresses, `lacking` lists
   * each missing address with its owner.
   */
  | (OtherOwner & { readonly lacking?: readonly (OtherOwner & { readonly address: Name })[] })
  /** The driver does not implement this optional operation. */
  | { readonly kind: "unsupported" }
  | DriverFailure;

type OtherOwner = { readonly kind: "nobody" } | { readonly kind: "server"; readonly server: Name };

/**
 * `refused`: a repetition would fail too, as with a wrong token, an unknown address or a missing tool. `unknown`: any
 * other error, a timeout or a malformed reply. After either, an `assign` may still take effect.
 */
export interface DriverFailure {
  readonly kind: "refused" | "unknown";
  readonly reason: string;
}

/** Returns the driver that the parameters of an `ocf:quorate:provider-vip` name. */
export function driverOf(params: Values): Driver {
  const { provider = "", endpoint = "", token = "", metadata_url: metadataUrl } = params;
  return { provider, addresses: addressesIn(params), endpoint, token, ...(metadataUrl && { metadataUrl }) };
}

/** If any address has one of these results, the whole call has it. Earlier kinds take precedence. */
const PRECEDENCE: readonly DriverResult["kind"][] = ["refused", "unknown", "unsupported"];

/** Returns the result of a call, given that of the driver's run for each of its addresses. */
export function combineResults(addresses: readonly Name[], results: readonly DriverResult[]): DriverResult {
  const [decisive] = PRECEDENCE.flatMap((kind) => results.filter((result) => result.kind === kind));
  if (decisive || results.length === 1) return decisive ?? at(results, 0);
  const lacking = results.flatMap((result, index) =>
    result.kind === "server" || result.kind === "nobody" ? { ...result, address: at(addresses, index) } : [],
  );
  if (!lacking[0]) return at(results, 0);
  const { address: _, ...first } = lacking[0];
  return { ...first, lacking };
}
