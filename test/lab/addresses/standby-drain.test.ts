/** A standby of a node whose proxy has an idle TCP session, like that of a database's connection pool. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { proxiedSite } from "../../../lab/services/proxied-site.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { hasResumableStop } from "../../../src/core/addresses/handover/resumable-stop.js";
import { listDrains } from "../../../src/status/resources/drains.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

const TCP_PROXY = `listen database
  mode tcp
  bind :80
  timeout connect 10s
  timeout client 1h
  timeout server 1h
  server echo 127.0.0.1:5432
`;
const ECHO_SERVER = "net.createServer((s) => s.on('error', () => 0).pipe(s)).listen(5432)";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const skip = missing("haproxy");
  let cluster: Cluster;
  let client: Machine;

  const otherNode = (name: string) => cluster.nodes.find((node) => node.name !== name)?.name ?? "";

  async function openSession(context: TestContext) {
    const script = `const s = net.connect(80, "${SITE_ADDRESS}").on("close", process.exit); process.stdin.pipe(s).pipe(process.stdout)`;
    const session = client.spawn([process.execPath, "-e", script], ["pipe", "pipe", "ignore"]);
    context.after(() => session.stdin?.end());
    let received = "";
    session.stdout?.on("data", (data) => (received += data));
    const expectEcho = (word: string) => {
      session.stdin?.write(word);
      return eventually(`the session echoes ${word}`, () => assert.ok(received.includes(word)));
    };
    await expectEcho("open");
    return {
      expectEcho,
      expectEnd: () => eventually("the session ends", () => assert.notEqual(session.exitCode, null)),
    };
  }

  /** Returns the former holder, once it drains. */
  async function standbyHolder(): Promise<string> {
    const holder = await cluster.waitUntilActive("vip");
    await cluster.crm("node", "standby", holder);
    await cluster.waitFor(
      "the proxy waits for its drain",
      ({ state }) =>
        listDrains(state).length > 0 && hasResumableStop(state.status.nodes[holder]?.attributes ?? {}, "proxy"),
    );
    return holder;
  }

  test("set-up: two nodes with a TCP proxy each", { skip }, async () => {
    cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
    client = await lab().startClient("client");
    const names = cluster.nodes.map(({ name }) => name);
    const site = proxiedSite(lab(), names, SITE_ADDRESS);
    writeFileSync(join(lab().settings.directory, "haproxy.cfg"), TCP_PROXY);
    for (const { machine } of cluster.nodes) {
      machine.spawn([process.execPath, "-e", ECHO_SERVER], "ignore");
      await eventually("the server listens", async () =>
        assert.notEqual(await machine.runOrFail(["ss", "-Hltn", "sport = :5432"]), ""),
      );
    }
    await cluster.load(site);
  });

  test("--drain ends the session, from the beginning or in a repeated command", { skip }, async (context) => {
    const first = await openSession(context);
    const holder = await cluster.waitUntilActive("vip");
    await cluster.crm("node", "standby", holder, "reboot", "--drain", "0");
    await first.expectEnd();
    await cluster.crm("--wait", "node", "online", holder);

    const second = await openSession(context);
    const next = await standbyHolder();
    await second.expectEcho("draining");
    await cluster.crm("node", "standby", next, "--drain", "1s");
    await second.expectEnd();
    await cluster.waitUntilSettled();
    assert.equal(await cluster.node(next).machine.runOrFail(["ss", "-Hltn", "sport = :80"]), "");
    await cluster.crm("--wait", "node", "online", next);
    assertNoFencing(lab().powerSwitch.history);
  });

  test("the end of a standby keeps the proxy and the session, and the pair fails over again", {
    skip,
  }, async (context) => {
    const session = await openSession(context);
    const former = await standbyHolder();
    await cluster.crm("--wait", "node", "online", former);
    await session.expectEcho("online");
    assert.equal(await cluster.waitUntilActive("vip"), otherNode(former));
    assert.match(await cluster.crm("history", "events"), /crm node online \w+; proxy started on \w+\s*$/);
    assertNoFencing(lab().powerSwitch.history);

    await cluster.node(otherNode(former)).machine.cutPower();
    await cluster.waitFor("the address is back", (model) => activeNode(model, "vip") === former);
    await openSession(context);
  });
});
