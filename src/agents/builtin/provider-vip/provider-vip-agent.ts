/**
 * ocf:quorate:provider-vip: virtual IP addresses that a provider delivers to one node.
 *
 * The agent only adds the addresses to `lo` and removes them. The core calls the provider's driver, so the result of an
 * action never depends on the provider's API.
 */
import { OcfRc } from "../../../core/model/ocf.js";
import { shellLine } from "../../../core/model/shell.js";
import { LOOPBACK_INDEX } from "../../../linux/netlink/links.js";
import { type AgentCall, AgentFailure, type BuiltInAgent, notConfigured } from "../agent.js";
import { readParameters } from "../parameters.js";
import { removeAddresses, watchLines } from "../vip/addresses.js";
import {
  addToLoopback,
  assignToLoopback,
  findOnLoopback,
  readHostAddresses,
  requireOnLoopback,
} from "../vip/loopback.js";
import { Network } from "../vip/network.js";
import { requireAddable } from "../vip/readiness.js";
import { PROVIDER_VIP_DESCRIPTION } from "./description.js";

export const PROVIDER_VIP_AGENT: BuiltInAgent = {
  async run(call) {
    // A stop must remove the addresses even if the rest is invalid.
    if (call.action !== "stop") validate(call);
    const addresses = readHostAddresses(call);
    switch (call.action) {
      case "start":
      case "migrate_from":
        return call.writeWatchFile(watchLines(await addToLoopback(call, addresses)));
      case "stop":
        return removeAddresses(findOnLoopback(addresses), (warning) => call.log(warning));
      case "monitor":
        return call.writeWatchFile(watchLines(requireOnLoopback(addresses)));
      case "ready":
        requireAddable(assignToLoopback(addresses));
        return warnOfCopies(addresses);
      // The other actions have nothing to do. After migrate_to, this node serves until the provider has switched.
    }
  },
};

function validate(call: AgentCall): void {
  readParameters(call, PROVIDER_VIP_DESCRIPTION);
  if (call.parameter("CRM_meta_clone_max") !== "")
    throw notConfigured("a provider delivers an address to only one node: take the resource out of its clone");
}

/** Providers tell their users to configure a floating address on every server. Such a copy answers without a lease. */
function warnOfCopies(addresses: readonly string[]): void {
  const [copy] = new Network().holders(addresses).filter(({ index }) => index !== LOOPBACK_INDEX);
  if (!copy) return;
  const command = shellLine(["ip", "address", "del", `${copy.address}/${copy.prefix}`, "dev", copy.link.name]);
  throw new AgentFailure(
    OcfRc.degraded,
    `${copy.address} is also on ${copy.link.name}, where no lease protects it: once the cluster runs the address, remove it from the network configuration, and run '${command}'`,
  );
}
