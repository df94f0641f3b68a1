/**
 * The part of nftables that the daemon needs without delay or in tables that it owns (linux/netfilter/nf_tables.h):
 * tables, sets with timeouts, chains and counters. Other rules are loaded with nft(8).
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
  NLM_F_APPEND,
  NLM_F_CREATE,
  NLM_F_DUMP,
  nested,
} from "./message.js";
import type { Rule } from "./nftables-rules.js";
import type { Dump, Query } from "./socket.js";

/** NFPROTO_* (linux/netfilter.h) */
const FAMILIES = { inet: 1, ip: 2, arp: 3, netdev: 5, ip6: 10 } as const;
const NFNL_SUBSYS_NFTABLES = 10;
const NFNL_MSG_BATCH_BEGIN = 16;
const NFNL_MSG_BATCH_END = 17;
const NFPROTO_UNSPEC = 0;
const NFNETLINK_V0 = 0;
/** The size of struct nfgenmsg. */
const HEADER_BYTES = 4;

/** enum nf_tables_msg_types */
const MESSAGES = {
  newTable: 0,
  getTable: 1,
  deleteTable: 2,
  newChain: 3,
  getChain: 4,
  deleteChain: 5,
  newRule: 6,
  deleteRule: 8,
  newSet: 9,
  getSet: 10,
  deleteSet: 11,
  getElements: 13,
  newObject: 18,
  getObject: 19,
  deleteObject: 20,
} as const;

type Command = keyof typeof MESSAGES;

/** The attribute numbers, by the prefix of their NFTA_ names. Attribute 1 of every object is the name of its table. */
const TABLE = { name: 1, flags: 2 };
const CHAIN = { name: 3, hook: 4, type: 7 };
const HOOK = { number: 1, priority: 2, device: 3 };
const RULE = { chain: 2, expressions: 4 };
const SET = { name: 2, flags: 3, keyType: 4, keyLength: 5, id: 10 };
const ELEMENT_LIST = { set: 2, elements: 3 };
const ELEMENT = { key: 1 };
const OBJECT = { name: 2, type: 3, data: 4 };
const LIST_ELEMENT = 1;
const DATA_VALUE = 1;
const COUNTER_PACKETS = 2;

const NO_FLAGS = 0;
const NLM_F_NONREC = 0x100;
const NFT_TABLE_F_OWNER = 2;
const NFT_SET_TIMEOUT = 0x10;
const NFT_OBJECT_COUNTER = 1;

/** The kernel uses only the length. nft(8) prints keys by the type number. */
const KEY_TYPES = {
  ipv4_addr: { typeNumber: 7, bytes: 4 },
  ipv6_addr: { typeNumber: 8, bytes: 16 },
  mark: { typeNumber: 19, bytes: 4 },
  ifname: { typeNumber: 41, bytes: 16 },
} as const;
/** The type number of a concatenation has this many bits for each part. */
const KEY_TYPE_BITS = 6;

/** enum nf_inet_hooks, NF_ARP_IN, NF_ARP_OUT and NF_NETDEV_INGRESS */
const HOOKS = {
  prerouting: 0,
  input: 1,
  output: 3,
  postrouting: 4,
  ingress: 5,
  "arp input": 0,
  "arp output": 1,
  "netdev ingress": 0,
} as const;

export interface Table {
  readonly family: keyof typeof FAMILIES;
  readonly name: string;
}

/** Makes the commands one transaction, for `requestAtOnce` or `requestInThread`. If one fails, none has an effect. */
export function transaction(commands: readonly Message[]): Message[] {
  const header = netfilterHeader(NFPROTO_UNSPEC, NFNL_SUBSYS_NFTABLES);
  return [message(NFNL_MSG_BATCH_BEGIN, NO_FLAGS, header), ...commands, message(NFNL_MSG_BATCH_END, NO_FLAGS, header)];
}

/**
 * Returns the message that adds a table. Like all `add` commands, this succeeds if the object exists. An owned table
 * (Linux 5.13) can be changed only through the socket that added it, and is deleted when that socket is closed.
 */
