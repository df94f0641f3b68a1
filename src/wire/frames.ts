/** The frames of peer connections (proto/peer.proto) and client connections (proto/ipc.proto). */
import type { StateScope } from "../core/client/state-scope.js";
import type { ClusterState, Request, Response } from "../core/protocol/client-api.js";
import { bytes, count, list, name, optional, text, union } from "./codec.js";
import { request, response } from "./codecs/client-api.js";
import { clusterState } from "./codecs/cluster-state.js";

/** The version of all protocols. Compatible versions have the same major, and minors that differ by at most one. */
export const PROTOCOL = { major: 2, minor: 0 } as const;

export interface ProtocolVersion {
  readonly major: number;
  readonly minor: number;
}

/** Returns an error message if the peer's version is incompatible, and undefined otherwise. */
export function checkProtocolVersion(peer: ProtocolVersion): string | undefined {
  const isCompatible = peer.major === PROTOCOL.major && Math.abs(peer.minor - PROTOCOL.minor) <= 1;
  if (isCompatible) return undefined;
  return `protocol ${formatProtocol(peer)} is incompatible with ${formatProtocol(PROTOCOL)}: upgrade one minor version at a time`;
}

function formatProtocol({ major, minor }: ProtocolVersion): string {
  return `${major}.${minor}`;
}

export interface PeerHello extends ProtocolVersion {
  readonly cluster: string;
  readonly node: string;
  readonly incarnation: number;
  /** Identifies the sender's outgoing stream. A new stream starts when the send buffer is discarded. */
  readonly stream: number;
  /** The incarnation, stream and number of the last message that the sender received from this peer. All 0 if none. */
  readonly peerIncarnation: number;
  readonly peerStream: number;
  readonly received: number;
}

export type PeerFrame =
  | ({ readonly kind: "hello"; readonly padding?: Uint8Array } & PeerHello)
  | { readonly kind: "data"; readonly number: number; readonly message: Uint8Array }
  | { readonly kind: "received"; readonly number: number; readonly padding?: Uint8Array }
  | { readonly kind: "goodbye"; readonly reason: string };

/** The subdirectory with the saved scheduler inputs (daemon/scheduler/scheduler-input-archive.ts). */
export const SCHEDULER_INPUT_DIRECTORY = "decisions";

export type ClientFrame =
  | ({ readonly kind: "hello" } & ProtocolVersion)
  | { readonly kind: "request"; readonly id: number; readonly request: Request; readonly scope?: StateScope }
  | { readonly kind: "watch"; readonly id: number }
  /** Answered with a random join token, which is valid only after a `create-token` request has recorded it. */
  | { readonly kind: "generate-token"; readonly id: number };

export type ServerFrame =
  | { readonly kind: "response"; readonly id: number; readonly response: Response }
  | { readonly kind: "state"; readonly id: number; readonly state: ClusterState }
  | { readonly kind: "goodbye"; readonly reason: string };

export const peerFrame = union<PeerFrame>({
  hello: {
    major: count,
    minor: count,
    cluster: name,
    node: name,
    incarnation: count,
    stream: count,
    peerIncarnation: count,
    peerStream: count,
    received: count,
    padding: optional(bytes),
  },
  data: { number: count, message: bytes },
  received: { number: count, padding: optional(bytes) },
  goodbye: { reason: text },
});

const stateScope = union<StateScope>({
  nodes: {},
  configuration: {},
  attributes: { names: list(text) },
  locations: { names: list(text) },
});

export const clientFrame = union<ClientFrame>({
  hello: { major: count, minor: count },
  request: { id: count, request, scope: optional(stateScope) },
  watch: { id: count },
  "generate-token": { id: count },
});

export const serverFrame = union<ServerFrame>({
  response: { id: count, response },
  state: { id: count, state: clusterState },
  goodbye: { reason: text },
});

/** The socket beside the client sockets on which a daemon that cannot start yet sends the reason, as text without a frame. */
export const STARTUP_SOCKET_NAME = "startup.sock";
