/** A service for benchmarks and tests: a group of an address and a web server, with the lab's fence device. */
import { fileURLToPath } from "node:url";
import { stringify } from "yaml";
import type { StatusModel } from "../../src/status/model.js";
import type { Lab } from "../lab.js";

const WEB_SERVER = fileURLToPath(new URL("../programs/web-server.js", import.meta.url));
export const SITE_PORT = 8000;
export const SITE_ADDRESS = "198.18.0.100";

export function siteConfiguration(lab: Lab, names: readonly string[]): string {
  return stringify({
    properties: { "stonith-enabled": true },
    rsc_defaults: { "resource-stickiness": 100 },
    resources: { power: lab.fenceDevice(names), site: siteGroup() },
  });
}

function siteGroup(): object {
  const op = { monitor: { interval: "1s", timeout: "10s" } };
  const params = { ip: SITE_ADDRESS, cidr_netmask: 24, nic: "eth0" };
  const command = `${process.execPath} ${WEB_SERVER} site ${SITE_PORT}`;
  return {
    // The tests of this site are about fencing, which a leased address would not wait for.
    meta: { requires: "fencing" },
    group: {
      vip: { agent: "ocf:quorate:vip", params, op },
      web: { agent: "ocf:quorate:process", params: { command }, op },
    },
  };
}

/** Counts the successful fencing actions against the node. */
export function fenceCount(model: StatusModel, node: string): number {
  return model.state.status.fencing.filter((each) => each.target === node && each.state === "succeeded").length;
}
