import assert from "node:assert/strict";
import { test } from "node:test";
import { parseSockets, parseTranslated } from "../../../../src/daemon/handover/sockets.js";

test("half-open connections are listed, and outgoing connection attempts are reported separately", () => {
  const output = `SYN-RECV 0 0 [::ffff:198.18.0.100]:80 [::ffff:198.18.0.51]:40000
ESTAB    0 0 [fd00::100]:80 [fe80::51]%eth0:40001
SYN-SENT 0 1 198.18.0.100:50000 198.18.0.21:8080
`;
  assert.deepEqual(parseSockets(output), {
    connections: ["198.18.0.100 80 198.18.0.51 40000", "fd00::100 80 fe80::51 40001"],
    connecting: ["198.18.0.100"],
  });
});

test("only open connections with a translated destination are taken from connection tracking", () => {
  const entry = (state: string, client: string, address: string, server: string) =>
    `ipv4 2 tcp 6 99 ${state} src=${client} dst=${address} sport=1 dport=80 src=${server} dst=${client} sport=80 dport=1 mark=0\n`;
  const table = [
    entry("ESTABLISHED", "198.18.0.51", "198.18.0.100", "172.17.0.2"),
    entry("ESTABLISHED", "198.18.0.52", "198.18.0.100", "198.18.0.100"),
    entry("TIME_WAIT", "198.18.0.53", "198.18.0.100", "172.17.0.2"),
    entry("ESTABLISHED", "198.18.0.54", "198.18.0.11", "172.17.0.2"),
    entry("SYN_RECV", "fd00:0:0:0:0:0:0:0051", "fd00:0:0:0:0:0:0:0100", "fd01:0:0:0:0:0:0:0002"),
  ].join("");
  assert.deepEqual(parseTranslated(table, ["198.18.0.100", "fd00::100"]), [
    "198.18.0.100 80 198.18.0.51 1",
    "fd00::100 80 fd00::51 1",
  ]);
});
