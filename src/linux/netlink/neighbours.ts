/** The kernel's ARP and NDP caches (rtnetlink(7), struct ndmsg). */
import { addressBytes, addressText, familyOf, isFamily } from "../inet.js";
import { Attributes, attribute, type Message, message, NLM_F_CREATE, NLM_F_DUMP, NLM_F_REPLACE } from "./message.js";
import type { Dump } from "./socket.js";

const RTM_NEWNEIGH = 28;
const RTM_DELNEIGH = 29;
const RTM_GETNEIGH = 30;

const HEADER_BYTES = 12;
const NDA_DST = 1;
const NDA_LLADDR = 2;
const NTF_USE = 1;

/** The NUD_ values, named as in ip-neighbour(8). */
const STATES = {
  none: 0,
  incomplete: 0x01,
  reachable: 0x02,
  stale: 0x04,
  delay: 0x08,
  probe: 0x10,
  failed: 0x20,
  noarp: 0x40,
  permanent: 0x80,
} as const;
type NeighbourState = keyof typeof STATES;
const STATE_NAMES = new Map(Object.entries(STATES).map(([name, value]) => [value as number, name as NeighbourState]));

/** An address as seen through the interface with the given index. */
export interface Neighbour {
  readonly index: number;
  readonly address: string;
}

export interface NeighbourEntry extends Neighbour {
  readonly state: NeighbourState;
  /** Such as `02:00:c6:12:00:33`. Empty while the address is unresolved. */
  readonly hardwareAddress: string;
}

export const NEIGHBOURS: Dump<NeighbourEntry> = {
  request: message(RTM_GETNEIGH, NLM_F_DUMP, Buffer.alloc(HEADER_BYTES)),
  decode: (payload) => {
    const attributes = new Attributes(payload, HEADER_BYTES);
    if (!isFamily(payload.readUInt8(0))) return undefined;
    return {
      index: payload.readUInt32LE(4),
      address: addressText(attributes.require(NDA_DST)),
      state: STATE_NAMES.get(payload.readUInt16LE(8)) ?? "none",
      hardwareAddress: formatHardwareAddress(attributes.get(NDA_LLADDR) ?? Buffer.alloc(0)),
    };
  },
};

export function formatHardwareAddress(bytes: Buffer): string {
  return bytes.toString("hex").replace(/..(?!$)/g, "$&:");
}

export function setNeighbourState(neighbour: Neighbour, state: NeighbourState): Message {
  return message(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE, identify(neighbour, STATES[state], 0));
}

/** Makes the kernel act as if it had a packet for the neighbour: it resolves the address unless the entry is valid. */
export function useNeighbour(neighbour: Neighbour): Message {
  return message(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE, identify(neighbour, STATES.none, NTF_USE));
}

export function removeNeighbour(neighbour: Neighbour): Message {
  return message(RTM_DELNEIGH, 0, identify(neighbour, STATES.none, 0));
}

function identify({ index, address }: Neighbour, state: number, flags: number): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt8(familyOf(address));
  header.writeUInt32LE(index, 4);
  header.writeUInt16LE(state, 8);
  header.writeUInt8(flags, 10);
  return Buffer.concat([header, attribute(NDA_DST, addressBytes(address))]);
}
