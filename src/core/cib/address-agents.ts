/** The types of the agents that manage nothing but an IP address. */
export const ADDRESS_AGENTS: readonly string[] = ["vip", "IPaddr", "IPaddr2"];
