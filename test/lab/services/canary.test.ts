/** Valid but wrong edits of a proxy's configuration, on a pair under load. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { startLoad } from "../../../lab/measure/load.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { makeCertificate } from "../../unit/daemon/files/certificate.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const VIP = "198.18.0.100";
const FILE = "/run/haproxy.cfg";

const HAPROXY = `defaults
  mode http
  option idle-close-on-response
  timeout client 5m
  timeout server 5m
  timeout connect 5s
frontend app
  bind 127.0.0.1:8080
  bind 127.0.0.1:9443 crt /run/site.pem ssl
  http-request return status 200
frontend web
  bind ${VIP}:80 transparent
  bind ${VIP}:8443 transparent ssl crt /run/site.pem
  use_backend servers if { hdr(host) -i shop.example }
  default_backend servers
listen stats
  bind :8404
  stats uri /
backend servers
  server app 127.0.0.1:8080 check inter 5s
listen raw
  mode tcp
  bind :5432
  server db 127.0.0.1:8080 weight 1
listen passthrough
  mode tcp
  bind :6443
  server api 127.0.0.1:9443
`;

const NGINX = `events {}
http {
  access_log off;
  server { listen 8000; location / { proxy_pass http://127.0.0.1:8080; } }
}
`;

const MISTAKES = [
  ["8080 check", "8081 check", /no server is up in backend servers: servers\/app .*8081.*Connection refused/],
  ["8080 weight", "8081 weight", /backend raw: raw\/db \(127.0.0.1:8081\): it accepts no connection/],
  ["use_backend servers", "http-request deny", /shop.example:80\/ gives HTTP status 403/],
  ["api 127.0.0.1:9443", "api 127.0.0.1:8080", /the TLS handshake with 198.18.0.100:6443 fails/],
  [":80 ", ":81 ", /nothing listens on port 80 of 198.18.0.100/],
  ["default_backend servers", "", /:80\/ gives HTTP status 503 instead of HTTP status 200/],
  ["ssl crt /run/site.pem", "", /https:.*:8443\/ gives no HTTP reply/],
  ["default_backend servers", "redirect scheme https", /a redirect to the closed port 443/],
  ["listen raw\n  mode tcp", "listen raw", /port 5432 of 198.18.0.100 answers in HTTP.*--accept-loss reply:5432/s],
  [
    "listen stats",
    "  use_backend next if { path /next }\nbackend next\n  server app 127.0.0.1:8081 check\nlisten stats",
    /a new route leads to backend next, .*Connection refused.*--accept-loss backend:next/s,
  ],
] as const;

function write(machine: Machine, path: string, input: string): Promise<string> {
  return machine.runOrFail(["sh", "-c", `cat >${path}`], { input });
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;
  let client: Machine;

  const crm = (line: string) => cluster.crm(...line.split(" "));
  const push = async (path: string, text: string, ...options: string[]) => {
    const node = cluster.node("lb1");
    await write(node.machine, "/run/edited", text);
    const { code, stderr } = await node.command("crm", "file", "push", path, "--from", "/run/edited", ...options);
    return `exit ${code}: ${stderr}`;
  };

  describe("a pair", () => {
    before(async () => {
      cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
      client = await lab().startClient("client");
      const { certificate, key } = makeCertificate("site", 90);
      for (const { machine } of cluster.nodes) {
        await write(machine, FILE, HAPROXY);
        await write(machine, "/run/nginx.conf", NGINX);
        await write(machine, "/run/site.pem", certificate + key);
      }
      await cluster.waitUntilSettled();
      await crm(`setup load-balancer --yes --proxy haproxy --config ${FILE} --prefer lb1 --vip ${VIP}`);
      await crm(`file add ${FILE} --resource lb-proxy --no-undo`);
    });

    test("each mistake ends on the standby, a correct edit passes, and no request fails", async () => {
      const stopLoad = startLoad({ machine: client, host: VIP, port: 80, rate: 50, keepAlive: 2, timeoutMs: 30_000 });
      for (const [right, wrong, reason] of MISTAKES) {
        const output = await push(FILE, HAPROXY.replace(right, wrong));
        assert.match(output, /^exit 69: .*rolled back: on lb2/s);
        assert.match(output, reason);
      }
      const allowList = "http-request deny unless { src 198.18.0.0/15 }\n  default_backend";
      const edited = HAPROXY.replaceAll("servers", "renamed")
        .replace("default_backend", allowList)
        .replace(":8404", "127.0.0.1:8404");
      assert.match(
        await push(FILE, edited),
        /^exit 0(?!.*WARNING: not tested).*port 80: which client addresses .*not tested: .*the replies on ports 5432/s,
      );
      const load = await stopLoad();
      assert.deepEqual([load.failed, load.firstError, load.succeeded > 0], [0, "", true]);
    });

    test("a mistake that only real clients meet is rolled back on the holder", async () => {
      const stopLoad = startLoad({ machine: client, host: VIP, port: 80, rate: 50, keepAlive: 2, timeoutMs: 30_000 });
      const edited = HAPROXY.replace("default_backend servers", `use_backend servers unless { src ${client.address} }`);
      const output = await push(FILE, edited);
      await stopLoad();
      assert.match(output, /rolled back: on lb1, .*\d+ of \d+ requests to frontend web get a 5xx status/);
      await client.runOrFail(["curl", "--fail", "--silent", `http://${VIP}/`]);
    });

    test("the probe and the expectations follow a moved port and a renamed backend", async () => {
      await crm("backend expect passthrough one");
      const edited = HAPROXY.replace(":80 ", ":81 ").replace("listen passthrough", "listen api");
      const output = await push(FILE, edited, "--accept-loss", "port:80");
      assert.match(output, /^exit 0.*tested on port 81: the status of GET .*lb2 reaches ports .*81/s);
      assert.doesNotMatch(output, /WARNING: nothing listens/);
      assert.match(await crm("setup show lb"), /expect: api=one\n/);
    });

    test("nginx, which reports no backends, is judged on the standby, also with another --config", async () => {
      await crm(
        "setup load-balancer --yes --name n --proxy nginx --config /run/nginx.conf --prefer lb1 --vip 198.18.0.101",
      );
      await crm("file add /run/nginx.conf --resource n-proxy --no-undo");
      assert.match(
        await push("/run/nginx.conf", NGINX.replace("8080", "8081")),
        /rolled back: on lb2, .*the server 127.0.0.1:8081 accepts no connection.*HTTP status 502/,
      );
      for (const { machine } of cluster.nodes) await write(machine, "/run/other.conf", NGINX.replace("8080", "8081"));
      await assert.rejects(
        crm("setup load-balancer --yes --name n --config /run/other.conf"),
        /worse on lb2 after its restart .*127.0.0.1:8081 accepts no connection.*the change was undone/,
      );
    });
  });
});
