/**
 * The demo's proxy: HAProxy if it is installed, else programs/embedded-proxy.ts run by `ocf:quorate:process`. Both skip
 * a dead web server.
 */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { isProgram, type LabProcess } from "../namespaces/processes.js";
import type { WebServer } from "../services/web-server.js";

const EMBEDDED = fileURLToPath(new URL("../programs/embedded-proxy.js", import.meta.url));

export interface WebProxy {
  /** The display name. */
  readonly title: string;
  /** The proxy's primitive in the cluster configuration. */
  readonly primitive: { readonly agent: string; readonly params: Readonly<Record<string, string>> };
  readonly isProcess: (process: LabProcess) => boolean;
}

export const PROXY_PORT = 80;

/** Returns a notice if HAProxy is not installed. */
export function haproxyMissing(): string | undefined {
  const probe = spawnSync("haproxy", ["-v"]);
  return probe.status === 0 ? undefined : "HAProxy is not installed; using a small embedded proxy instead.";
}

export function makeProxy(directory: string, servers: readonly WebServer[]): WebProxy {
  return haproxyMissing() ? embeddedProxy(servers) : haproxy(directory, servers);
}

function haproxy(directory: string, servers: readonly WebServer[]): WebProxy {
  const conf = join(directory, "haproxy.cfg");
  writeFileSync(conf, haproxyConfiguration(servers));
  return {
    title: "HAProxy",
    primitive: { agent: "ocf:quorate:haproxy", params: { conf } },
    isProcess: (each) => isProgram(each, "haproxy"),
  };
}

function haproxyConfiguration(servers: readonly WebServer[]): string {
  const lines = servers.map(({ name, endpoint }) => `  server ${name} ${endpoint} check inter 500ms`);
  return `global
  maxconn 4000
  stats socket /run/haproxy.sock mode 600

defaults
  mode http
  timeout connect 500ms
  timeout client 10s
  timeout server 10s
  timeout check 5s
  option redispatch
  retries 3

frontend web
  bind :${PROXY_PORT}
  default_backend servers

backend servers
  option forwardfor
  option httpchk GET /health
${lines.join("\n")}
`;
}

function embeddedProxy(servers: readonly WebServer[]): WebProxy {
  const command = [process.execPath, EMBEDDED, String(PROXY_PORT), ...servers.map((each) => each.endpoint)];
  return {
    title: "the embedded proxy",
    primitive: { agent: "ocf:quorate:process", params: { command: command.join(" ") } },
    isProcess: (each) => each.command.includes(EMBEDDED),
  };
}
