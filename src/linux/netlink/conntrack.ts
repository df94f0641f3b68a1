/** Lists and removes entries of connection tracking (linux/netfilter/nfnetlink_conntrack.h). */
import { addressText } from "../inet.js";
import { Attributes, attribute, bigEndian, type Message, message, NLM_F_DUMP, nested } from "./message.js";
import type { Dump } from "./socket.js";
import type { Endpoint } from "./tcp-sockets.js";

/** NFNL_SUBSYS_CTNETLINK, IPCTNL_MSG_CT_GET and IPCTNL_MSG_CT_DELETE */
const GET_CONNECTIONS = (1 << 8) | 1;
const DELETE_CONNECTION = (1 << 8) | 2;
const HEADER_BYTES = 4;

const CTA_TUPLE_ORIG = 1;
const CTA_STATUS = 3;
const CTA_PROTOINFO = 4;
const CTA_ZONE = 18;
const CTA_STATUS_MASK = 26;
const CTA_PROTOINFO_TCP = 1;
const CTA_PROTOINFO_TCP_STATE = 1;
const CTA_TUPLE_IP = 1;
const CTA_TUPLE_PROTO = 2;
const SOURCE = { ipv4: 1, ipv6: 3, port: 2 };
const DESTINATION = { ipv4: 2, ipv6: 4, port: 3 };

const IPS_DST_NAT = 1 << 5;
/** Has the kernel leave out all other connections. Older kernels ignore it. */
const STATUS_FILTER = [CTA_STATUS, CTA_STATUS_MASK].map((type) => attribute(type, bigEndian(IPS_DST_NAT)));
/** TCP_CONNTRACK_TIME_WAIT and TCP_CONNTRACK_CLOSE. */
const ENDED_STATES = [7, 8];

export interface TranslatedConnection {
  readonly client: Endpoint;
  readonly server: Endpoint;
  /** The request that removes the entry. */
  readonly remove: Message;
}

/** The open TCP connections whose destination NAT has changed, with the endpoints that the client sees. */
export const TRANSLATED_CONNECTIONS: Dump<TranslatedConnection> = {
  request: message(GET_CONNECTIONS, NLM_F_DUMP, Buffer.alloc(HEADER_BYTES), ...STATUS_FILTER),
  decode: (payload) => {
    const attributes = new Attributes(payload, HEADER_BYTES);
    if ((attributes.require(CTA_STATUS).readUInt32BE() & IPS_DST_NAT) === 0 || !attributes.has(CTA_PROTOINFO))
      return undefined;
    const tcp = attributes.nested(CTA_PROTOINFO).get(CTA_PROTOINFO_TCP);
    if (!tcp || ENDED_STATES.includes(new Attributes(tcp).require(CTA_PROTOINFO_TCP_STATE).readUInt8()))
      return undefined;
    const tuple = attributes.nested(CTA_TUPLE_ORIG);
    const zone = attributes.get(CTA_ZONE);
    const remove = message(
      DELETE_CONNECTION,
      0,
      payload.subarray(0, HEADER_BYTES),
      nested(CTA_TUPLE_ORIG, attributes.require(CTA_TUPLE_ORIG)),
      ...(zone ? [attribute(CTA_ZONE, zone)] : []),
    );
    return { client: decodeEndpoint(tuple, SOURCE), server: decodeEndpoint(tuple, DESTINATION), remove };
  },
};

function decodeEndpoint(tuple: Attributes, { ipv4, ipv6, port }: typeof SOURCE): Endpoint {
  const addresses = tuple.nested(CTA_TUPLE_IP);
  return {
    address: addressText(addresses.get(ipv4) ?? addresses.require(ipv6)),
    port: tuple.nested(CTA_TUPLE_PROTO).require(port).readUInt16BE(),
  };
}
