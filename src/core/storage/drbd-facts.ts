/** The settings and the state of a DRBD resource, as one node sees them. */

/** The settings that apply on one node, with those of the section `common` and the defaults. */
export interface DrbdSettings {
  /** One for each peer. */
  readonly protocols: readonly string[];
  /** One for each volume in DRBD 8.4, and for each peer in DRBD 9. */
  readonly fencing: readonly string[];
  readonly allowsTwoPrimaries: boolean;
  /** The commands, by the name of the event. */
  readonly handlers: Readonly<Record<string, string>>;
  readonly volumes: readonly { readonly device: string; readonly disk: string }[];
  readonly isVersion9: boolean;
}

export type DrbdFacts =
  /** The node cannot run the resource. `error` is DRBD's message, or absent if DRBD is not installed. */
  | { readonly kind: "missing"; readonly error?: string }
  | {
      readonly kind: "configured";
      readonly settings: DrbdSettings;
      /** Absent if the resource is down. */
      readonly state?: DrbdState | undefined;
      /** An enabled unit that starts the resource. */
      readonly bootUnit?: string | undefined;
      /** The devices of mounts that are a backing disk, each with the DRBD device above it. */
      readonly bypasses: readonly { readonly mounted: string; readonly device: string }[];
    };

export interface DrbdState {
  readonly isPrimary: boolean;
  /** DRBD's word for each local volume, such as `UpToDate`. */
  readonly disks: readonly string[];
  /** Without the peers that have no disk by design. */
  readonly peers: readonly DrbdPeer[];
}

interface DrbdPeer {
  /** DRBD's word for the connection, such as `Connected`. */
  readonly connection: string;
  readonly disks: readonly string[];
}

export interface DrbdDefect {
  /** `disk`: this node lacks current data. `connection`: it cannot tell. `peer`: only a peer lacks them. */
  readonly kind: "disk" | "connection" | "peer";
  readonly problem: string;
  /** A clause in the imperative. */
  readonly cure: string;
}

/** Returns why the resource is not connected and up to date, or undefined if it is. `state` is undefined if it is down. */
export function findDrbdDefect(name: string, state: DrbdState | undefined): DrbdDefect | undefined {
  if (!state) return { kind: "disk", problem: `DRBD ${name} is down`, cure: `run \`drbdadm up ${name}\`` };
  const isStale = (disk: string) => disk !== "UpToDate";
  const adjust = `run \`drbdadm adjust ${name}\``;
  const see = `see \`drbdadm status ${name}\``;
  const connected = state.peers.filter(({ connection }) => connection === "Connected");
  const [disk] = state.disks.length > 0 ? state.disks.filter(isStale) : ["Diskless"];
  if (disk === "Diskless" || disk === "Failed")
    return { kind: "disk", problem: `DRBD ${name} has no disk`, cure: `repair the disk, and ${adjust}` };
  if (connected.length === 0) {
    const cure = `check the network, and ${adjust} on both nodes; for a split brain, see the kernel's log`;
    return { kind: disk ? "disk" : "connection", problem: `DRBD ${name} is not connected to its peer`, cure };
  }
  const peerDisks = connected.flatMap(({ disks }) => disks);
  if (disk) {
    const cure = peerDisks.includes("UpToDate")
      ? `wait for the synchronization, and ${see}`
      : `choose the node whose data is to be kept, and run \`drbdadm primary --force ${name}\` only there`;
    return { kind: "disk", problem: `DRBD ${name} is not up to date (${disk})`, cure };
  }
  const peerDisk = peerDisks.find(isStale);
  if (peerDisk) return { kind: "peer", problem: `the peer of DRBD ${name} is not up to date (${peerDisk})`, cure: see };
  if (connected.length === state.peers.length) return undefined;
  return { kind: "peer", problem: `DRBD ${name} is not connected to all its peers`, cure: see };
}
