/** The states of real servers, from a configuration and a table that Linux 6.12 has printed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareWithTable, parseIpvsTable } from "../../../../src/agents/builtin/servers/lvs/ipvs-table.js";
import { readStatements } from "../../../../src/formats/keepalived/statements.js";
import { readVirtualServers } from "../../../../src/formats/keepalived/virtual-servers.js";

const TABLE = `IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port Forward Weight ActiveConn InActConn
TCP  C612006E:01BB wlc
  -> C6120015:01BB      Route   1      0          0
UDP  [2001:0db8:0000:0000:0000:0000:0000:0001]:0035 wrr persistent 7500 80000000
  -> [2001:0db8:0000:0000:0000:0000:0000:0002]:0035      Route   3      0          0
TCP  C6120064:0050 rr
  -> C6120015:1F90      Masq    1      0          0
  -> C6120016:1F90      Masq    0      2          0
FWM  00000011 wlc
  -> C6120015:0000      Route   1      0          0
`;

function parse(text: string) {
  const context = { node: "lb1", include: () => [], reportError: () => undefined };
  return readVirtualServers(readStatements({ file: "", text }, context));
}

function compare(text: string) {
  const { missing, servers } = compareWithTable(parse(text), parseIpvsTable(TABLE));
  const lines = servers.map((each) => `${each.backend}/${each.server} ${each.admin} ${each.health} ${each.weight}`);
  return { missing, lines };
}

const checked = (endpoint: string, weight = 1) => `real_server ${endpoint} { weight ${weight}\n TCP_CHECK { } }\n`;
const web = (body: string) => `virtual_server 198.18.0.100 80 { protocol TCP\n${body} }`;

test("a server is down if the kernel lacks it or has taken its weight", () => {
  const servers = checked("198.18.0.21 8080") + checked("198.18.0.21 8081") + checked("198.18.0.22 8080", 5);
  assert.deepEqual(compare(web(servers)).lines, [
    "198.18.0.100:80/198.18.0.21:8080 ready up 1",
    "198.18.0.100:80/198.18.0.21:8081 ready down 1",
    "198.18.0.100:80/198.18.0.22:8080 ready down 5",
  ]);
});

test("a configured weight of 0 is a drain, and the sorry server is no real server", () => {
  assert.deepEqual(compare(web(`sorry_server 198.18.0.21 8080\n${checked("198.18.0.22 8080", 0)}`)).lines, [
    "198.18.0.100:80/198.18.0.22:8080 drain up 0",
  ]);
});

test("a server that only the kernel has is shown", () => {
  assert.ok(compare(web("")).lines.includes("198.18.0.100:80/198.18.0.21:8080 ready unchecked 1"));
});

test("IPv6, marks and groups are matched, and direct routing ignores the configured port", () => {
  const { missing, lines } = compare(`
    virtual_server 2001:DB8:0::1 53 { protocol UDP\n real_server 2001:db8::2 { weight 3 } }
    virtual_server fwmark 17 { ${checked("198.18.0.21 0")} }
    virtual_server_group tls { 198.18.0.110-111 443 }
    virtual_server group tls { protocol TCP\n ${checked("198.18.0.21 8443")} }`);
  assert.deepEqual(missing, []);
  assert.deepEqual(lines, [
    "2001:db8::1.53-udp/2001:db8::2 ready unchecked 3",
    "fwmark-17/198.18.0.21 ready up 1",
    "tls/198.18.0.21:8443 ready up 1",
  ]);
});

test("a virtual server is missing only if its place in the table is known", () => {
  const { missing } = compare(`
    virtual_server 198.18.0.100 80 { protocol UDP }
    virtual_server 198.18.0.100 81 { protocol TCP }
    virtual_server fwmark 11 { }
    virtual_server $UNKNOWN 80 { }
    virtual_server_group marked { 198.18.0.120 443 }
    virtual_server group marked { }`);
  assert.deepEqual(missing, ["198.18.0.100:80-udp", "198.18.0.100:81", "fwmark-11"]);
});

test("the interval of a virtual server is that of its slowest checker", () => {
  const plain = checked("198.18.0.21 80");
  const slow = "real_server 198.18.0.22 80 { TCP_CHECK { delay_loop 9\n } }\n";
  const bodies = [plain, `delay_loop 6\n${plain}`, `delay_loop 6\n${plain}${slow}`];
  assert.deepEqual(
    bodies.map((body) => parse(web(body))[0]?.checkIntervalMs),
    [60_000, 6000, 9000],
  );
});
