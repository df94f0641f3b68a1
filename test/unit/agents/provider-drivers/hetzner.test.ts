import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { runWithMocks } from "./mock-programs.js";

test("the driver reads its server's id from the metadata server that it is given", async (context) => {
  const server = createServer(({ url }, response) =>
    url === "/hetzner/v1/metadata/instance-id" ? response.end("4701") : response.writeHead(404).end(),
  ).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const command = ["provider-drivers/hetzner", "owner", "198.18.9.1"] as const;
  const mocks = { hcloud: `echo '[{"id": 1, "ip": "198.18.9.1", "server": 4701}]'` };
  assert.equal(await runWithMocks(context, { command, mocks, metadataUrl: `${origin}/` }), "0|self|");
  const failure = await runWithMocks(context, { command, mocks, metadataUrl: `${origin}/wrong` });
  assert.match(failure, /^1\|\|cannot read .*\/wrong\/hetzner.*404.*check the parameter metadata_url/);
});
