import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SystemdUnits } from "../../../../src/agents/systemd/units.js";
import { formatClientPort } from "../../../../src/core/cib/health/client-ports.js";
import { findCloud } from "../../../../src/daemon/survey/cloud.js";
import { findListeners, type Snapshot } from "../../../../src/daemon/survey/listeners.js";
import { listNginxBackends } from "../../../../src/daemon/survey/nginx.js";
import { listNginxServers } from "../../../../src/daemon/survey/nginx-configuration.js";
import type { TcpSocket } from "../../../../src/linux/netlink/tcp-sockets.js";
import { temporaryDirectory } from "../temporary-directory.js";

const VIP = "198.18.0.100";

test("the firmware names a cloud only for a machine with a network device", (context) => {
  const root = temporaryDirectory(context);
  const write = (file: string, text: string) => writeFileSync(join(root, "sys/class/dmi/id", file), `${text}\n`);
  for (const path of ["dmi/id", "net/eth0"]) mkdirSync(join(root, "sys/class", path), { recursive: true });
  write("sys_vendor", "Hetzner");
  assert.equal(findCloud(root), undefined);
  mkdirSync(join(root, "sys/class/net/eth0/device"));
  assert.equal(findCloud(root), "Hetzner");
  write("sys_vendor", "Microsoft Corporation");
  assert.equal(findCloud(root), undefined);
  write("chassis_asset_tag", "7783-7084-3265-9085-8269-3286-77");
  assert.equal(findCloud(root), "Azure");
});

test("a local user cannot add a protocol to the holder's port, or hide one on a standby", async () => {
  const protocolsOn = async (copies: readonly object[], tcpUser: number, udpUser: number) => {
    const socket = (state: string, uid: number) => ({ state, uid, local: { address: VIP, port: 8080 } }) as TcpSocket;
    const foreignSockets = [socket("listening", tcpUser), socket("closed", udpUser)];
    const network = { holders: () => copies, hasRoutedAddress: () => false, isLocal: () => copies.length > 0 };
    const snapshot = { network, sockets: [], foreignSockets } as unknown as Snapshot;
    const host = { directory: "", units: new SystemdUnits(), watchedProcesses: () => [] };
    const subject = { servers: [], addresses: [{ address: VIP, foreignPorts: [8080] }] };
    const { tcp, udp } = await findListeners(subject, snapshot, host);
    return [...tcp.map(() => "tcp"), ...udp.map(() => "udp")].join();
  };
  const holder = [{ index: 2 }];
  assert.equal(await protocolsOn(holder, 33, 33), "tcp,udp");
  assert.equal(await protocolsOn(holder, 33, 4001), "tcp");
  assert.equal(await protocolsOn(holder, 4001, 0), "udp");
  assert.equal(await protocolsOn(holder, 4001, 4002), "");
  assert.equal(await protocolsOn([], 4001, 4002), "tcp,udp");
});

test("nginx's backends are the upstream blocks and the literal targets that are in use", async () => {
  const text = `http {
    upstream app { server 198.18.0.21; server 198.18.0.22:81 down; server unix:/run/app.sock backup; }
    upstream unused { server 198.18.0.23; }
    server {
      location ~ "^/a{2}#" { proxy_pass http://app$request_uri; } # proxy_pass http://198.18.0.24;
      location /b { if ($b) { proxy_pass "https://[2001:2::21]"; } }
      location /c { fastcgi_pass 198.18.0.11:9000; }
      location /d { proxy_pass http://web\${number}.example; }
    }
  }
  stream { server { listen 53 udp; proxy_pass 198.18.0.25:53; } }`;
  const backends = await listNginxBackends(listNginxServers(text), (address) => address === "198.18.0.11");
  const server = (address: string, port: number) => ({
    name: formatClientPort({ address, port }),
    isBackup: false,
    endpoints: [{ address, port }],
  });
  assert.deepEqual(backends, [
    { name: "app", servers: [server("198.18.0.21", 80), { name: "a Unix socket", isBackup: true, endpoints: [] }] },
    { name: "[2001:2::21]:443", servers: [server("2001:2::21", 443)] },
    { name: "localhost:9000", servers: [server("198.18.0.11", 9000)] },
  ]);
});
