/** The proxy agents report a changed configuration file and survive an invalid one. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "../support/eventually.js";
import { inLab } from "../support/in-lab.js";
import { httpGet } from "./http-client.js";
import { SERVERS, type ServerKind, ServerUnderTest } from "./server-fixtures.js";

const DEGRADED = 190;

await inLab(import.meta.url, () => {
  for (const kind of SERVERS.filter((each) => each.survivesFailedReload)) {
    const testServer = (title: string, body: (subject: ServerUnderTest) => Promise<void>) =>
      serverTest(kind, title, body);

    testServer("a change is loaded only by a reload", async (subject) => {
      await start(subject);
      subject.configure("second");
      for (let run = 0; run < 3; run++) assert.equal(await runMonitor(subject), 0);
      assert.equal(await httpGet(subject.url), "first");
      await reload(subject);
      await waitForResponse(subject, "second");
      assert.equal((await subject.run("monitor")).stderr, "");
    });

    testServer("a probe ignores a change", async (subject) => {
      await start(subject);
      subject.breakConfiguration();
      assert.equal((await subject.run("monitor", { CRM_meta_interval: "0" })).rc, 0);
    });

    testServer(
      "an invalid file degrades the resource until it is fixed, and a restart uses the last good one",
      async (subject) => {
        await start(subject);
        subject.breakConfiguration();
        const { rc, reason } = await subject.run("monitor");
        assert.equal(rc, DEGRADED);
        assert.match(reason, /server\.conf: .*(bogus|unexpected end of file).*last good configuration/);
        assert.equal((await subject.run("stop")).rc, 0);
        assert.match((await subject.run("start")).stderr, /starting with the last good configuration/);
        assert.equal(await httpGet(subject.url), "first");
        assert.equal(await runMonitor(subject), DEGRADED);
        subject.configure("repaired");
        await reload(subject);
        await waitForResponse(subject, "repaired");
      },
    );

    testServer(
      "a valid configuration that fails to load is rolled back, and reported until it changes",
      async (subject) => {
        await start(subject);
        const portBlocker = createServer().listen(0, "127.0.0.1").unref();
        await once(portBlocker, "listening");
        const { port } = portBlocker.address() as { port: number };
        writeFileSync(subject.conf, kind.configuration(subject.directory, port, "moved"));
        const shortTimeout = { CRM_meta_timeout: "4000", CRM_meta_interval: "5000" };
        assert.equal((await subject.run("reload", shortTimeout)).rc, DEGRADED);
        const { rc, reason } = await subject.run("monitor", shortTimeout);
        assert.equal(rc, DEGRADED);
        assert.match(reason, /started no new worker within 1 s of/);
        await waitForResponse(subject, "first"); // HAProxy itself pauses up to 2 s while it tries to bind
        assert.equal((await subject.run("monitor", shortTimeout)).rc, DEGRADED);
        subject.configure("second");
        await reload(subject);
        await waitForResponse(subject, "second");
      },
    );
  }

  const nginx = SERVERS.find(({ agent }) => agent === "nginx");
  assert.ok(nginx);

  serverTest(nginx, "included files are part of the last good copy", async (subject) => {
    const included = join(subject.directory, "site-1.part");
    const original = readFileSync(subject.conf, "utf8");
    writeFileSync(included, "return 200 included;");
    writeFileSync(subject.conf, original.replace("return 200 first;", 'include "site-*.part";# include x;\n'));
    await start(subject);
    assert.equal(await httpGet(subject.url), "included");
    writeFileSync(included, "return 200 changed;");
    await reload(subject);
    await waitForResponse(subject, "changed");
    writeFileSync(included, "bogus");
    await subject.run("stop");
    await start(subject);
    assert.equal(await httpGet(subject.url), "changed");
  });
});

function serverTest(kind: ServerKind, title: string, body: (subject: ServerUnderTest) => Promise<void>): void {
  test(`${kind.agent}: ${title}`, { skip: kind.skipReason }, async () => {
    const subject = new ServerUnderTest(kind);
    try {
      await body(subject);
    } finally {
      await subject.dispose();
    }
  });
}

async function start(subject: ServerUnderTest): Promise<void> {
  const run = await subject.run("start");
  assert.equal(run.rc, 0, run.stderr);
}

async function reload(subject: ServerUnderTest): Promise<void> {
  assert.equal((await subject.run("reload")).rc, 0);
  assert.equal(await runMonitor(subject), 0);
}

function waitForResponse(subject: ServerUnderTest, body: string): Promise<void> {
  const request = () => httpGet(subject.url).catch(() => undefined);
  return eventually(`the server responds with ${body}`, async () => assert.equal(await request(), body));
}

async function runMonitor(subject: ServerUnderTest): Promise<number> {
  return (await subject.run("monitor")).rc;
}
