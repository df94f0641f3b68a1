import assert from "node:assert/strict";
import { test } from "node:test";
import { type ConfiguredPort, haproxyPorts, nginxPorts, schemeOf } from "../../../../src/daemon/canary/http-ports.js";

function schemes(configured: readonly ConfiguredPort[]) {
  return [80, 443, 8443, 3306, 25].map((port) => schemeOf({ address: "198.18.0.100", port }, configured));
}

const EXPECTED = ["http", "https", undefined, undefined, undefined];

test("only HAProxy's plain HTTP frontends get a request", () => {
  const text = `frontend web
  bind ipv4@:80,127.0.0.1:25
  bind 198.18.0.100:443 ssl crt site.pem
  bind :8443 accept-proxy
listen db
  bind :3306`;
  assert.deepEqual(schemes(haproxyPorts(text, ["web"])), EXPECTED);
});

test("only the servers in nginx's http block get a request", () => {
  const text = `mail { server { listen 25; } }
http { server { listen 198.18.0.100; listen 443 ssl; } server { listen 443; listen 8443 proxy_protocol; } }
stream { # http {
  server { listen 3306; } }`;
  assert.deepEqual(schemes(nginxPorts(text)), EXPECTED);
});
