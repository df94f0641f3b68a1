/**
 * The part of nftables that the daemon needs without delay or in tables that it owns (linux/netfilter/nf_tables.h):
 * tables, sets with timeouts, filter chains and counters. Other rules are loaded with nft(8).
 */
import {
  Attributes,
  attribute,
  attributeList,
  bigEndian,
  cString,
  decodeString,
  type Message,
  message,
  NLA_F_NESTED,
  NLM_F_APPEND,
  NLM_F_CREATE,
  NLM_F_DUMP,
  nested,
} from "./message.js";
import type { Rule } from "./nftables-rules.js";
import type { Dump } from "./socket.js";

const FAMILIES = { inet: 1, arp: 3, netdev: 5 } as const;
const NFNL_SUBSYS_NFTABLES = 10;
const NFNL_MSG_BATCH_BEGIN = 16;
const NFNL_MSG_BATCH_END = 17;
const HEADER_BYTES = 4;

/** enum nf_tables_msg_types */
const MESSAGES = {
  newTable: 0,
  getTable: 1,
  deleteTable: 2,
  newChain: 3,
  newRule: 6,
  deleteRule: 8,
  newSet: 9,
  newElements: 12,
  getElements: 13,
  deleteElements: 14,
  getObject: 19,
} as const;

/** The attribute numbers, by the prefix of their NFTA_ names. Attribute 1 of every object is the name of its table. */
const TABLE = { name: 1, flags: 2 };
const CHAIN = { name: 3, hook: 4, type: 7 };
const HOOK = { number: 1, priority: 2 };
const RULE = { chain: 2, expressions: 4 };
const SET = { name: 2, flags: 3, keyType: 4, keyLength: 5, id: 10 };
const ELEMENT_LIST = { set: 2, elements: 3 };
const ELEMENT = { key: 1, timeout: 4 };
const OBJECT = { type: 3, data: 4 };
const LIST_ELEMENT = 1;
const DATA_VALUE = 1;
const COUNTER_PACKETS = 2;

const NFT_TABLE_F_OWNER = 2;
const NFT_SET_TIMEOUT = 0x10;
const NFT_OBJECT_COUNTER = 1;

/** The kernel uses only the length. nft(8) prints keys by the type number. */
const KEY_TYPES = { ipv4_addr: [7, 4], ipv6_addr: [8, 16], mark: [19, 4], ifname: [41, 16] } as const;
const HOOKS = { prerouting: 0, input: 1, output: 3, postrouting: 4, "arp output": 1 } as const;
/** The list of elements is one attribute, which holds at most 64 KiB. */
const ELEMENTS_PER_MESSAGE = 1000;

export interface Table {
  readonly family: keyof typeof FAMILIES;
  readonly name: string;
}

export interface SetElement {
  readonly key: Buffer;
  /** The kernel rounds it down to clock ticks, and 0 ticks mean that the element never expires. */
  readonly timeoutMs?: number;
}

/** Makes the commands one transaction, for `requestAtOnce` or `requestInThread`. If one fails, none has an effect. */
export function transaction(commands: readonly Message[]): Message[] {
  const header = Buffer.from([0, 0, 0, NFNL_SUBSYS_NFTABLES]);
  return [message(NFNL_MSG_BATCH_BEGIN, 0, header), ...commands, message(NFNL_MSG_BATCH_END, 0, header)];
}

/**
 * Like all `add` commands, this succeeds if the object exists. An owned table (Linux 5.13) can be changed only through
 * the socket that added it, and is deleted when that socket is closed.
 */
export function addTable(table: Table, isOwned = false): Message {
  return command("newTable", NLM_F_CREATE, table, ...(isOwned ? [number(TABLE.flags, NFT_TABLE_F_OWNER)] : []));
}

/** Adding the table first makes the deletion succeed if it does not exist. */
export function deleteTable(table: Table): Message[] {
  return [addTable(table), command("deleteTable", 0, table)];
}

/** The key is the concatenation of `types`. Its type number has six bits for each. */
export function addTimeoutSet(table: Table, set: string, types: readonly (keyof typeof KEY_TYPES)[]): Message {
  const typeNumber = types.reduce((sum, type) => (sum << 6) + KEY_TYPES[type][0], 0);
  const length = types.reduce((sum, type) => sum + KEY_TYPES[type][1], 0);
  const key = [number(SET.keyType, typeNumber), number(SET.keyLength, length)];
  // The id is mandatory, but only anonymous sets are looked up by it.
  const options = [number(SET.flags, NFT_SET_TIMEOUT), number(SET.id, 0)];
  return command("newSet", NLM_F_CREATE, table, text(SET.name, set), ...key, ...options);
}

export function addElements(table: Table, set: string, elements: readonly SetElement[]): Message[] {
  return elementCommands("newElements", NLM_F_CREATE, table, set, elements);
}

/** Fails with ENOENT if an element does not exist or has expired. */
export function deleteElements(table: Table, set: string, elements: readonly SetElement[]): Message[] {
  return elementCommands("deleteElements", 0, table, set, elements);
}

