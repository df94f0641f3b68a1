/** The meta-attribute in which an administrator states the ports that the clients of an address use. */
import { parseIpAddress } from "../../model/ip-address.js";
import { PROTOCOLS, type Protocol } from "../../model/subject.js";

export const CLIENT_PORTS = "client-ports";
export const MAX_CLIENT_PORTS = 16;
export const CLIENT_PORTS_SYNTAX = `none, or up to ${MAX_CLIENT_PORTS} ports such as 443, 514/udp, 192.0.2.10:443/tcp or [2001:db8::10]:443`;

export interface ClientPort {
  readonly port: number;
  /** In canonical form. Without one, clients use the port on every address. */
  readonly address?: string;
  /** Without one, it is TCP, unless the address probe finds that the service has the port only for UDP. */
  readonly protocol?: Protocol;
}

/** Returns the ports in a list with spaces or commas, none for `none`, or undefined if the text is malformed. */
export function parseClientPorts(text: string): ClientPort[] | undefined {
  if (text === "none") return [];
  const ports = text.split(/[ ,]+/).map(parseClientPort);
  return ports.length <= MAX_CLIENT_PORTS && ports.every((each) => each !== undefined) ? ports : undefined;
}

function parseClientPort(word: string): ClientPort | undefined {
  const [, ipv4, ipv6, digits, suffix] = /^(?:([\d.]+):|\[(.+)\]:)?([1-9]\d{0,4})(?:\/(tcp|udp))?$/i.exec(word) ?? [];
  if (digits === undefined || Number(digits) > 65535) return undefined;
  const protocol = PROTOCOLS.find((each) => each === suffix?.toLowerCase());
  const port = { port: Number(digits), ...(protocol && { protocol }) };
  const host = ipv4 ?? ipv6;
  const address = host && parseIpAddress(host)?.canonical;
  return address ? { ...port, address } : host ? undefined : port;
}

/** The inverse of `parseClientPorts`, for one port. */
export function formatStatedPort(port: ClientPort): string {
  return formatClientPort(port) + (port.protocol ? `/${port.protocol}` : "");
}

export function formatClientPort({ address, port }: Omit<ClientPort, "protocol">): string {
  if (address === undefined) return String(port);
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}
