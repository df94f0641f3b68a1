import assert from "node:assert/strict";
import { test } from "node:test";
import type { SurveyedBackend } from "../../../../src/core/health/survey/survey.js";
import { findHaproxyDeadEnds, findNginxDeadEnds } from "../../../../src/daemon/survey/dead-ends.js";
import { haproxyPorts, isInTcpMode, nginxPorts } from "../../../../src/daemon/survey/http-ports.js";
import { listNginxServers } from "../../../../src/daemon/survey/nginx-configuration.js";

test("the routes to a backend of HAProxy that cannot serve are counted", async () => {
  const count = async (rule: string, state: SurveyedBackend["state"] = "empty", own = "") => {
    const text = `frontend web\n bind :80\n ${rule}\nbackend be_api\n ${own}`;
    const entries = ["api", "be_api", "be_api"].map((value) => ({ key: "k", value }));
    const [found] = await findHaproxyDeadEnds(text, [{ resource: "proxy", backend: "be_api", state }], async () => [
      { kind: "map", path: "/used", entries },
      { kind: "map", path: "/other", entries: [] },
    ]);
    return found?.routes ?? 0;
  };
  assert.equal(await count(""), 0);
  assert.equal(await count("use_backend be_api if { path /a }\n default_backend be_api"), 2);
  assert.equal(await count("default_backend be_api", "untested"), 0);
  assert.equal(await count("use_backend %[path,map_beg(/used)]"), 2);
  assert.equal(await count("use_backend be_%[path,map_beg(/used)]"), 1);
  assert.equal(await count("use_backend %[path,map_beg(/other)]"), 0);
  assert.equal(await count("use_backend %[path,map_beg(/other,be_api)]"), 1);
  assert.equal(await count("use_backend %[path,map_beg(/unread)]"), 1);
  assert.equal(await count("use_backend %[var(txn.name)]", "serverless"), 0);
  assert.equal(await count("default_backend be_api", "serverless"), 1);
  assert.equal(await count("default_backend be_api", "serverless", "http-request deny"), 0);
});

test("an upstream of nginx is a dead end if it is used, and all its servers are closed or marked down", () => {
  const blocks = listNginxServers(`http {
    upstream off { server a down; } upstream idle { server a down; } upstream shut { server b; } upstream ok { server c; }
    server { location /a { proxy_pass http://off/a; } location /b { grpc_pass shut; } location / { proxy_pass http://ok; } }
  }`);
  const tried = [
    { resource: "proxy", backend: "shut", endpoint: "b:80", state: "closed" },
    { resource: "proxy", backend: "ok", endpoint: "c:80", state: "open" },
  ] as const;
  assert.deepEqual(
    findNginxDeadEnds("proxy", blocks, tried).map(({ backend }) => backend),
    ["off", "shut"],
  );
});

test("a port is in TCP mode only if its frontend and its backends are", () => {
  const endpoint = { address: "198.18.0.100", port: 5000 };
  const isTcp = (text: string) => isInTcpMode(endpoint, haproxyPorts(text, []));
  const defaults = "defaults raw\n mode tcp\ndefaults\n mode http\n";
  assert.equal(isTcp("listen db\n bind :5000 accept-proxy"), true);
  assert.equal(isTcp(`${defaults}listen db\n bind :5000`), false);
  assert.equal(isTcp(`${defaults}listen db from raw\n bind :5000`), true);
  const split = `${defaults}frontend db\n mode tcp\n bind :5000\n default_backend db\nbackend db\n`;
  assert.deepEqual([isTcp(split), isTcp(`${split} mode tcp`)], [false, true]);
  const inModule = (module: string) => isInTcpMode(endpoint, nginxPorts(`${module} { server { listen 5000; } }`));
  assert.deepEqual([inModule("stream"), inModule("http")], [true, false]);
});
