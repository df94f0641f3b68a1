import assert from "node:assert/strict";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { CertificateAuthority } from "../../../../lab/services/certificate-authority.js";
import { Etcd, whyEtcdUnavailable } from "../../../../lab/services/etcd.js";
import type { EtcdOptions } from "../../../../src/core/cib/membership/membership-config.js";
import { type EtcdOperation, type EtcdRequest, readRequest } from "../../../../src/core/cluster/etcd/messages.js";
import { detectRollback } from "../../../../src/core/cluster/etcd/registration.js";
import { EtcdClient } from "../../../../src/daemon/etcd/client.js";
import { eventually } from "../../../lab/support/eventually.js";

const TIMEOUT_MS = 30_000;
const READ = readRequest("key");

function write(...success: readonly EtcdOperation[]): EtcdRequest {
  return { kind: "txn", compare: [], success, failure: [] };
}

const put = (key: string) => write({ kind: "put", key, value: "value" });

async function succeed(client: EtcdClient, request: EtcdRequest) {
  const result = await client.request(request, TIMEOUT_MS);
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return result;
}

async function assertFails(client: EtcdClient, cause: string, reason: RegExp, request = READ): Promise<void> {
  const result = await client.request(request, TIMEOUT_MS);
  assert.ok(result.kind === "failed", "the request succeeded");
  assert.match(result.reason, reason);
  assert.equal(result.cause, cause);
}

function recovers(client: EtcdClient): Promise<void> {
  return eventually("a write succeeds", async () =>
    assert.equal((await client.request(put("key"), TIMEOUT_MS)).kind, "ok"),
  );
}

