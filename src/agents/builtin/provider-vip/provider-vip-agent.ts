/**
 * ocf:quorate:provider-vip: virtual IP addresses that a provider delivers to one node.
 *
 * The agent only adds the addresses to `lo` and removes them. The core calls the provider's driver, so the result of an
 * action never depends on the provider's API.
 */
import { type AgentCall, type BuiltInAgent, notConfigured } from "../agent.js";
import { readParameters } from "../parameters.js";
import { removeAddresses, watchLines } from "../vip/addresses.js";
import {
  addToLoopback,
  assignToLoopback,
  findOnLoopback,
  readHostAddresses,
  requireOnLoopback,
} from "../vip/loopback.js";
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
        return requireAddable(assignToLoopback(addresses));
      // The other actions have nothing to do. After migrate_to, this node serves until the provider has switched.
    }
  },
};

function validate(call: AgentCall): void {
  readParameters(call, PROVIDER_VIP_DESCRIPTION);
  if (call.parameter("CRM_meta_clone_max") !== "")
    throw notConfigured("a provider delivers an address to only one node: take the resource out of its clone");
}
