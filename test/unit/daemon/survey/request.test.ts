// Tags: full, isolated
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";
import { type TestContext, test } from "node:test";
import { createServer as createTlsServer } from "node:tls";
import { shakeHands } from "../../../../src/daemon/survey/request.js";
import { makeCertificate } from "../files/certificate.js";

async function listen(context: TestContext, server: Server) {
  context.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { address: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

test("repeated handshakes show the certificate, and do not crash the process", async (context) => {
  const { certificate: cert, key } = makeCertificate("site.example", 90);
  const site = await listen(
    context,
    createTlsServer({ cert, key }, (socket) => socket.on("error", () => undefined).resume()),
  );
  for (let count = 0; count < 10; count++)
    assert.deepEqual((await shakeHands(site, "service-address", "whole")).certificate?.names, ["site.example"]);
});

test("the handshake with a plain port fails", async (context) => {
  const site = await listen(
    context,
    createServer((socket) =>
      socket
        .on("error", () => undefined)
        .resume()
        .end("HTTP/1.0 400\r\n\r\n"),
    ),
  );
  assert.deepEqual(await shakeHands(site, "service-address", "whole"), { failedHandshake: site });
});
