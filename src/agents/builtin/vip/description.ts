import { DEFAULT_DRAIN_TIMEOUT_MS } from "../../../core/addresses/handover/settings.js";
import { type AgentDescription, parameter } from "../description.js";

export const VIP_DESCRIPTION: AgentDescription = {
  type: "vip",
  summary: "Virtual IP addresses",
  description: `Adds IPv4 and IPv6 addresses to an existing interface of any type (including VLANs, bonds and bridges). Start
fails if another host already uses an address. Addresses are announced with gratuitous ARP or unsolicited neighbour
advertisements: at once, after 1, 5 and 30 seconds, periodically, when the MAC address changes, and when the interface
or the cluster network recovers. If an address is removed while the resource is managed and monitored, it is restored
immediately. A copy of an address on another interface is left alone.

A planned move preserves connections. The new node accepts new connections, while existing ones continue on the old
node until they close or drain_timeout expires. Both nodes need nftables and their own address in the same network;
otherwise the address moves without this handover, and crm history shows why. The server must run on both nodes during
the handover, so clone it or put it in the same group as the address. The status shows the remaining connections
and their deadline, from the node attributes held-connections.RESOURCE and drain-deadline.RESOURCE.

When a node fails, the new holder resets up to 50,000 of that node's connections, so that clients reconnect without
waiting for a timeout. A connection that is younger than about 20 seconds may be reset only when its client next sends.`,
  parameters: [
    parameter(
      ["ip", "string", "", "required", "unique"],
      "IP addresses",
      "One or more IPv4 or IPv6 addresses without a prefix length, separated by spaces or commas. Adding or removing one does not interrupt the others.",
    ),
    parameter(
      ["cidr_netmask", "integer", ""],
      "Prefix length",
      "Defaults to the prefix length of the local network that contains the address, or else to 32 (IPv4) or 128 (IPv6).",
    ),
    parameter(["nic", "string", ""], "Interface", "Defaults to the interface whose network contains the address."),
    parameter(
      ["label", "string", ""],
      "Label",
      "The label of the IPv4 addresses, such as eth0:web. It must begin with the interface name.",
    ),
    parameter(
      ["conflict_wait", "time", "10ms", "reloadable"],
      "Conflict detection time",
      "How long to wait for another host to answer for an address before adding it. If one answers, start fails. 0 disables the check, which a network with proxy ARP needs.",
    ),
    parameter(
      ["announce_interval", "time", "60", "reloadable"],
      "Announcement interval",
      "Seconds between periodic announcements, for neighbours that missed a move. 0 disables them.",
    ),
    parameter(
      ["drain_timeout", "time", String(DEFAULT_DRAIN_TIMEOUT_MS / 1000), "reloadable"],
      "Drain timeout",
      "Seconds that connections may continue on the old node after a planned move. The stop of haproxy, nginx or httpd on that node waits for them. Lowering it also shortens a drain that is in progress. 0 disables the handover.",
    ),
  ],
  actions: [
    { name: "start", timeout: 20 },
    { name: "stop", timeout: 20 },
    { name: "monitor", timeout: 10, interval: 5 },
    { name: "announce", timeout: 10 },
    { name: "ready", timeout: 10 },
    { name: "migrate_to", timeout: 20 },
    { name: "migrate_from", timeout: 20 },
    { name: "reload", timeout: 5 },
    { name: "reload-agent", timeout: 5 },
  ],
};
