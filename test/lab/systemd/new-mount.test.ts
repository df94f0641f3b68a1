/** With a real disk and Debian's PostgreSQL, each refusal of a new mount ends when its advice has been followed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { SHARED_DISK } from "../../../lab/systemd/init.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const DISK_BYTES = 256 * 2 ** 20;
const DATA = "/var/lib/postgresql/17/main";
const SET_UP = `setup service --name db --unit postgresql@17-main --vip 198.18.0.100 --mount ${SHARED_DISK}:${DATA}`;
const MOUNT_UNIT = "[Mount]\nWhat=/dev/disk/by-label/pg\nWhere=/srv/pg\n[Install]\nWantedBy=multi-user.target\n";
const APP_UNIT = "[Service]\nExecStart=sleep infinity\n";
const LAYERED = `
configuration:
  resources:
    layer: { agent: "ocf:quorate:Dummy" }
setup:
  - service: { name: app, unit: app, vip: 198.18.0.101, mount: "${SHARED_DISK}:/srv/app", needs: [layer] }
`;

function defineTests(): void {
  const lab = openLabForFile();

  let cluster: SystemdCluster;

  test("a missing file system that only the start can find is undone, without fencing", async () => {
    cluster = await SystemdCluster.boot(lab(), 2, await lab().addSharedDisk("data.img", DISK_BYTES));
    await cluster.setUp();
    for (const node of cluster.nodes) await node.writeFile("/etc/systemd/system/app.service", APP_UNIT);
    const apply = "cat /etc/quorate/quorate.yaml - >/root/app.yaml; crm --yes configure apply /root/app.yaml";
    const output = await cluster.node("lb1").sh(`${apply} 2>&1 && echo "exit 0" || echo "exit $?"`, LAYERED);
    assert.match(output, /was not tested, because it needs layer.*Couldn't mount.*the change was undone.*exit 69/s);
    await cluster.waitUntilSettled();
    assert.deepEqual(
      cluster.nodes.map(({ boots }) => boots),
      [1, 1],
    );
  });

  test("a new mount is refused until it can lose no data", async () => {
    const lb1 = cluster.node("lb1");
    const lb2 = cluster.node("lb2");
    const setUp = (option: string) => lb1.sh(`crm ${option} ${SET_UP} 2>&1 && echo "exit 0" || echo "exit $?"`);

    assert.match(await setUp("--dry-run"), /on lb1, lb2, \S+ has no file system.*exit 107/s);

    await lb1.sh(`mkfs.ext4 -q -L pg ${SHARED_DISK}`);
    await lb2.writeFile("/etc/systemd/system/srv-pg.mount", MOUNT_UNIT);
    await lb2.sh(`systemctl enable srv-pg.mount; mount ${SHARED_DISK} /mnt`);
    await lb1.sh("echo 'LABEL=pg /srv/pg ext4 defaults 0 0' >>/etc/fstab");
    const forced = await setUp("--force");
    assert.match(forced, /on lb1, \/etc\/fstab would mount/);
    assert.match(forced, /on lb2, \S+ is mounted on \/mnt/);
    assert.match(forced, /on lb2, the unit srv-pg.mount would mount.*exit 107/s);
    await lb1.sh("sed -i '/^LABEL=pg/s/defaults/noauto/' /etc/fstab");
    await lb2.sh("systemctl disable srv-pg.mount; umount /mnt");

    const hidden = await setUp("--yes");
    const [, copy, move] = /on lb1, lb2, the mount would hide.*`(mount [^`]*)`.*`(mv [^`]*)`/.exec(hidden) ?? [];
    assert.ok(copy && move, hidden);
    await lb1.sh(`${copy} && ${move}`);
    assert.match(await lb2.sh(`${copy} && echo copied; umount /mnt`), /^\/mnt\/\S+\n$/, "a second copy is refused");
    await lb2.sh(move);

    const uid = (await lb2.sh("id -u postgres")).trim();
    await lb2.sh("usermod -u 777 postgres");
    assert.match(await setUp("--yes"), /the uid of the user postgres differs \(\d+ on lb1, 777 on lb2\).*exit 107/s);
    await lb2.sh(`usermod -u ${uid} postgres`);

    assert.match(await setUp("--yes"), /is the same disk.*exit 0/s);
    await cluster.waitUntilActive("db-unit");
    assert.match(await setUp("--yes"), /already up to date.*exit 0/s);
  });

  test("a shell in the mounted directory is hung up, so that a move need not wait for its kill", async () => {
    const name = /running on: (\w+)/.exec(await cluster.node("lb1").sh("crm resource locate db"))?.[1] ?? "";
    const holder = cluster.node(name);
    const shell = "trap '' TERM; trap 'touch /root/hung-up; exit' HUP; while :; do read -t 1 <>/root/fifo; done";
    await holder.writeFile("/root/shell", shell);
    await holder.sh(`mkfifo /root/fifo; systemd-run --working-directory=${DATA} bash /root/shell`);
    await holder.sh(`crm --yes --wait resource move db ${name === "lb1" ? "lb2" : "lb1"}`);
    await holder.sh(`test -e /root/hung-up && ! mountpoint -q ${DATA}`);
  });
}

await inSystemdLab(import.meta.url, defineTests, { image: "storage" });
