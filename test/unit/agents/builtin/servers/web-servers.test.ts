/** What the nginx and httpd agents read from a configuration and from the server's output. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SourceReader } from "../../../../../src/agents/builtin/servers/files.js";
import { Haproxy } from "../../../../../src/agents/builtin/servers/haproxy/haproxy.js";
import { HTTPD } from "../../../../../src/agents/builtin/servers/httpd/httpd.js";
import { NGINX } from "../../../../../src/agents/builtin/servers/nginx/nginx.js";
import { describeServer, errorIn, type ServerKind } from "../../../../../src/agents/builtin/servers/server.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { agentCall } from "../agent-call.js";

function serverOf(kind: ServerKind) {
  return describeServer(kind, agentCall("start", { binary: "/bin/web", conf: "/etc/web/main", pidfile: "/run/web" }));
}

test("the listeners are those on TCP that depend on no condition", () => {
  const cases = [
    [NGINX, "server { listen 198.18.0.1; listen [2001:2:0::1]:443 ssl; }", ["198.18.0.1 80,80", "2001:2::1 443,443"]],
    [NGINX, "listen 198.18.0.1:81-83;", ["198.18.0.1 81,83"]],
    [NGINX, "listen 53 udp; listen 443 quic; # ; listen 80;", []],
    [HTTPD, "<IfModule ssl>\nListen 443\n</IfModule>\n LISTEN '198.18.0.1:81' http\n# Listen 82", ["198.18.0.1 81,81"]],
  ] as const;
  for (const [kind, text, expected] of cases)
    assert.deepEqual(
      kind.listeners(text).map(({ address, ports }) => `${address} ${ports}`),
      expected,
    );
});

test("a web server has backends only if it passes requests on", () => {
  const cases = [
    [NGINX, "location / { proxy_pass http://app; }", true],
    [NGINX, "fastcgi_pass unix:/run/php;", true],
    [NGINX, "root /srv; # proxy_pass http://app;", false],
    [HTTPD, "Listen 80\n  proxypass / http://app/", true],
    [HTTPD, "SetHandler proxy:fcgi://app", true],
    [HTTPD, "RewriteRule ^/ http://app/ [L,P]", true],
    [HTTPD, "RewriteRule ^/ /app [PT]\n# ProxyPass / http://app/", false],
  ] as const;
  for (const [kind, text, expected] of cases) assert.equal(kind.hasBackends?.(text), expected, text);
});

test("an include or module that the agent cannot resolve may load any file", () => {
  const cases = [
    [NGINX, "http { include\n  /srv/*.conf; }", true],
    [NGINX, "include /srv/*.conf # sites\n;", true],
    [NGINX, 'include "/missing"; # ; include\nadd_header a includeSubDomains;', false],
    [HTTPD, "IncludeOptional $\u007bSITES}/*.conf", true],
    [HTTPD, "LoadFile \\\n /srv/a.so", true],
    [HTTPD, "IncludeOptional /empty/*.conf\n# Include $\u007bSITES}", false],
  ] as const;
  for (const [kind, text, expected] of cases) assert.equal(kind.loadsUnknownFiles?.(text), expected, text);
});

test("nginx's pid directive is found anywhere in a line, and disabled in a copy", async (context) => {
  const conf = join(temporaryDirectory(context), "nginx.conf");
  const cases = [
    ["  pid /run/a.pid; user web;", true],
    ['user web; pid "/run/a.pid"; worker_processes 2;', true],
    ["events {} pid /run/a.pid;", true],
    ["user web; # ; pid /run/a.pid;", false],
    ["log_format own 'a; pid /run/a.pid;';", false],
    ["map $a $b { default 1; pid /run/a.pid; }", false],
  ] as const;
  for (const [line, isDirective] of cases) {
    writeFileSync(conf, `${line}\n`);
    const call = agentCall("start", { binary: "/bin/web", conf });
    const server = await describeServer(NGINX, call);
    assert.equal(server.settings.pidfile === "/run/a.pid", isDirective, line);
    const words = (text: string) => text.replace(/#.*/g, "").trim().split(/\s+/);
    const expected = isDirective ? line.replace(/pid \S+;/, "") : line;
    assert.deepEqual(words(await NGINX.render(server, new SourceReader(call))), words(expected));
  }
});

test("certificates are listed without their keys", async () => {
  const cases = [
    [NGINX, 'ssl_certificate "/tls/a.pem"; ssl_certificate_key /tls/a.key;'],
    [HTTPD, "ServerRoot /tls\nSSLCertificateFile a.pem\nSSLCertificateKeyFile a.key"],
  ] as const;
  for (const [kind, text] of cases)
    assert.deepEqual(await kind.certificates?.(await serverOf(kind), text), ["/tls/a.pem"]);
});

test("the error is found among a server's warnings", async () => {
  const cases = [
    [NGINX, "[warn] old\n[emerg] 7#7: unknown directive\ntest failed\n", "unknown directive"],
    [NGINX, "first\nlast\n", "last"],
    [NGINX, "", "web has failed without a message"],
    [HTTPD, "note\nAH00526: line 3:\nInvalid command\nfailed", "AH00526: line 3: Invalid command"],
    [HTTPD, "AH00558: no name\nAH00112: no root\ncannot bind\nfailed", "cannot bind"],
  ] as const;
  for (const [kind, output, expected] of cases) assert.equal(errorIn(await serverOf(kind), output), expected);
});

test("nginx must run in the background", async () => {
  const problem = await NGINX.test(await serverOf(NGINX), { file: "", text: "user www;\n daemon off;" }, false);
  assert.match(problem ?? "", /must run in the background/);
});

test("the limit of a graceful stop is read in each server's units", () => {
  const cases = [
    [new Haproxy(), "global\n hard-stop-after 1h\n hard-stop-after '2m' # 3s", 120_000],
    [new Haproxy(), "hard-stop-after 500", 500],
    [new Haproxy(), "# hard-stop-after 5s", undefined],
    [NGINX, "user www; worker_shutdown_timeout '1m 30';", 90_000],
    [NGINX, "worker_shutdown_timeout 0; # worker_shutdown_timeout 5s;", undefined],
    [HTTPD, " gracefulshutdowntimeout 7", 7000],
    [HTTPD, "GracefulShutdownTimeout 0", undefined],
  ] as const;
  for (const [kind, text, limitMs] of cases) assert.equal(kind.stopLimitMs?.(text), limitMs, text);
});
