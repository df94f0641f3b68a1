/** Codecs for the join protocol (proto/join.proto). */
import * as enums from "#enums";
import type { MembershipConfig } from "../../core/cib/membership/membership-config.js";
import type { JoiningNode } from "../../core/cluster/joining/admission.js";
import type { Millis } from "../../core/model/duration.js";
import type { RefusalCode } from "../../core/model/refusal.js";
import { bytes, count, enumeration, flag, list, name, number, record, text, union } from "../codec.js";
import type { ProtocolVersion } from "../frames.js";
import { refusalCode } from "./common.js";
import { membershipConfig } from "./membership-config.js";

export interface JoinToken {
  readonly cluster: string;
  readonly secret: Uint8Array;
  /** The addresses of the member that issued the token, one per link. */
  readonly addresses: readonly string[];
  readonly port: number;
}

export type JoinFrame =
  | ({ readonly kind: "request" } & ProtocolVersion & JoiningNode)
  | ({ readonly kind: "test"; readonly link: number; readonly probe: Uint8Array } & ProtocolVersion)
  | ({ readonly kind: "tested"; readonly peers: readonly string[] } & PathTestResult)
  | ({ readonly kind: "welcome" } & JoinWelcome)
  | { readonly kind: "refused"; readonly code: RefusalCode; readonly message: string };

/** The member's findings: the joining machine's probe has arrived, and that machine has accepted a connection. */
export interface PathTestResult {
  readonly isUdpOpen: boolean;
  readonly isTcpOpen: boolean;
}

/** How often each end of a path test sends its probe, and how long it waits for the other's. */
export const PATH_TEST_INTERVAL_MS: Millis = 25;
export const PATH_TEST_TIMEOUT_MS: Millis = 4000;

/** The settings that a new node needs to start its daemon. */
export interface JoinWelcome {
  readonly cluster: string;
  /** The cluster key. */
  readonly key: Uint8Array;
  /** Identifies earlier keys of this cluster, so that a daemon of another cluster with the same name is not stopped. */
  readonly knownKeyIds: readonly string[];
  readonly tokenMs: Millis;
  readonly port: number;
  readonly linkMode: "passive" | "active";
  /** The membership configuration: nodes, addresses, votes and quorum options. */
  readonly membership: MembershipConfig;
}

export const joinToken = record<JoinToken>({
  cluster: name,
  secret: bytes,
  addresses: list(name),
  port: count,
});

export const joinFrame = union<JoinFrame>({
  request: { major: count, minor: count, node: name, addresses: list(name) },
  test: { major: count, minor: count, link: count, probe: bytes },
  tested: { isUdpOpen: flag, isTcpOpen: flag, peers: list(name) },
  welcome: {
    cluster: name,
    key: bytes,
    knownKeyIds: list(text),
    tokenMs: number,
    port: count,
    linkMode: enumeration(enums.LinkMode, ["passive", "active"]),
    membership: membershipConfig,
  },
  refused: { code: refusalCode, message: text },
});