export function addTable(table: Table, isOwned = false): Message {
  const ownership = isOwned ? [numberAttribute(TABLE.flags, NFT_TABLE_F_OWNER)] : [];
  return command("newTable", NLM_F_CREATE, table, ...ownership);
}

/** Returns the message that wakes a dormant ordinary table. Its transaction must add no chain. */
export function activateTable(table: Table): Message {
  return command("newTable", NLM_F_CREATE, table, numberAttribute(TABLE.flags, NO_FLAGS));
}

/** Returns the messages that delete a table. Adding the table first makes the deletion succeed if it does not exist. */
export function deleteTable(table: Table): Message[] {
  return [addTable(table), command("deleteTable", NO_FLAGS, table)];
}

/** Fails with EBUSY if the table contains anything. */
export function deleteEmptyTable(table: Table): Message {
  return command("deleteTable", NLM_F_NONREC, table);
}

/** A chain, set or counter. */
export interface TableMember {
  readonly name: string;
  /** Returns the command that deletes it. It fails with EBUSY while a rule refers to the member. */
  readonly remove: () => Message;
}

const MEMBER_KINDS = {
  chain: { get: "getChain", remove: "deleteChain", nameType: CHAIN.name },
  set: { get: "getSet", remove: "deleteSet", nameType: SET.name },
  counter: { get: "getObject", remove: "deleteObject", nameType: OBJECT.name },
} as const;

/** Lists the members of one kind, in the order of their creation. A table that does not exist has none. */
export function tableMembers(table: Table, kind: keyof typeof MEMBER_KINDS): Dump<TableMember> {
  const { get, remove, nameType } = MEMBER_KINDS[kind];
  const objectType = kind === "counter" ? [numberAttribute(OBJECT.type, NFT_OBJECT_COUNTER)] : [];
  return {
    request: dumpRequest(get, FAMILIES[table.family]),
    decode: (payload) => {
      const attributes = new Attributes(payload, HEADER_BYTES);
      if (decodeString(attributes.require(TABLE.name)) !== table.name) return undefined;
      const name = decodeString(attributes.require(nameType));
      return { name, remove: () => command(remove, NO_FLAGS, table, textAttribute(nameType, name), ...objectType) };
    },
  };
}

/** Returns the message that adds a set whose elements can expire. The key is the concatenation of `types`. */
export function addTimeoutSet(table: Table, set: string, types: readonly (keyof typeof KEY_TYPES)[]): Message {
  const typeNumber = types.reduce((sum, type) => (sum << KEY_TYPE_BITS) + KEY_TYPES[type].typeNumber, 0);
  const length = types.reduce((sum, type) => sum + KEY_TYPES[type].bytes, 0);
  const key = [numberAttribute(SET.keyType, typeNumber), numberAttribute(SET.keyLength, length)];
  // The id is mandatory, but only anonymous sets are looked up by it.
  const options = [numberAttribute(SET.flags, NFT_SET_TIMEOUT), numberAttribute(SET.id, 0)];
  return command("newSet", NLM_F_CREATE, table, textAttribute(SET.name, set), ...key, ...options);
}

export function addCounter(table: Table, name: string): Message {
  return command("newObject", NLM_F_CREATE, table, ...counterAttributes(name), nested(OBJECT.data));
}

function counterAttributes(name: string): Buffer[] {
  return [textAttribute(OBJECT.name, name), numberAttribute(OBJECT.type, NFT_OBJECT_COUNTER)];
}

/** Returns the message that deletes the rules of all chains in a table. */
export function flushRules(table: Table): Message {
  return command("deleteRule", NO_FLAGS, table);
}

export interface Chain {
  readonly name: string;
  /** Without it, packets enter the chain only from a rule. An ingress hook needs a device. */
  readonly filter?: { readonly hook: keyof typeof HOOKS; readonly priority: number; readonly device?: string };
  readonly rules: readonly Rule[];
}

