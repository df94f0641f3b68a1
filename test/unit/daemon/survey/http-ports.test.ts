import assert from "node:assert/strict";
import { test } from "node:test";
import { listStatisticsSections } from "../../../../src/agents/builtin/servers/haproxy/configuration.js";
import {
  type ConfiguredPort,
  haproxyHosts,
  haproxyPorts,
  nginxFilteredUdpPorts,
  nginxHosts,
  nginxPorts,
  routingOf,
  schemeOf,
} from "../../../../src/daemon/survey/http-ports.js";
import { listNginxServers } from "../../../../src/daemon/survey/nginx-configuration.js";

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

test("a port expects the PROXY protocol because of its line, or of a rule", () => {
  const expects = (configured: readonly ConfiguredPort[]) =>
    [80, 81, 82].filter((port) => routingOf({ address: "198.18.0.100", port }, configured).expectsProxyProtocol);
  const haproxy = `frontend a
  bind :80 accept-proxy
  bind :81
frontend b
  bind :82
  tcp-request connection expect-proxy layer4 if { src 198.18.0.0/24 }`;
  assert.deepEqual(expects(haproxyPorts(haproxy, ["a", "b"])), [80, 82]);
  assert.deepEqual(expects(nginxPorts("http { server { listen 80 proxy_protocol; listen 81; } }")), [80]);
});

test("complete host names are sites, and patterns are not", () => {
  const text = `acl www hdr(host) -i www.example.com .example.org
acl script path_end index.php
use_backend api if { req.hdr(Host),lower api.example.com }`;
  assert.deepEqual(haproxyHosts(text), ["www.example.com", "api.example.com"]);
  const servers = listNginxServers("http { server { server_name _ *.example.org www.example.com; } }");
  assert.deepEqual(nginxHosts(servers), ["www.example.com"]);
});

test("a block of nginx is a status page only if it serves nothing else, on a port of its own", () => {
  const isStatusPage = (body: string) => listNginxServers(`http { server { ${body} } }`)[0]?.isStatusPage;
  const status = "location = /status { stub_status; allow 127.0.0.1; deny all; }";
  assert.equal(isStatusPage(`listen 8081; ${status} location / { return 404; }`), true);
  assert.equal(isStatusPage(`listen 8081; ${status} location / { proxy_pass http://app; }`), false);
  assert.equal(isStatusPage(`listen 8081; ${status} root /srv;`), false);
  assert.equal(isStatusPage(`listen [::]:80; ${status}`), false);
  assert.equal(isStatusPage("listen 8081;"), false);
});

test("a section that shows statistics beside its site has clients", () => {
  const text = `global
  stats socket /run/haproxy.sock
listen stats
  stats uri /
frontend metrics
  http-request use-service prometheus-exporter
frontend web
  stats uri /stats
  default_backend app`;
  assert.deepEqual(listStatisticsSections(text), ["stats", "metrics"]);
});

test("a port in TCP mode gets a TLS handshake only if its rules or its number say so", () => {
  const haproxy = "listen a\n bind :443,:993\nlisten b\n bind :9000\n use-server x if { req.ssl_sni -i a.example }";
  const nginx = `stream { map $ssl_preread_server_name $to { a.example x; default y; }
    server { listen 443; listen 993; } server { listen 9000; ssl_preread on; } }`;
  for (const ports of [haproxyPorts(haproxy, []), nginxPorts(nginx)])
    assert.deepEqual(
      ports.map(({ protocol }) => protocol),
      ["passthrough", "tcp", "passthrough"],
    );
  assert.deepEqual([haproxyHosts(haproxy), nginxHosts(listNginxServers(nginx))], [["a.example"], ["a.example"]]);
});

test("the paths and host patterns of a port are those in its own rules", () => {
  const haproxy = `frontend web
  bind :80
  acl api path -m beg /api
  use_backend files if { hdr_end(host) -i .example.org } !{ path_end index.php }
frontend other
  acl admin path_beg /admin`;
  const nginx = `http { server { listen 81; location /admin {} } server { server_name .example.org;
    location / { location /api {} } location ~ index.php {} location @app {} location /auth { internal; } } }`;
  for (const ports of [haproxyPorts(haproxy, ["web"]), nginxPorts(nginx)]) {
    const { paths, hostPatterns } = routingOf({ address: "198.18.0.100", port: 80 }, ports);
    assert.deepEqual([...paths.map(({ path }) => path), ...hostPatterns], ["/api", "index.php", ".example.org"]);
  }
  assert.deepEqual(haproxyHosts(haproxy), []);
});

test("a port filters its clients if a rule that may apply to it compares their address", () => {
  const filtered = (ports: readonly ConfiguredPort[]) =>
    [80, 81].filter((port) => routingOf({ address: "198.18.0.100", port }, ports).filtersClients);
  const haproxy = (rule: string) => filtered(haproxyPorts(`listen a\n bind :81\nlisten b\n bind :80\n ${rule}`, []));
  assert.deepEqual(haproxy("tcp-request connection reject unless { src 198.18.0.0/24 }"), [80]);
  assert.deepEqual(haproxy("backend app\n acl office src -f office.acl"), [80, 81]);
  assert.deepEqual(haproxy("http-request set-header X-Client %[src]"), []);
  const nginx = `http { server { location /a { allow 198.18.0.0/24; } } server { listen 81; deny all; } }
    stream { server { listen 53 udp; deny 198.18.0.51; } server { listen 514 udp; } }`;
  assert.deepEqual(filtered(nginxPorts(nginx)), [80]);
  assert.deepEqual(
    nginxFilteredUdpPorts(nginx).map(({ ports }) => ports[0]),
    [53],
  );
});
