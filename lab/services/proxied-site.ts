/** A service for planned moves: a HAProxy clone that serves all requests itself, and a colocated address. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { Lab } from "../lab.js";

export const HAPROXY_CONFIG = `defaults
  mode http
  timeout connect 1s
  timeout server 10s
  timeout client 10m
  timeout http-keep-alive 10m
frontend site
  bind :::80 v4v6
  http-request return status 200 content-type text/plain string here
`;

/** Returns the YAML configuration. `names` are the nodes; `ip` is the `ip` parameter of the vip agent. */
export function proxiedSite(lab: Lab, names: readonly string[], ip: string): string {
  const conf = join(lab.settings.directory, "haproxy.cfg");
  writeFileSync(conf, HAPROXY_CONFIG);
  const op = { monitor: { interval: "1s", timeout: "20s" } };
  const meta = { requires: "fencing" };
  return stringify({
    properties: { "stonith-enabled": true },
    rsc_defaults: { "resource-stickiness": 100 },
    resources: {
      power: lab.fenceDevice(names),
      proxies: { clone: { proxy: { agent: "ocf:quorate:haproxy", params: { conf }, meta, op } } },
      vip: { agent: "ocf:quorate:vip", params: { ip, nic: "eth0" }, meta, op },
    },
    constraints: {
      "vip-with-proxy": { colocation: "vip", with: "proxies", score: "INFINITY" },
      "proxy-first": { order: ["proxies", "vip"], kind: "Mandatory" },
    },
  });
}
