/** Under real systemd, a unit that is no resource cannot start a managed one where the cluster does not run it. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { assertSafety } from "../../../lab/common/safety.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

const DAEMON = "[Service]\nExecStart=sleep infinity\n";
const RECORDED = `${DAEMON}ExecStartPre=sh -c 'echo %N-%H >>/lab/starts'\n`;
const UNITS = {
  db: `[Unit]\nWants=store.service\nAfter=store.service\n${RECORDED}`,
  store: `[Unit]\nPartOf=db.service\n${RECORDED}`,
  app: `[Unit]\nRequires=db.service\nWants=worker.service\n${DAEMON}`,
  worker: `[Unit]\nWants=db.service\nAfter=db.service\n${DAEMON}[Install]\nWantedBy=multi-user.target\n`,
  keeper: `[Unit]\nUpholds=db.service\n${DAEMON}`,
  report: `[Unit]\nWants=db.service\nAfter=db.service\n${DAEMON}`,
  disk: RECORDED,
};
const CONFIGURATION = `
  primitive db systemd:db op monitor interval=2s
  primitive app systemd:app
  group shop db app
  location home shop 100: lb1
`;
const LIST_GUARDS = "find /etc/systemd/system -name zz-quorate-guard.conf";

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  const on = (node: string, script: string) => cluster.node(node).sh(script);

  async function expectStarts(expected: string): Promise<void> {
    const starts = (await on("lb2", "xargs </lab/starts; : >/lab/starts")).trim();
    assertSafety("the database starts only on its node", () => assert.equal(starts, expected));
  }

  describe("a group whose worker wants its database", () => {
    before(async () => {
      cluster = await SystemdCluster.boot(lab(), 2);
      await cluster.setUp();
      for (const [name, text] of Object.entries(UNITS))
        for (const node of cluster.nodes) await node.writeFile(`/etc/systemd/system/${name}.service`, text);
      // This is the usual way to drop a vendor's assertions, and must not drop the guard.
      await on("lb2", "mkdir /etc/systemd/system/db.service.d");
      await cluster
        .node("lb2")
        .writeFile("/etc/systemd/system/db.service.d/override.conf", "[Unit]\nAssertPathExists=\n");
      await cluster.configure(CONFIGURATION);
      await expectStarts("store-lb1 db-lb1");
    });

    test("a standby refuses the database, and the holder can restart it", async () => {
      assert.match(await on("lb2", "systemctl start worker; ! systemctl start db 2>&1"), /Assertion failed/);
      await expectStarts("");
      await on("lb1", "systemctl restart db");
      await expectStarts("store-lb1 db-lb1");
    });

    test("units that stay behind neither start the database nor fail its stop", async () => {
      await on("lb1", "systemctl start keeper; crm --wait resource move shop lb2 --pin");
      await on("lb1", "systemctl stop keeper; systemctl restart worker");
      await expectStarts("store-lb2 db-lb2");
      await eventually("the only warning is that the worker runs on both nodes", async () => {
        const status = await on("lb1", "crm status full || true");
        const warning = /worker\.service outlasts a stop of app\.service.*/g;
        assert.match(status, warning);
        assert.doesNotMatch(status.replace(warning, ""), /\.service|Failed Resource Actions/);
      });
    });

    test("in maintenance, only the holder can start it, until it is moved by hand", async () => {
      await on("lb2", "crm --yes --wait maintenance on; systemctl stop app db store; systemctl start db");
      await on("lb1", "systemctl restart worker");
      await expectStarts("store-lb2 db-lb2");
      await on("lb2", "systemctl stop db store; crm --wait resource refresh shop");
      await on("lb1", "crm --yes maintenance action db start; crm --wait resource refresh shop");
      await on("lb2", "systemctl restart worker");
      await expectStarts("store-lb1 db-lb1");
      await on("lb1", "crm --yes --wait maintenance off");
      await expectStarts("store-lb2 db-lb2");
    });

    test("maintenance removes the guards of a node on which Pacemaker runs", async () => {
      // The daemon recognises Pacemaker by its executable, so a stand-in suffices.
      await on("lb1", "cp /bin/sleep /opt/pacemakerd; systemd-run --service-type=exec -u stand-in /opt/pacemakerd 600");
      await on("lb1", "crm --yes --wait maintenance on");
      await eventually("lb1 has no guard", async () => assert.equal(await on("lb1", LIST_GUARDS), ""));
      assert.match(await on("lb2", LIST_GUARDS), /db.service/);
      await on("lb1", "systemctl stop stand-in; crm --yes --wait maintenance off");
      await eventually("lb1 has its guards", async () =>
        assert.equal(await on("lb1", `${LIST_GUARDS} | wc -l`), "3\n"),
      );
    });

    test("a separate resource that only wants the database starts without it", async () => {
      await cluster.configure("primitive report systemd:report\nlocation away report 100: lb1");
      await on("lb1", "systemctl is-active report; crm --yes --wait resource move report lb2 --pin");
      await on("lb2", "systemctl is-active report");
      await expectStarts("");
    });

    for (const [title, unit, text] of [
      ["requires the database", "report", "Requires=db.service"],
      ["wants a database that is exempt from the guard", "db", "AssertPathExists="],
      ["wants a database that needs a stopped unit", "db", "Requires=disk.service"],
    ])
      test(`a node cannot take over a separate resource that ${title}`, async () => {
        const file = `/etc/systemd/system/${unit}.service.d/zzz-test.conf`;
        // A planned move repeats the readiness test.
        const tryMove = () => on("lb1", "crm --dry-run resource move report lb1 --pin 2>&1 || true");
        await cluster.node("lb1").writeFile(file, `[Unit]\n${text}\n`);
        await on("lb1", "systemctl daemon-reload");
        await eventually("the status says so", async () => {
          await tryMove();
          assert.match(
            await on("lb1", "crm status || true"),
            /report would not survive losing lb2: lb1 is not ready: report.service would start .*db.service/,
          );
        });
        await on("lb1", `rm ${file}; systemctl daemon-reload`);
        await eventually("lb1 is ready again", async () =>
          assert.match(await tryMove(), /report will move from lb2 to lb1/),
        );
        await expectStarts("");
      });

    test("a node that boots without its daemon refuses it too", async () => {
      await on("lb1", "crm --yes --wait resource stop report; crm --force --wait configure delete report");
      await on("lb1", "systemctl enable worker; systemctl disable quorated");
      await cluster.node("lb1").reboot();
      await on("lb1", "systemctl start worker");
      await expectStarts("");
      assertNoFencing(lab().powerSwitch.history);
    });

    test("the guards end with the resources, or with the package", async () => {
      await on("lb2", "crm --yes --wait resource stop shop; crm --force --wait configure delete shop db app");
      await on("lb2", "systemctl start db; systemctl stop db store");
      await eventually("lb2 has no guard", async () => assert.equal(await on("lb2", LIST_GUARDS), ""));
      await on("lb1", "dpkg --remove quorate; systemctl start db");
      assert.equal(await on("lb1", LIST_GUARDS), "");
    });
  });
});