/** Adds the chain, and appends the rules. */
export function addChain(table: Table, { name, filter, rules }: Chain): Message[] {
  const attachment = filter && [
    nested(
      CHAIN.hook,
      numberAttribute(HOOK.number, HOOKS[filter.hook]),
      numberAttribute(HOOK.priority, filter.priority),
      ...(filter.device === undefined ? [] : [textAttribute(HOOK.device, filter.device)]),
    ),
    textAttribute(CHAIN.type, "filter"),
  ];
  const chain = textAttribute(RULE.chain, name);
  return [
    command("newChain", NLM_F_CREATE, table, textAttribute(CHAIN.name, name), ...(attachment ?? [])),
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

/**
 * Returns a dump request for the keys that have not expired, in groups. The dump fails with ENOENT if the table or the
 * set does not exist.
 */
export function setKeys(table: Table, set: string): Dump<Buffer[]> {
  return {
    request: command("getElements", NLM_F_DUMP, table, textAttribute(ELEMENT_LIST.set, set)),
    decode: decodeKeys,
  };
}

/** Returns a query whose result is 1 if the set has the key, and the element has not expired. */
export function elementCount(table: Table, set: string, key: Buffer): Query<number> {
  const element = nested(LIST_ELEMENT, nested(ELEMENT.key, attribute(DATA_VALUE, key)));
  const list = [textAttribute(ELEMENT_LIST.set, set), nested(ELEMENT_LIST.elements, element)];
  return { request: command("getElements", NO_FLAGS, table, ...list), decode: () => 1 };
}

function decodeKeys(payload: Buffer): Buffer[] {
  const list = new Attributes(payload, HEADER_BYTES).require(ELEMENT_LIST.elements);
  return attributeList(list).map(([, element]) => {
    const key = new Attributes(element).nested(ELEMENT.key);
    return Buffer.from(key.require(DATA_VALUE));
  });
}

/** Returns a dump of the named counters in the tables with this name, of all families. */
export function counters(tableName: string): Dump<{ readonly name: string; readonly packets: number }> {
  return {
    request: dumpRequest("getObject", NFPROTO_UNSPEC, textAttribute(TABLE.name, tableName)),
    decode: (payload) => {
      const attributes = new Attributes(payload, HEADER_BYTES);
      if (attributes.require(OBJECT.type).readUInt32BE() !== NFT_OBJECT_COUNTER) return undefined;
      return { name: decodeString(attributes.require(OBJECT.name)), packets: decodePackets(attributes) };
    },
  };
}

/** Returns a query for the value of a named counter. */
export function packetCount(table: Table, counter: string): Query<number> {
  return {
    request: command("getObject", NO_FLAGS, table, ...counterAttributes(counter)),
    decode: (payload) => decodePackets(new Attributes(payload, HEADER_BYTES)),
  };
}

function decodePackets(counter: Attributes): number {
  return Number(counter.nested(OBJECT.data).require(COUNTER_PACKETS).readBigUInt64BE());
}

function command(type: Command, flags: number, { family, name }: Table, ...attributes: readonly Buffer[]): Message {
  const header = netfilterHeader(FAMILIES[family]);
  return message(messageType(type), flags, header, textAttribute(TABLE.name, name), ...attributes);
}

function dumpRequest(type: Command, family: number, ...filter: readonly Buffer[]): Message {
  return message(messageType(type), NLM_F_DUMP, netfilterHeader(family), ...filter);
}

/** Returns the netlink message type of a command. The high byte selects the subsystem of netfilter. */
function messageType(type: Command): number {
  return (NFNL_SUBSYS_NFTABLES << 8) | MESSAGES[type];
}

/**
 * Returns a struct nfgenmsg (linux/netfilter/nfnetlink.h). The resource id is big-endian, and names the subsystem of a
 * batch.
 */
function netfilterHeader(family: number, resourceId = 0): Buffer {
  return Buffer.from([family, NFNETLINK_V0, resourceId >> 8, resourceId & 0xff]);
}

function textAttribute(type: number, value: string): Buffer {
  return attribute(type, cString(value));
}

function numberAttribute(type: number, value: number): Buffer {
  return attribute(type, bigEndian(value));
}
