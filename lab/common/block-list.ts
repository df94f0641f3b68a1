/** Returns an nftables script that replaces a table with a set of this many IPv6 networks. No rule uses the set. */
export function blockList(networks: number): string {
  const elements = Array.from(
    { length: networks },
    (_, index) => `2001:2:0:${(1 + (index >> 14)).toString(16)}:${(2 * (index & 0x3fff)).toString(16)}::/96`,
  );
  return `table inet site
delete table inet site
table inet site {
  set blocked { type ipv6_addr; flags interval; elements = { ${elements.join(",\n")} }; }
}
`;
}