describe("with a real etcd", { skip: whyEtcdUnavailable() }, () => {
  let directory = "";
  let etcd: Etcd;
  before(async () => {
    directory = mkdtempSync(join(tmpdir(), "quorate-etcd-"));
    etcd = await Etcd.start({ directory, members: 3 });
  });
  after(async () => {
    await etcd?.stop();
    rmSync(directory, { recursive: true });
  });

  function connect(changes: Partial<EtcdOptions> = {}, ...omitted: readonly (keyof EtcdOptions)[]): EtcdClient {
    const options = { ...etcd.options, clusterId: "id", ...changes };
    for (const name of omitted) Reflect.deleteProperty(options, name);
    return new EtcdClient(options);
  }

  test("transactions and leases work under the prefix", async () => {
    const client = connect();
    const { lease } = await succeed(client, { kind: "lease-grant", ttlSeconds: 600 });
    assert.equal(lease?.ttlSeconds, 600);
    const create: EtcdRequest = {
      kind: "txn",
      compare: [{ key: "a/ü", revision: 0 }],
      success: [{ kind: "put", key: "a/ü", value: "ä", lease: lease.id }],
      failure: [{ kind: "get", key: "a/", prefix: true }],
    };
    const { succeeded, header } = await succeed(client, create);
    assert.ok(succeeded);
    await succeed(client, put("a0"));
    const entry = { key: "a/ü", value: "ä", modRevision: header.revision };
    const repeated = await succeed(client, create);
    assert.deepEqual([repeated.succeeded, repeated.entries], [false, [{ ...entry, lease: lease.id }]]);
    assert.equal(await etcd.etcdctl(["get", "/quorate/a/ü"]), "/quorate/a/ü\nä\n");

    const keepalive = { kind: "lease-keepalive", lease: lease.id } as const;
    assert.deepEqual((await succeed(client, keepalive)).lease, lease);
    await succeed(client, { kind: "lease-revoke", lease: lease.id });
    await assertFails(client, "lease-not-found", /expired/, keepalive);
    await assertFails(client, "lease-not-found", /expired/, create);
  });

  test("bad logins are named, and a corrected password is picked up", async () => {
    const passwordFile = join(directory, "other-password");
    const client = connect({ passwordFile });
    await assertFails(client, "authentication", /cannot read .*other-password \(ENOENT\)/);
    writeFileSync(passwordFile, "wrong\n");
    await assertFails(client, "authentication", /rejects the user quorate or the password in .*other-password/);
    copyFileSync(etcd.options.passwordFile, passwordFile);
    await recovers(client);
    await assertFails(connect({}, "user", "passwordFile"), "authentication", /requires a login/);
    await assertFails(connect({ prefix: "/other/" }), "permission", /readwrite on the prefix \/other\//);
  });

  test("bad certificates are named, and a renewed one is picked up", async () => {
    const client = connect(await etcd.authority.issue("old", { expired: true }));
    await assertFails(client, "certificate", /client certificate .*old\.crt expired on 2020-01-31 00:00:00 UTC/);
    const { keyFile } = await etcd.authority.issue("old");
    await recovers(client);
    await assertFails(connect({ keyFile }), "certificate", /old\.key is not the key of .*client\.crt/);
    await assertFails(connect({ caFile: keyFile }), "certificate", /old\.key contains no certificate/);
    await assertFails(connect(await etcd.authority.issue("cn", { commonName: "lb1" })), "certificate", /common name/);
    const { caFile } = await CertificateAuthority.create(join(directory, "other-ca"));
    await assertFails(connect({ caFile }), "certificate", /cannot verify the certificate of etcd .*other-ca/);
  });

  test("an expired certificate of one member is named, and the other members are used", async () => {
    const [member] = etcd.members;
    assert.ok(member);
    const addresses = [new URL(member.clientUrl).hostname];
    const issue = async (expired: boolean) => {
      await member.kill();
      await etcd.authority.issue(member.name, { addresses, expired });
      // Not startAll: this member may become the leader, and etcdctl cannot verify an expired certificate.
      member.start();
    };
    await issue(true);
    const client = connect({ endpoints: [member.clientUrl] });
    await eventually("the member listens", async () =>
      assert.match(JSON.stringify(await client.request(READ, TIMEOUT_MS)), /expired/),
    );
    await assertFails(client, "certificate", /the certificate of etcd at https:.* expired on 2020-01-31/);
    await recovers(connect());
    await issue(false);
    await recovers(client);
  });

  test("a read passes a silent member by, and later writes avoid it", async () => {
    const leader = await etcd.leader();
    const silent = etcd.members.find((member) => member !== leader);
    assert.ok(silent);
    const client = connect({ endpoints: [silent.clientUrl, leader.clientUrl] });
    await recovers(client);
    silent.signal("SIGSTOP");
    try {
      // On a busy machine, the member's other threads keep answering until one of them has received the signal.
      const direct = connect({ endpoints: [silent.clientUrl] });
      await eventually("the member is silent", async () =>
        assert.equal((await direct.request(READ, 1000)).kind, "failed"),
      );
      await succeed(client, READ);
      await succeed(client, put("key"));
    } finally {
      silent.signal("SIGCONT");
    }
  });

  test("the loss of the majority and of all members is named, and a restored snapshot is detected", async () => {
    const client = connect();
    const snapshot = join(directory, "snapshot.db");
    await etcd.saveSnapshot(snapshot);
    const { header } = await succeed(client, put("lost"));
    await Promise.all(etcd.members.slice(1).map((member) => member.kill()));
    await eventually("no leader", async () =>
      assert.match(JSON.stringify(await client.request(READ, 1000)), /has no leader/),
    );
    await etcd.stop();
    await assertFails(client, "unreachable", /cannot reach etcd at https:.*ECONN/);

    await etcd.restoreSnapshot(snapshot);
    // The old token is no longer valid.
    const restored = await succeed(client, readRequest("lost"));
    assert.deepEqual(restored.entries, []);
    assert.match(detectRollback(header, restored.header) ?? "", /old snapshot/);
  });
});

async function serve(context: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  context.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const plainClient = (...endpoints: readonly string[]) => new EtcdClient({ endpoints, prefix: "/", clusterId: "id" });

test("a write that may have been applied is not repeated at another member", async (context) => {
  let received = 0;
  const dropConnection: RequestListener = (request) => {
    received++;
    request.socket.destroy();
  };
  const client = plainClient(await serve(context, dropConnection), await serve(context, dropConnection));
  await assertFails(client, "unreachable", /ECONNRESET/, put("key"));
  assert.equal(received, 1);
  await assertFails(client, "unreachable", /ECONNRESET/);
  assert.equal(received, 3);
});

test("an overloaded etcd gets one login, however many requests time out", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-etcd-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const passwordFile = join(directory, "password");
  writeFileSync(passwordFile, "secret");
  let logins = 0;
  let requests = 0;
  const endpoint = await serve(context, async (request, response) => {
    if (!request.url?.endsWith("/authenticate")) {
      requests++;
      return request.socket.destroy();
    }
    logins++;
    // Longer than a request and its grace period.
    await delay(4000);
    return response.end('{"token":"t"}');
  });
  const client = new EtcdClient({ endpoints: [endpoint], prefix: "/", clusterId: "id", user: "u", passwordFile });
  await eventually("requests follow the login", async () => {
    await client.request(READ, 200);
    assert.ok(requests >= 3 || logins > 1);
  });
  assert.equal(logins, 1);
});

test("responses that are not etcd's are refused", async (context) => {
  const respond = async (body: string) => plainClient(await serve(context, (_, response) => response.end(body)));
  await assertFails(await respond("<html>"), "other", /unexpected response/);
  await assertFails(await respond('{"succeeded":true}'), "other", /unexpected response/);
  await assertFails(await respond(" ".repeat(2 ** 21)), "other", /larger than 1 MiB/);
  await assertFails(await respond('{"error":"\\u001b[2Jx"}'), "other", /reports: \[2Jx$/);
});
