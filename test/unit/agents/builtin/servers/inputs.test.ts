/** The files that each proxy reads for its configuration. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { type TestContext, test } from "node:test";
import { Haproxy } from "../../../../../src/agents/builtin/servers/haproxy/haproxy.js";
import { HTTPD } from "../../../../../src/agents/builtin/servers/httpd/httpd.js";
import { listInputs } from "../../../../../src/agents/builtin/servers/inputs/inputs.js";
import { NGINX } from "../../../../../src/agents/builtin/servers/nginx/nginx.js";
import { describeServer, type ServerKind } from "../../../../../src/agents/builtin/servers/server.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { agentCall } from "../agent-call.js";

/** Returns the names of the inputs by type. `~` in a text stands for the directory, and `empty` names further files. */
async function inputsOf(context: TestContext, kind: ServerKind, texts: Record<string, string>, empty: string) {
  const root = temporaryDirectory(context);
  for (const name of [...Object.keys(texts), ...empty.split(" ")]) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), texts[name]?.replaceAll("~", root) ?? "");
  }
  const parameters = { binary: "/bin/web", conf: join(root, "main"), pidfile: "/run/web", envfile: join(root, "env") };
  const { files, isComplete } = await listInputs(await describeServer(kind, agentCall("ready", parameters)));
  const names = (wanted: string) =>
    files
      .filter(({ type }) => type === wanted)
      .map(({ path }) => relative(root, path))
      .sort()
      .join(" ");
  return { configuration: names("configuration"), certificate: names("certificate"), data: names("data"), isComplete };
}

test("HAProxy reads certificates, their lists and keys, maps, patterns and pages", async (context) => {
  const main = `global
    default-path config
    crt-base ~/tls
    ca-base ~/ca
    ssl-dh-param-file dh
  frontend www
    bind :443 ssl crt a.pem crt ~/all/ crt-list ~/list ca-file @system-ca # crt unused
    errorfile 503 ~/503
    http-request return file ~/page if { src -f ~/acl }
    use_backend %[req.hdr(host),lower,map_dom(~/map,other)]`;
  const certificate = "all/c.pem ca/clients dh tls/a.pem tls/a.pem.key tls/b.pem";
  const texts = { main, list: "# unused\nb.pem [ca-file clients] b.example" };
  const inputs = await inputsOf(
    context,
    new Haproxy(),
    texts,
    `${certificate} tls/unused all/.hidden 503 acl map page`,
  );
  assert.deepEqual(inputs, { configuration: "main", certificate, data: "503 acl list map page", isComplete: true });
});

test("nginx reads includes, TLS files and accounts", async (context) => {
  const texts = {
    main: "include on/*;",
    "on/a": "ssl_certificate crt; ssl_certificate_key ~/key;\nauth_basic_user_file users;",
  };
  const inputs = await inputsOf(context, NGINX, texts, "crt key users off/b");
  assert.deepEqual(inputs, { configuration: "main on/a", certificate: "crt key", data: "users", isComplete: true });
});

test("Apache reads includes, TLS files, maps and its environment", async (context) => {
  const texts = {
    main: "ServerRoot ~\nInclude on/",
    "on/a": "SSLCertificateKeyFile key\nSSLCACertificatePath ca\nRewriteMap m txt:~/map",
  };
  const inputs = await inputsOf(context, HTTPD, texts, "key ca/a map env");
  assert.deepEqual(inputs, { configuration: "main on/a", certificate: "ca/a key", data: "env map", isComplete: true });
});

test("the list is incomplete with a variable, a script or a cycle", async (context) => {
  for (const [kind, main] of [
    [NGINX, "ssl_certificate ~/$ssl_server_name;"],
    [NGINX, "include main;"],
    [new Haproxy(), "lua-load ~/a"],
  ] as const)
    assert.equal((await inputsOf(context, kind, { main }, "a")).isComplete, false, main);
});
