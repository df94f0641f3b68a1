// Tags: nightly
/** Services that consist of several units, under real systemd: Debian's PostgreSQL, and a target with triggers. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { assertSafety } from "../../../lab/common/safety.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

const INSTANCE = "postgresql@17-main";
const DAEMON = "[Service]\nExecStart=sleep infinity\n";
const PART = "[Unit]\nPartOf=shop.target\n";
const record = (word: string, seconds = 0) => `+sh -c 'sleep ${seconds}; echo ${word}-%H >>/lab/order'`;
const UNITS = {
  "postgresql@.service.d/record.conf": `[Service]\nExecStartPre=${record("start")}\nExecStopPost=${record("stop", 3)}\n`,
  "shop.target": "[Unit]\nWants=web.service store.service skipped.service excused.service echo.socket shared.service\n",
  "web.service": `${PART}After=store.service\nWants=web.timer web.path\n${DAEMON}ExecStop=${record("web", 1)}\n`,
  "web.socket": "[Socket]\nListenStream=8000\n[Install]\nWantedBy=sockets.target\n",
  "web.timer": "[Timer]\nOnActiveSec=1d\n",
  "web.path": "[Path]\nPathExists=/etc/passwd\n",
  "store.service": `${PART}${DAEMON}ExecStop=${record("store")}\n`,
  "skipped.service": `${PART}ConditionPathExists=/missing\n${DAEMON}`,
  "excused.service": `${PART}${DAEMON}ExecCondition=false\n`,
  "echo.socket": `${PART}[Socket]\nListenStream=8001\nAccept=yes\n`,
  "echo@.service": DAEMON,
  "api.socket": "[Socket]\nListenStream=8002\n",
  "api.service": DAEMON,
  "shared.service": DAEMON,
  "loose.service": "[Unit]\nWants=shared.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=true\n",
};
const setUp = (unit: string) => `crm setup service --unit ${unit} --name db --vip 198.18.0.103 --prefer lb1 --yes`;

function defineTests(): void {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let lb1: SystemdNode;
  let lb2: SystemdNode;

  const refusal = (command: string) => lb1.sh(`if ${command} 2>&1; then false; fi`);
  const takeOrder = async () => (await lb1.sh("xargs </lab/order; : >/lab/order")).trim();
  const listActive = async (node: SystemdNode, patterns: string) => {
    const table = await node.sh(
      `set -f; systemctl --plain --no-legend --state=active,deactivating list-units ${patterns}`,
    );
    return (table.match(/^\S+/gm) ?? []).join(" ");
  };
  const expectStatus = (pattern: RegExp) =>
    eventually(`the status has ${pattern}`, async () => assert.match(await lb1.sh("crm status full || true"), pattern));

  describe("a pair with fencing", () => {
    before(async () => {
      cluster = await SystemdCluster.boot(lab(), 2);
      lb1 = cluster.node("lb1");
      lb2 = cluster.node("lb2");
      for (const node of cluster.nodes) {
        await node.sh("mkdir /etc/systemd/system/postgresql@.service.d");
        for (const [name, text] of Object.entries(UNITS)) await node.writeFile(`/etc/systemd/system/${name}`, text);
        await node.sh("systemctl enable pg_dump@17-main.timer");
      }
      await cluster.setUp();
    });

    test("a set-up that the cluster could not control is refused", async () => {
      assert.match(await refusal(setUp("loose")), /FAILED: loose.service starts shared.service but stops nothing/);
      await lb2.sh("systemctl enable postgresql");
      assert.match(
        await refusal(setUp(INSTANCE)),
        /lb1: ok\n {2}lb2: FAILED: postgresql.service is enabled, and starts/,
      );
      await lb2.sh("systemctl disable postgresql");
    });

    test("PostgreSQL stops with its backup timer before it starts on the other node", async () => {
      assert.match(await lb1.sh(setUp("postgresql")), /postgresql.service \(with postgresql@17-main.service/);
      await lb1.sh("crm --wait resource move db lb2 --pin");
      const order = await takeOrder();
      assertSafety("one instance runs at a time", () => assert.equal(order, "start-lb1 stop-lb1 start-lb2"));
      assert.equal(await listActive(lb1, "postgresql* pg_*"), "");
      await lb2.sh("pg_isready");
    });

    test("a restart of the instance is no failure, but a crash and a failed start are", async () => {
      await lb2.sh(`systemctl restart ${INSTANCE}`);
      assert.doesNotMatch(await lb1.sh("crm status full || true"), /Failed Resource Actions/);
      await lb2.sh(`echo nonsense >>/etc/postgresql/17/main/postgresql.conf; systemctl kill -s KILL ${INSTANCE}`);
      await expectStatus(/start.*postgresql@17-main.service is failed/);
      await eventually("lb1 serves", async () => assert.match(await lb1.sh("pg_isready || true"), /accepting/));
      await cluster.waitUntilSettled();
      await lb1.sh("crm --yes --wait setup remove db");
    });

    test("a target stops with its parts, triggers and connections, and leaves a shared unit alone", async () => {
      await cluster.configure("primitive shop systemd:shop.target op monitor interval=2s\nlocation home shop 100: lb1");
      await lb1.sh("curl -sm 1 127.0.0.1:8001 || true; systemctl daemon-reload");
      assert.match(await listActive(lb1, "echo@*"), /^echo@/);
      await lb1.sh("crm --wait resource move shop lb2 --pin");
      assert.equal(await listActive(lb1, "shop.* web.* store.* echo* shared.*"), "shared.service");
      assert.equal(await lb1.sh("find /run/systemd/system -name '*quorate*.conf'"), "");
      assert.doesNotMatch(await lb1.sh("crm status full || true"), /Failed Resource Actions/);
    });

    test("a socket and its service can both be resources, even if a client keeps activating the service", async () => {
      await cluster.configure(`
        primitive api-socket systemd:api.socket op monitor interval=2s
        primitive api-service systemd:api
        group api api-socket api-service
        location api-home api 100: lb1
      `);
      // The service never accepts this connection.
      await lb1.sh("curl -sm 1 127.0.0.1:8002 || true");
      await lb1.sh("crm --wait resource move api lb2 --pin");
      assert.equal(await listActive(lb1, "api.*"), "");
      await lb1.sh("crm --yes --wait resource stop api-service");
      assert.equal(await listActive(lb2, "api.*"), "api.socket");
      assert.doesNotMatch(await lb1.sh("crm status full || true"), /Failed Resource Actions/);
    });

    test("a socket without a guard on a standby is reported, and closed after a probe", async () => {
      await lb1.sh(`mkdir -p /run/systemd/system/web.socket.d
        printf '[Unit]\\nAssertPathExists=\\n' >/run/systemd/system/web.socket.d/zzz-no-guard.conf
        systemctl enable --now web.socket`);
      await expectStatus(/lb1.*web.socket is running outside the cluster's control/);
      await lb1.sh("crm resource refresh shop");
      await eventually("the socket is closed", async () => assert.equal(await listActive(lb1, "web.*"), ""));
      await cluster.waitUntilSettled();
    });

    test("a shutdown stops the parts in their order", async () => {
      await takeOrder();
      await lb2.powerOff();
      assert.equal(await takeOrder(), "web-lb2 store-lb2");
      await eventually("lb1 runs the service with its enabled socket", async () =>
        assert.equal(await listActive(lb1, "web.s*"), "web.service web.socket"),
      );
      assertNoFencing(lab().powerSwitch.history);
    });
  });
}

await inSystemdLab(import.meta.url, defineTests, { image: "services" });
