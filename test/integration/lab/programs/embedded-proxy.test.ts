import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { eventually } from "../../../lab/support/eventually.js";
import { freePort } from "../../../unit/daemon/loopback.js";

const PROGRAM = fileURLToPath(new URL("../../../../lab/programs/embedded-proxy.js", import.meta.url));

const servers: Server[] = [];
const proxies: ChildProcess[] = [];
after(() => {
  for (const server of servers) server.close();
  for (const proxy of proxies) proxy.kill();
});

async function listen(server: Server): Promise<number> {
  servers.push(server.listen(0, "127.0.0.1"));
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

function webServer(name: string): Promise<number> {
  const responseBody = (clientAddress: string) => `${name} to ${clientAddress}`;
  return listen(
    createServer((request, response) => response.end(responseBody(String(request.headers["x-forwarded-for"])))),
  );
}

/** Returns a port without a listener. */
async function unusedPort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  server.close();
  return port;
}

async function startProxy(...backends: number[]): Promise<string> {
  const port = await freePort();
  const endpoints = backends.map((each) => `127.0.0.1:${each}`);
  proxies.push(spawn(process.execPath, [PROGRAM, String(port), ...endpoints], { stdio: "inherit" }));
  const url = `http://127.0.0.1:${port}/`;
  await eventually("the proxy answers", async () =>
    assert.ok(
      await fetchPage(url).then(
        () => true,
        () => false,
      ),
    ),
  );
  return url;
}

async function fetchPage(url: string): Promise<string> {
  return (await fetch(url, { headers: { connection: "close" } })).text();
}

test("requests alternate between the servers and carry X-Forwarded-For", async () => {
  const url = await startProxy(await webServer("web1"), await webServer("web2"));
  const pages = [await fetchPage(url), await fetchPage(url)].sort();
  assert.deepEqual(pages, ["web1 to 127.0.0.1", "web2 to 127.0.0.1"]);
});

test("a dead web server is skipped", async () => {
  const url = await startProxy(await unusedPort(), await webServer("web2"));
  assert.deepEqual([await fetchPage(url), await fetchPage(url)], ["web2 to 127.0.0.1", "web2 to 127.0.0.1"]);
});

test("the proxy returns 503 if no web server is up", async () => {
  const url = await startProxy(await unusedPort());
  const response = await fetch(url);
  assert.equal(response.status, 503);
  assert.equal(await response.text(), "no web server answers\n");
});
