// Tags: nightly
/** Under real systemd, a boot that asks for a guarded unit neither fails nor starts that unit. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const DAEMON = "[Service]\nExecStart=sleep infinity\n";
const UNITS = {
  "srv-data.mount": "[Mount]\nWhat=tmpfs\nWhere=/srv/data\nType=tmpfs\n",
  "db.service": `[Unit]\nDefaultDependencies=no\n${DAEMON}`,
  "reader.service": `[Unit]\nRequiresMountsFor=/srv/data\n${DAEMON}[Install]\nWantedBy=multi-user.target\n`,
};
const FSTAB = `
tmpfs /srv/data tmpfs defaults
tmpfs /srv/data/cache tmpfs defaults
tmpfs /srv/data/lazy tmpfs x-systemd.automount
/srv/data/www /srv/www none bind
tmpfs /srv/other tmpfs defaults
`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  const on = (node: string, script: string) => cluster.node(node).sh(script);
  const listMounts = async () => (await on("lb2", "findmnt -rno TARGET | grep ^/srv | xargs")).trim();

  describe("a standby whose boot has come to require guarded units", () => {
    before(async () => {
      cluster = await SystemdCluster.boot(lab(), 2);
      await cluster.setUp();
      for (const [name, text] of Object.entries(UNITS))
        for (const node of cluster.nodes) await node.writeFile(`/etc/systemd/system/${name}`, text);
      await cluster.configure(`
        primitive data systemd:srv-data.mount
        primitive db systemd:db
        group shop data db
        location home shop 100: lb1
      `);
    });

    test("boots without them, although neither the daemon nor systemd has seen the edit", async () => {
      const node = cluster.node("lb2");
      await node.sh("crm --yes cluster stop; systemctl disable quorated; systemctl enable reader");
      await node.writeFile("/etc/fstab", FSTAB);
      await node.writeFile(
        "/etc/systemd/system/local-fs.target.d/db.conf",
        "[Unit]\nRequires=db.service\nAfter=db.service\n",
      );
      await node.reboot();
      const states = await node.sh("systemctl is-active local-fs.target emergency.target db reader | xargs");
      assert.equal(states.trim(), "active inactive inactive inactive");
      assert.equal(await listMounts(), "/srv/other");
      assert.match(await node.sh("! systemctl start srv-data.mount 2>&1"), /Assertion failed/);
    });

    test("is reported, keeps its guards, and can take over", async () => {
      await on("lb2", "systemctl disable reader; crm cluster start");
      await eventually("the status names the remedy", async () =>
        assert.match(await on("lb1", "crm status full || true"), /the boot .*srv-data.mount.*noauto/),
      );
      await on("lb2", "systemctl daemon-reload; ! systemctl start srv-data.mount");
      await on("lb1", "crm --yes --wait resource move shop lb2 --pin");
      assert.equal(await listMounts(), "/srv/other /srv/data");
      await on("lb1", "crm --yes --wait resource move shop lb1 --pin");
      assert.equal(await listMounts(), "/srv/other");
    });

    test("is freed by the command that its removal prints", async () => {
      await on("lb2", ": >/etc/fstab; rm -r /etc/systemd/system/local-fs.target.d; crm --yes cluster stop");
      const output = await on("lb1", "crm --yes cluster remove lb2 2>&1");
      assert.match(output, /start guards stay on lb2.*: db.service, srv-data.mount\n/);
      await on("lb2", `${/systemctl disable.*/.exec(output)?.[0]}; systemctl start db; systemctl is-active db`);
    });
  });
});
