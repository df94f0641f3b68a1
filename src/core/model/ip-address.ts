/**
 * IP addresses as text. Two spellings of one address (`::1` and `0:0:0:0:0:0:0:1`) have the same canonical form, so
 * that duplicates are found however they were written.
 */
export interface IpAddress {
  readonly family: 4 | 6;
  /** Dotted decimal, or the short hexadecimal form of RFC 5952, which `ip` and `ss` print. */
  readonly canonical: string;
}

/** Parses an IPv4 or IPv6 address. Undefined if it is malformed or has a prefix length (`/24`) or zone (`%eth0`). */
export function parseIpAddress(text: string): IpAddress | undefined {
  if (isIpv4(text)) return { family: 4, canonical: text };
  const groups = ipv6Groups(text);
  return groups && { family: 6, canonical: formatIpv6(groups) };
}

/**
 * Returns the text of an IPv6 address, given its 16-bit groups. `::` replaces the first of the longest runs of two or
 * more zero groups.
 */
function formatIpv6(groups: readonly number[]): string {
  const text = groups.map((group) => group.toString(16)).join(":");
  const [longest] = (text.match(/\b0(:0)+\b/g) ?? []).sort((a, b) => b.length - a.length);
  return longest === undefined ? text : text.replace(new RegExp(`(^|:)${longest}(:|$)`), "::");
}

/** Returns whether the address can be assigned to a host. Unspecified, multicast and broadcast addresses cannot. */
export function isHostAddress(address: IpAddress): boolean {
  if (address.family === 6) return address.canonical !== "::" && !/^ff[0-9a-f]{2}:/.test(address.canonical);
  const first = Number(address.canonical.split(".")[0]);
  return first > 0 && first < 224;
}

/**
 * Returns whether the text is an IPv4 address in dotted decimal. Leading zeros are refused: some programs read them as
 * octal.
 */
function isIpv4(text: string): boolean {
  const parts = text.split(".");
  return parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
}

function ipv6Groups(text: string): number[] | undefined {
  const halves = text.split("::");
  if (text.length > 45 || halves.length > 2) return undefined;
  const head = hexGroups(halves[0] ?? "", halves.length === 1);
  const tail = hexGroups(halves[1] ?? "", true);
  if (!head || !tail) return undefined;
  const missing = 8 - head.length - tail.length;
  if (halves.length === 1) return missing === 0 ? head : undefined;
  return missing >= 1 ? [...head, ...Array<number>(missing).fill(0), ...tail] : undefined;
}

/**
 * Returns the groups between colons, or undefined if one is malformed. At the end of an address the last one may be
 * dotted decimal, which counts as two.
 */
function hexGroups(text: string, atEnd: boolean): number[] | undefined {
  if (text === "") return [];
  const groups: number[] = [];
  const parts = text.split(":");
  for (const [index, part] of parts.entries()) {
    if (/^[0-9a-fA-F]{1,4}$/.test(part)) groups.push(Number.parseInt(part, 16));
    else if (atEnd && index === parts.length - 1 && isIpv4(part)) groups.push(...dottedGroups(part));
    else return undefined;
  }
  return groups;
}

function dottedGroups(text: string): [number, number] {
  const [a = 0, b = 0, c = 0, d = 0] = text.split(".").map(Number);
  return [a * 256 + b, c * 256 + d];
}

/**
 * Returns the form in which two spellings of an address are equal. Text that is not an address is returned unchanged.
 */
export function canonicalAddress(text: string): string {
  return parseIpAddress(text)?.canonical ?? text;
}
