import { type AgentDescription, parameter } from "../description.js";
import { ROUTED_VIP_DESCRIPTION } from "../routed-vip/description.js";

export const PROVIDER_VIP_DESCRIPTION: AgentDescription = {
  type: "provider-vip",
  summary: "Virtual IP addresses that a provider's API moves (experimental)",
  description: `Adds IPv4 and IPv6 addresses to the loopback interface. The cluster then asks the provider to deliver them to this
node, checks that it does, and repairs a call that has failed or come late. The agent itself never calls the provider,
so an outage of the API fails no start, monitor or stop.

In a planned move, the old node serves until the provider has switched. Open connections then end.`,
  parameters: [
    parameter(
      ["ip", "string", "", "required", "unique"],
      "IP addresses",
      `One or more IPv4 or IPv6 addresses without a prefix length, separated by spaces or commas. Packets must arrive with
these addresses as their destination, without translation. There can be eight, and only root may set them.`,
    ),
    parameter(
      ["provider", "string", "", "required", "reloadable"],
      "Driver",
      "hetzner, or the absolute path of your own driver. Only root may set it.",
    ),
    parameter(
      ["token", "string", "", "reloadable"],
      "API token",
      "The driver gets it on standard input. Store it as a secret.",
    ),
    parameter(
      ["endpoint", "string", "", "reloadable"],
      "API endpoint",
      "The URL of the provider's API, if it is not the driver's default. Only root may set it.",
    ),
    parameter(
      ["metadata_url", "string", "", "reloadable"],
      "Metadata server",
      `The URL of the server that tells a node its id at the provider, if it is not the driver's default. The driver appends
its own path. Only root may set it.`,
    ),
    parameter(
      ["switch_time", "time", "10", "reloadable"],
      "Switching time",
      `Seconds that the provider may need after it has accepted a call. No other node tries before this time has passed. If the
driver lacks the operation owner, the old node of a planned move serves for this long.`,
    ),
  ],
  actions: ROUTED_VIP_DESCRIPTION.actions.filter(({ name }) => name !== "announce"),
};
