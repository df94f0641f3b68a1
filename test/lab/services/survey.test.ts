/** What a node observes for the comparison of standbys, with real proxies and kernels but without a cluster. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import type { Machine } from "../../../lab/namespaces/machine.js";
import type { NodeSurveyRequest, ServiceGroup } from "../../../src/core/health/survey/node-survey.js";
import { type Endpoint, type Offer, urlOf } from "../../../src/core/health/survey/survey.js";
import { makeCertificate } from "../../unit/daemon/files/certificate.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { startSurveyHost } from "./survey-host.js";

const VIP = "198.18.0.100";
const VIP6 = "2001:2::100";
const NOTHING: NodeSurveyRequest = { groups: [], addresses: [{ address: VIP }], isThorough: false, watched: [] };

/** Answers each connection with a status of 200, and adds a line to /run/connections. */
const COUNTING_SERVER = `net.createServer((socket) => {
  fs.appendFileSync("/run/connections", socket.localPort + "\\n");
  socket.on("error", () => {}).once("data", () => socket.end("HTTP/1.0 200 OK\\r\\n\\r\\n"));
})`;

const HAPROXY_DEFAULTS = `defaults
  mode http
  timeout client 5s
  timeout server 5s
  timeout connect 1s`;

const sh = (machine: Machine, script: string, input = "") => machine.runOrFail(["sh", "-ec", script], { input });
const portsOf = (endpoints: readonly Endpoint[]) => endpoints.map(({ port }) => port);
const statesOf = ({ backends }: Offer) => Object.fromEntries(backends.map(({ backend, state }) => [backend, state]));
const gradesOf = ({ replies }: Offer) => Object.fromEntries(replies.map((each) => [urlOf(each), each.grade]));

/** Runs a script that stays in the background, and resolves once it has called `ready`. */
async function runInBackground(machine: Machine, script: string, node = process.execPath): Promise<void> {
  const prelude = `const ready = () => console.log("ready");`;
  const child = machine.spawn([node, "-e", prelude + script], ["ignore", "pipe", "inherit"]);
  await new Promise((resolve, reject) => {
    child.stdout?.once("data", resolve);
    child.once("exit", () => reject(new Error(`the script has ended: ${script}`)));
  });
}

function addRule(machine: Machine, hook: "input" | "output", rule: string): Promise<string> {
  return sh(
    machine,
    "nft -f -",
    `table inet test { chain ${hook} { type filter hook ${hook} priority 0; ${rule}; }; }\n`,
  );
}