function elementCommands(type: Command, flags: number, table: Table, set: string, elements: readonly SetElement[]) {
  const commands: Message[] = [];
  for (let start = 0; start < elements.length; start += ELEMENTS_PER_MESSAGE) {
    const payload = encodeElements(table, set, elements.slice(start, start + ELEMENTS_PER_MESSAGE));
    commands.push({ type: (NFNL_SUBSYS_NFTABLES << 8) | MESSAGES[type], flags, payload });
  }
  return commands;
}

/**
 * Written in one piece, because the lease gate sends up to a thousand of these messages per second, and allocating a
 * buffer for each attribute would be most of their cost. The names must be ASCII.
 */
function encodeElements({ family, name }: Table, set: string, elements: readonly SetElement[]): Buffer {
  const textLength = (value: string) => (value.length + 8) & ~3;
  const elementLength = ({ key, timeoutMs }: SetElement) => 12 + key.length + (timeoutMs === undefined ? 0 : 12);
  const listLength = elements.reduce((sum, element) => sum + elementLength(element), 4);
  const bytes = Buffer.allocUnsafe(HEADER_BYTES + textLength(name) + textLength(set) + listLength).fill(0);
  let offset = bytes.writeUInt32LE(FAMILIES[family], 0);
  const writeHeader = (type: number, length: number) => {
    offset = bytes.writeUInt32LE(type * 65536 + length, offset);
  };
  const writeText = (type: number, value: string) => {
    writeHeader(type, value.length + 5);
    for (let index = 0; index < value.length; index++) bytes[offset + index] = value.charCodeAt(index);
    offset += textLength(value) - 4;
  };
  writeText(TABLE.name, name);
  writeText(ELEMENT_LIST.set, set);
  writeHeader(NLA_F_NESTED | ELEMENT_LIST.elements, listLength);
  for (const element of elements) {
    const { key, timeoutMs } = element;
    writeHeader(NLA_F_NESTED | LIST_ELEMENT, elementLength(element));
    writeHeader(NLA_F_NESTED | ELEMENT.key, 8 + key.length);
    writeHeader(DATA_VALUE, 4 + key.length);
    bytes.set(key, offset);
    offset += key.length;
    if (timeoutMs === undefined) continue;
    writeHeader(ELEMENT.timeout, 12);
    offset = bytes.writeBigUInt64BE(BigInt(Math.floor(timeoutMs)), offset);
  }
  return bytes;
}

export interface FilterChain {
  readonly name: string;
  readonly hook: keyof typeof HOOKS;
  readonly priority: number;
  readonly rules: readonly Rule[];
}

/** Adds the chain, and replaces any rules that it has. */
export function setFilterChain(table: Table, { name, hook, priority, rules }: FilterChain): Message[] {
  const attachment = nested(CHAIN.hook, number(HOOK.number, HOOKS[hook]), number(HOOK.priority, priority));
  const chain = text(RULE.chain, name);
  return [
    command("newChain", NLM_F_CREATE, table, text(CHAIN.name, name), attachment, text(CHAIN.type, "filter")),
    command("deleteRule", 0, table, chain),
    ...rules.map((rule) =>
      command("newRule", NLM_F_CREATE | NLM_F_APPEND, table, chain, nested(RULE.expressions, ...rule)),
    ),
  ];
}

export function tableNames(family: Table["family"]): Dump<string> {
  return {
    request: dumpRequest("getTable", FAMILIES[family]),
    decode: (payload) => decodeString(new Attributes(payload, HEADER_BYTES).require(TABLE.name)),
  };
}

/** The keys that have not expired, in groups. Fails with ENOENT if the table or the set does not exist. */
export function setKeys(table: Table, set: string): Dump<Buffer[]> {
  return {
    request: command("getElements", NLM_F_DUMP, table, text(ELEMENT_LIST.set, set)),
    decode: (payload) =>
      attributeList(new Attributes(payload, HEADER_BYTES).require(ELEMENT_LIST.elements)).map(([, element]) =>
        Buffer.from(new Attributes(element).nested(ELEMENT.key).require(DATA_VALUE)),
      ),
  };
}

/** The named counters of all tables. */
export const COUNTERS: Dump<{ readonly table: string; readonly packets: number }> = {
  request: dumpRequest("getObject", 0),
  decode: (payload) => {
    const attributes = new Attributes(payload, HEADER_BYTES);
    if (attributes.require(OBJECT.type).readUInt32BE() !== NFT_OBJECT_COUNTER) return undefined;
    const packets = attributes.nested(OBJECT.data).require(COUNTER_PACKETS).readBigUInt64BE();
    return { table: decodeString(attributes.require(TABLE.name)), packets: Number(packets) };
  },
};

type Command = keyof typeof MESSAGES;

function command(type: Command, flags: number, { family, name }: Table, ...attributes: readonly Buffer[]): Message {
  const header = Buffer.from([FAMILIES[family], 0, 0, 0]);
  return message((NFNL_SUBSYS_NFTABLES << 8) | MESSAGES[type], flags, header, text(TABLE.name, name), ...attributes);
}

function dumpRequest(type: Command, family: number): Message {
  return message((NFNL_SUBSYS_NFTABLES << 8) | MESSAGES[type], NLM_F_DUMP, Buffer.from([family, 0, 0, 0]));
}

function text(type: number, value: string): Buffer {
  return attribute(type, cString(value));
}

function number(type: number, value: number): Buffer {
  return attribute(type, bigEndian(value));
}
