import type { Configuration } from "../../../src/core/cib/configuration.js";
import { applySetup } from "../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../src/formats/setups/options.js";

const SETUPS = [
  parseSetup("load-balancer", {
    vip: ["198.18.0.100", "2001:2::1"],
    proxy: ["haproxy"],
    check: ["tcp://127.0.0.1:80"],
  }),
  parseSetup("address", { name: ["dns"], vip: ["198.18.0.53", "2001:2::53"], check: ["tcp://127.0.0.1:53"] }),
  parseSetup("service", { unit: ["app"], vip: ["198.18.0.30"], "may-run-twice": ["true"], check: ["interface:eth0"] }),
];

/** Adds a set-up of each kind: the load balancer `lb`, the address `dns` and the unit `app`. Each has a check. */
export function withThreeServices(configuration: Configuration): Configuration {
  return SETUPS.reduce((each, setup) => applySetup(each, setup).configuration, configuration);
}