function writeCertificate(machine: Machine, path: string, name: string): Promise<string> {
  const { certificate, key } = makeCertificate(name, 30, [`DNS:${name}`, `IP:${VIP6}`]);
  return sh(machine, `mkdir -p /run/certs; cat >${path}`, certificate + key);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let machines = 0;

  async function startMachine(context: TestContext): Promise<Machine> {
    const machine = await lab().startClient(`m${++machines}`);
    context.after(() => machine.close());
    return machine;
  }

  async function startNode(context: TestContext) {
    const machine = await startMachine(context);
    return { machine, host: startSurveyHost(machine) };
  }

  /** `setUp` is a script that runs before the proxy starts. */
  async function startProxy(
    context: TestContext,
    type: string,
    configuration: (machine: Machine) => string,
    setUp = "",
  ) {
    const { machine, host } = await startNode(context);
    const server = { resource: "lb", agent: { class: "ocf", provider: "quorate", type } } as const;
    const group: ServiceGroup = { services: ["site"], servers: [server], addresses: [{ address: VIP }] };
    const run = async (operation: string, executor = host) => {
      const spec = { ...server, operation, interval: 0, timeoutMs: 20_000, params: { conf: "/run/proxy.conf" } };
      const { rc, exitReason } = await executor.runOperation(spec);
      assert.equal(rc, 0, exitReason);
    };
    const survey = async (isThorough = false, executor = host) =>
      (await executor.surveyNode({ ...NOTHING, groups: [group], isThorough })).groups[0]?.offer;
    const offer = async (isThorough = false) => (await survey(isThorough)) ?? assert.fail("the group is left out");
    await writeCertificate(machine, "/run/certs/a.pem", "a.example");
    await writeCertificate(machine, "/run/certs/b.pem", "b.example");
    await sh(machine, `cat >/run/proxy.conf; ${setUp}`, configuration(machine));
    await run("start");
    return { machine, run, survey, offer };
  }

  async function startServer(context: TestContext) {
    const machine = await startMachine(context);
    await runInBackground(machine, `${COUNTING_SERVER}.listen(5432); ${COUNTING_SERVER}.listen(8080, ready)`);
    const count = async (port: number) => Number(await sh(machine, `grep -sc ${port} /run/connections || true`));
    return { address: machine.address, count };
  }

  test("HAProxy offers the same with and without the address", { skip: missing("haproxy") }, async (context) => {
    const server = await startServer(context);
    const { machine, run, survey, offer } = await startProxy(
      context,
      "haproxy",
      ({ address }) => `global
  log ${server.address}:514 local0
defaults
  mode http
  log global
  timeout client 5s
  timeout server 5s
  timeout connect 1s
log-forward syslog
  dgram-bind :1514
  log global
frontend web
  bind ${VIP}:80 transparent
  bind :443 ssl crt /run/certs/
  bind ${address}:81
  use_backend app if { hdr(host) -i a.example }
backend app
  server web ${server.address}:8080
listen db
  mode tcp
  bind :5432 ssl crt /run/certs/b.pem
  server db ${server.address}:5432
`,
    );
    const standby = await offer();
    assert.deepEqual(portsOf(standby.listeners), [80, 443, 5432]);
    assert.deepEqual(statesOf(standby), { app: "up", db: "up" });
    assert.equal(gradesOf(standby)["https://a.example:443/"], "served");
    assert.deepEqual(
      standby.certificates.map(({ port, host, names }) => `${port} ${host ?? "-"}: ${names}`),
      ["443 -: a", "443 a.example: a", "443 b.example: b", "5432 -: b", "5432 a.example: b", "5432 b.example: b"].map(
        (line) => `${line.replace(": ", `: ${VIP6},`)}.example`,
      ),
    );
    assert.ok(standby.certificates.every((each) => each.isSelfSigned && each.validTo > Date.now()));
    assert.equal(await server.count(5432), 0, "the database gets no connection");

    const requests = await server.count(8080);
    assert.deepEqual(portsOf((await offer()).udpListeners), [1514], "the socket that sends the log is no listener");
    assert.equal(await server.count(8080), requests, "the replies are remembered");
    await offer(true);
    assert.equal(await server.count(8080), 2 * requests);
    await sh(machine, `ip address add ${VIP}/24 dev eth0`);
    assert.deepEqual(await offer(), standby);
    assert.equal(await server.count(8080), 3 * requests);

    await writeCertificate(machine, "/run/certs/a.pem", "a-renewed.example");
    await sh(machine, "kill -USR2 $(cat /run/executor/agents/haproxy-lb.pid)");
    await eventually("a reload by hand shows the new certificate", async () =>
      assert.ok((await offer()).certificates[0]?.names.includes("a-renewed.example")),
    );

    const restarted = startSurveyHost(machine);
    assert.equal(await survey(false, restarted), undefined, "a new daemon does not know the processes yet");
    await run("monitor", restarted);
    assert.deepEqual((await survey(false, restarted))?.listeners, standby.listeners);
    await run("stop");
    assert.deepEqual((await offer()).listeners, []);
  });

  test("a certificate has a chain if the server sends an intermediate", {
    skip: missing("haproxy"),
  }, async (context) => {
    const { offer } = await startProxy(
      context,
      "haproxy",
      () => `${HAPROXY_DEFAULTS}
frontend web
  bind :441 ssl crt /run/full.pem
  bind :442 ssl crt /run/bare.pem
  bind :443 ssl crt /run/direct.pem
`,
      `cd /run
      issue() {
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$1 -keyout $1.key -out $1.crt $2
      }
      issue root; issue middle "-CA root.crt -CAkey root.key"; issue leaf "-CA middle.crt -CAkey middle.key"
      cat leaf.crt middle.crt leaf.key >full.pem; cat leaf.crt leaf.key >bare.pem; cat middle.crt root.crt middle.key >direct.pem`,
    );
    const shown = (await offer()).certificates.filter(({ host }) => host === undefined);
    assert.deepEqual(
      shown.map(({ port, issuer, hasChain }) => `${port} ${issuer} ${hasChain}`),
      ["441 CN=middle true", "442 CN=middle false", "443 CN=root false"],
    );
  });

  test("the sites in the pattern files that HAProxy has loaded count", {
    skip: missing("haproxy"),
  }, async (context) => {
    const { machine, offer } = await startProxy(
      context,
      "haproxy",
      () => `${HAPROXY_DEFAULTS}
frontend web
  bind :80
  http-request deny if { hdr(referer) -f /run/referers }
  use_backend app if { hdr(host) -i -f /run/hosts;help -f /run/empty }
  use_backend %[req.hdr(host),lower,word(1,:),map(/run/hosts.map)]
backend app
  http-request return status 200
`,
      `cd /run; echo spam.example >referers; echo Listed.example >'hosts;help'; touch empty
      (echo shop.example app; echo .suffix.example app) >hosts.map`,
    );
    const loaded = await offer();
    assert.deepEqual([loaded.hosts, loaded.reporting], [["listed.example", "shop.example"], ["lb"]]);
    assert.equal(gradesOf(loaded)["http://shop.example:80/"], "served");
    await sh(machine, "echo new.example app >/run/hosts.map");
    assert.deepEqual((await offer(true)).hosts, loaded.hosts, "the file is not loaded yet");
    await sh(machine, "kill -USR2 $(cat /run/executor/agents/haproxy-lb.pid)");
    await eventually("a reload shows the new map", async () =>
      assert.deepEqual((await offer()).hosts, ["listed.example", "new.example"]),
    );
  });

  test("nginx shows the servers that it cannot reach", { skip: missing("nginx") }, async (context) => {
    const server = await startServer(context);
    const { machine, offer } = await startProxy(
      context,
      "nginx",
      ({ address }) => `user root;
error_log /run/error.log;
events {}
http {
  access_log off;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((each) => `${each}_temp_path /run/${each};`).join(" ")}
  upstream app { server ${server.address}:8080; }
  upstream spare { server ${server.address}:9; server ${server.address}:8080 backup; }
  server {
    listen 443 ssl;
    server_name a.example;
    ssl_certificate /run/certs/a.pem;
    ssl_certificate_key /run/certs/a.pem;
    location / { proxy_pass http://app; }
    location /spare { proxy_pass http://spare/; }
    location /literal { proxy_pass http://${server.address}:5432; }
    location /local { proxy_pass http://${address}:9000; }
  }
  server { listen 80; return 404; }
  server { listen ${VIP}:80; return 200; }
  server { listen ${address}:9000; server_name status.example; location / { proxy_pass http://127.0.0.1:9; } }
}
`,
    );
    const sound = await offer();
    const literal = `${server.address}:5432`;
    assert.deepEqual(statesOf(sound), { app: "up", spare: "backup-only", [literal]: "up", "localhost:9000": "up" });
    assert.deepEqual([sound.hosts, sound.reporting, sound.certificates.length], [["a.example"], ["lb"], 2]);
    // At the node's own address, another block would answer on port 80.
    assert.deepEqual(gradesOf(sound), { [`https://${VIP}:443/`]: "served", "https://a.example:443/": "served" });
    assert.equal(await server.count(5432), 0);

    await addRule(machine, "output", "tcp dport 8080 drop");
    assert.deepEqual(statesOf(await offer()), { ...statesOf(sound), app: "empty", spare: "empty" });
    await sh(machine, `ip route add unreachable ${server.address}`);
    assert.equal(statesOf(await offer())[literal], "empty");
  });

  test("a port of an unknown program counts on the service address or a wildcard", async (context) => {
    const { machine, host } = await startNode(context);
    await sh(machine, `ip address add ${VIP}/24 dev eth0`);
    await runInBackground(
      machine,
      `net.createServer().listen(8001); net.createServer().listen(8002, "${VIP}"); net.createServer().listen(8009);
      net.createServer().listen(8003, "127.0.0.1"); net.createServer().listen(8004, "${machine.address}");
      dgram.createSocket("udp4").bind(8005); dgram.createSocket("udp4").bind(8001, ready);`,
    );
    const ports = [8001, 8002, 8003, 8004, 8005];
    const addresses = [{ address: VIP, ports, foreignPorts: ports }];
    const { groups } = await host.surveyNode({ ...NOTHING, groups: [{ services: ["site"], servers: [], addresses }] });
    assert.deepEqual(groups[0]?.offer.listeners, [
      { address: VIP, port: 8001, isBoundToAddress: false },
      { address: VIP, port: 8002, isBoundToAddress: true },
    ]);
    assert.deepEqual(portsOf(groups[0]?.offer.udpListeners ?? []), [8001, 8005]);
  });

  test("without stated ports, the other listeners of a checked program count", async (context) => {
    const { machine, host } = await startNode(context);
    const listen = "const listen = (...where) => net.createServer().listen(...where);";
    await runInBackground(
      machine,
      `${listen} listen(8443); listen(40000); listen(8444, "127.0.0.1");
      listen(8081, "127.0.0.1", ready).once("connection", () => listen(8445));`,
    );
    await runInBackground(machine, `${listen} listen(9100, ready)`);
    await sh(machine, `touch /run/dockerd; mount --bind ${process.execPath} /run/dockerd`);
    await runInBackground(machine, `${listen} listen(8082); listen(9200, ready)`, "/run/dockerd");
    const survey = async (foreignPorts: number[], ports?: number[]) => {
      const group = { services: ["site"], servers: [], addresses: [{ address: VIP, foreignPorts, ports }] };
      const { groups } = await host.surveyNode({ ...NOTHING, groups: [group] });
      return portsOf(groups[0]?.offer.listeners ?? []).sort();
    };
    assert.deepEqual(await survey([8081]), [8443]);
    await machine.runOrFail([process.execPath, "-e", `net.connect(8081, "127.0.0.1", () => process.exit())`]);
    await eventually("a new listener counts", async () => assert.deepEqual(await survey([8081]), [8443, 8445]));
    assert.deepEqual(await survey([8081], [8081]), []);
    assert.deepEqual(await survey([8082]), [8082]);
  });

  test("the own address is beside the virtual one, and a route that needs that one does not count", async (context) => {
    const { machine, host } = await startNode(context);
    await runInBackground(machine, `net.createServer().listen(22); net.createServer().listen(25, "127.0.0.1", ready)`);
    await sh(
      machine,
      `ip link add public type veth peer name other; ip link set public up; ip link set other up
      ip address add 198.18.5.11/24 dev public; ip address add 198.18.6.100/24 dev public; ip address add 198.18.6.11/24 dev public
      ip address add 198.18.7.100/24 dev other; ip address add ${VIP}/32 dev lo; ip address add 2001:2::11/64 dev public nodad
      ip route replace default via 198.18.7.1; ip -6 route replace default via 2001:2::1 dev public`,
    );
    const addresses = [VIP, "198.18.0.101", "198.18.6.100", "198.18.7.100", VIP6, "198.18.9.100"].map((address) => ({
      address,
    }));
    const { interfaces, cloud } = await host.surveyNode({ ...NOTHING, addresses });
    assert.deepEqual(interfaces, [
      { addresses: [VIP, "198.18.0.101"], ownAddress: machine.address, ownPorts: [22], hasDefaultRoute: false },
      { addresses: ["198.18.6.100"], ownAddress: "198.18.6.11", ownPorts: [22], hasDefaultRoute: false },
      { addresses: ["198.18.7.100"], ownPorts: [], hasDefaultRoute: false },
      { addresses: [VIP6], ownAddress: "2001:2::11", ownPorts: [22], hasDefaultRoute: true },
    ]);
    assert.equal(cloud, undefined);
    await sh(machine, "ip route replace default via 198.18.6.1");
    const named = await host.surveyNode({ ...NOTHING, addresses: [{ address: "198.18.9.100", nic: "eth0" }] });
    assert.deepEqual(named.interfaces, [
      { addresses: ["198.18.9.100"], ownAddress: machine.address, ownPorts: [22], hasDefaultRoute: true },
    ]);
  });

  test("a firewall test tells the other node's rules from its own", async (context) => {
    const { machine, host } = await startNode(context);
    const other = await startMachine(context);
    await runInBackground(other, "net.createServer().listen(82); net.createServer().listen(80, ready)");
    await addRule(other, "input", "tcp dport 82 drop; tcp dport 83 reject");
    await addRule(machine, "output", "tcp dport 84 drop");
    await sh(other, "ip address add 198.18.8.1/32 dev lo; ip address add 2001:2::12/64 dev eth0 nodad");
    await sh(machine, `ip route flush exact 0/0; ip route add 198.18.8.1 via ${other.address}`);
    await sh(machine, "ip address add 2001:2::11/64 dev eth0 nodad");
    const results = await host.testFirewalls([
      { address: other.address, ports: [80, 81, 82, 83, 84] },
      ...["198.18.8.1", "2001:2::12", machine.address, "198.18.9.1"].map((address) => ({ address, ports: [80] })),
    ]);
    assert.deepEqual(
      results,
      [
        { address: other.address, isRouted: false, accepted: [80], refused: [81], unanswered: [82, 83] },
        { address: "198.18.8.1", isRouted: true, accepted: [80], refused: [], unanswered: [] },
        { address: "2001:2::12", isRouted: false, accepted: [80], refused: [], unanswered: [] },
      ].map((each) => ({ ...each, isIsolated: false })),
    );
  });

  test("a node is isolated only if no known host of the network answers", async (context) => {
    const { machine, host } = await startNode(context);
    const other = await startMachine(context);
    await sh(other, "ip address add 2001:2::13/64 dev eth0 nodad");
    await sh(machine, "ip route flush exact 0/0; ip address add 2001:2::14/64 dev eth0 nodad");
    const test = async (...addresses: string[]) =>
      (await host.testFirewalls(addresses.map((address) => ({ address, ports: [80] })))).map((each) => each.isIsolated);
    // No host has these addresses, so only the kernel's cache can supply a witness.
    const absent = ["198.18.0.99", "2001:2::99"];
    assert.deepEqual(await test(other.address, "2001:2::13"), [false, false]);
    assert.deepEqual(await test(...absent), [false, false]);
    await sh(other, "ip link set eth0 down");
    assert.deepEqual(await test(...absent), [true, true]);
  });

  test("a port is idle only if no other host has become its client", async (context) => {
    const { machine, host } = await startNode(context);
    const client = await startMachine(context);
    await sh(machine, `ip address add ${VIP}/24 dev eth0; ip address add ${VIP6}/64 dev eth0 nodad`);
    await sh(client, "ip address add 2001:2::51/64 dev eth0 nodad");
    await addRule(machine, "input", "iif eth0 tcp dport 81 drop");
    await runInBackground(
      machine,
      `for (const port of [80, 81, 82, 83]) net.createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(port);
      setInterval(() => net.connect(81, "${VIP}").on("error", () => {}).end(), 200);
      const udp = dgram.createSocket("udp4", (data, from) => udp.send(data, from.port, from.address)).bind(53, "${VIP}", ready);`,
    );
    // A reset leaves no socket, so only the packets show these clients. Port 82 has one busy connection.
    await runInBackground(
      client,
      `const visit = (port, host) => { const socket = net.connect(port, host, () => socket.resetAndDestroy()).on("error", () => {}); };
      const udp = dgram.createSocket("udp4");
      const session = net.connect(82, "${VIP}", ready).resume();
      setInterval(() => { visit(80, "${VIP}"); visit(81, "${VIP}"); visit(83, "${VIP6}"); udp.send("?", 53, "${VIP}"); session.write("?"); }, 200);`,
    );
    const watched = [
      ...[53, 80, 81, 82, 83].map((port) => ({ address: VIP, port })),
      ...[80, 83].map((port) => ({ address: VIP6, port })),
    ];
    const watch = () => host.surveyNode({ ...NOTHING, watched });
    const names = (endpoints: readonly Endpoint[]) => endpoints.map(({ address, port }) => `${address} ${port}`);
    const { idle, answering } = await watch();
    assert.deepEqual(names(idle), [`${VIP} 81`, `${VIP} 83`, `${VIP6} 80`]);
    assert.deepEqual(names(answering), [`${VIP} 53`, `${VIP} 80`, `${VIP6} 83`]);
    await delay(8500);
    assert.deepEqual(names((await watch()).idle), [`${VIP} 81`, `${VIP} 82`, `${VIP} 83`, `${VIP6} 80`]);
  });
});
