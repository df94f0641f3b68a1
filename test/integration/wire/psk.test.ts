// Tags: safety
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { connect, createServer } from "node:tls";
import { pskClient } from "../../../src/wire/psk.js";

test("a server that ignores the key is rejected, even with a trusted certificate for its name", async (context) => {
  const request = "req -x509 -newkey ed25519 -nodes -subj /CN=localhost -keyout - -out -";
  const pem = execFileSync("openssl", request.split(" "), { stdio: "pipe" });
  const server = createServer({ key: pem, cert: pem }, (socket) => socket.on("error", () => undefined).end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close());
  const route = { host: "127.0.0.1", servername: "localhost", port: (server.address() as AddressInfo).port };
  const socket = connect({ ...pskClient("web/lb1", randomBytes(32)), ...route, ca: pem });
  context.after(() => socket.destroy());
  await assert.rejects(once(socket, "secureConnect"), /certificate instead of using the pre-shared key/);
});
