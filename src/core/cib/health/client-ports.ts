/** The meta-attribute in which an administrator states the ports that the clients of an address use. */
import { parseIpAddress } from "../../model/ip-address.js";

export const CLIENT_PORTS = "client-ports";
export const MAX_CLIENT_PORTS = 16;
export const CLIENT_PORTS_SYNTAX = `none, or up to ${MAX_CLIENT_PORTS} ports such as 443, 192.0.2.10:443 or [2001:db8::10]:443`;

export interface ClientPort {
  readonly port: number;
  /** In canonical form. Without one, clients use the port on every address. */
  readonly address?: string;
}

/** Returns the ports in a list with spaces or commas, none for `none`, or undefined if the text is malformed. */
export function parseClientPorts(text: string): ClientPort[] | undefined {
  if (text === "none") return [];
  const ports = text.split(/[ ,]+/).map(parseClientPort);
  return ports.length <= MAX_CLIENT_PORTS && ports.every((each) => each !== undefined) ? ports : undefined;
}

function parseClientPort(word: string): ClientPort | undefined {
  const [, ipv4, ipv6, digits] = /^(?:([\d.]+):|\[(.+)\]:)?([1-9]\d{0,4})$/.exec(word) ?? [];
  const port = Number(digits);
  if (digits === undefined || port > 65535) return undefined;
  const host = ipv4 ?? ipv6;
  if (host === undefined) return { port };
  const address = parseIpAddress(host)?.canonical;
  return address === undefined ? undefined : { address, port };
}

export function formatClientPort({ address, port }: ClientPort): string {
  if (address === undefined) return String(port);
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}
