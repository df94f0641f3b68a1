import assert from "node:assert/strict";
import { test } from "node:test";
import { parseDump } from "../../../src/daemon/takeover/keepalived-dump.js";

/** Lines in the format of keepalived 2.2.7. */
const DUMP = `------< Global definitions >------
 nftables table name = keepalived
------< Static Addresses >------
     198.18.3.1 dev eth1 scope global set
------< VRRP Topology >------
 VRRP Instance = web
   Use VMAC, i/f name vrrp.7, is_up = true, xmit_base = false
   Virtual IP (2):
     198.18.0.100/24 brd 198.18.0.255 dev vrrp.7@eth0 scope global label web set nftable_set
     198.18.1.100/24 dev vrrp1.7@eth1 use_vmac scope global set
   Virtual IP Excluded :
     2001:2::100/64 dev eth0 scope global preferred_lft forever set
   Virtual Routes :
     prepend 198.18.12.0/24 dev eth1 proto 18
     prepend ::/0 via inet6 2001:2::2 proto 18 no_track
     prepend 2001:2::9 proto 18 nexthop via inet6 2001:2::3 nexthop via inet6 2001:2::4 no_track
 VRRP Instance = backup
   Virtual IP (1):
     198.18.1.101/24 dev eth1 scope global nftable_set
------< Interfaces >------
 Name = own0
   VMAC type bridge, underlying interface = eth0, state = UP, RUNNING
 Name = vrrp1.7
   VMAC type private, underlying interface = eth1, state = UP, RUNNING
   I/f created by keepalived
`;

test("keepalived's dump yields the addresses that it has added, and only its own interfaces", () => {
  assert.deepEqual(parseDump(DUMP), {
    addresses: [
      { address: "198.18.3.1", device: "eth1" },
      { address: "198.18.0.100", device: "vrrp.7" },
      { address: "198.18.1.100", device: "vrrp1.7" },
      { address: "2001:2::100", device: "eth0" },
    ],
    interfaces: ["vrrp1.7", "vrrp.7"],
    ipv6Hops: new Set(["::/0 2001:2::2", "2001:2::9/128 2001:2::3", "2001:2::9/128 2001:2::4"]),
    firewallTable: "keepalived",
  });
});
