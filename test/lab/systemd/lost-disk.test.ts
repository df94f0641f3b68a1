/** With Debian's agent and a real disk, a node that loses the device of a set-up is announced, until it has it again. */
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { before, describe, test } from "node:test";
import { runOrFail } from "../../../lab/common/command.js";
import type { SharedDisk } from "../../../lab/devices/shared-disk.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { SHARED_DISK } from "../../../lab/systemd/init.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const DISK_BYTES = 64 * 2 ** 20;
const UNIT =
  "[Unit]\nRequiresMountsFor=/srv/data\nAssertPathIsMountPoint=/srv/data\n[Service]\nExecStart=sleep infinity\n";
const ALERT = '#!/bin/sh\necho "$QUORATE_ALERT_TEXT" >>/lab/alerts\n';
const SURVIVES = /Survives the loss of any one node/;
const DISK_PROBLEM = /Readiness Problems|only if|would not/i;

await inSystemdLab(
  import.meta.url,
  () => {
    const lab = openLabForFile();
    let cluster: SystemdCluster;
    let disk: SharedDisk;
    const on = (node: string, script: string) => cluster.node(node).sh(script);
    const crm = (line: string) => on("lb1", `crm ${line} 2>&1 || true`);
    const point = (node: string, target: string) => on(node, `ln -sfn ${target} ${SHARED_DISK}`);

    async function holders(): Promise<string[]> {
      const found = await Promise.all(
        ["lb1", "lb2"].map((node) => on(node, `! mountpoint -q /srv/data || echo ${node}`)),
      );
      return found.flatMap((text) => text.trim() || []);
    }

    /** Returns the path on lb2 of a further disk. */
    async function addDisk(name: string, bytes: number, format = false): Promise<string> {
      const { device } = await lab().addSharedDisk(`${name}.img`, bytes);
      if (format) await runOrFail(["mkfs.ext4", "-q", device]);
      const { rdev } = statSync(device);
      await on("lb2", `mknod /dev/${name} b ${(rdev >> 8) & 0xfff} ${(rdev & 0xff) | ((rdev >> 12) & 0xfff00)}`);
      return `/dev/${name}`;
    }

    describe("a service on a shared disk", () => {
      before(async () => {
        disk = await lab().addSharedDisk("data.img", DISK_BYTES);
        await runOrFail(["mkfs.ext4", "-q", disk.device]);
        cluster = await SystemdCluster.boot(lab(), 2, disk);
        await cluster.setUp();
        for (const node of cluster.nodes) {
          await node.writeFile("/etc/systemd/system/store.service", UNIT);
          await node.writeFile("/usr/local/sbin/alert", ALERT);
          await node.sh(
            "chmod 755 /usr/local/sbin/alert; touch /lab/alerts; chmod 666 /lab/alerts; systemctl daemon-reload",
          );
        }
        await cluster.configure("alert log /usr/local/sbin/alert select verdict");
        await on(
          "lb1",
          `crm --yes setup service --unit store --mount ${SHARED_DISK}:/srv/data --vip 198.18.0.100 --prefer lb1`,
        );
      });

      test("has a clean forecast", async () => {
        await crm("cluster health");
        const status = await crm("status");
        assert.match(status, SURVIVES);
        assert.doesNotMatch(status, DISK_PROBLEM);
      });

      test("a standby without the device is announced within a minute, and gets no planned move", async () => {
        await point("lb2", "/dev/gone");
        await eventually("the alert", async () => assert.match(await on("lb1", "cat /lab/alerts"), /does not exist/));
        for (const output of [await crm("status"), await crm("why store"), await on("lb1", "crm_mon -s || true")]) {
          assert.match(output, /lb2.*by-id\S+ does not exist/);
          assert.doesNotMatch(output, SURVIVES);
        }
        assert.match(await crm("resource move store lb2 --pin"), /does not exist.*nothing was changed/s);
      });

      test("so is one with another disk under that name, until it has the right one again", async () => {
        const cases = [
          [await addDisk("other", DISK_BYTES, true), /has another file system/],
          [await addDisk("blank", DISK_BYTES), /has no file system/],
          [await addDisk("empty", 0), /has the size 0/],
        ] as const;
        for (const [device, reason] of cases) {
          await point("lb2", device);
          assert.match(await crm("cluster health"), reason);
        }
        await point("lb2", disk.device);
        await eventually("a clean status", async () => assert.doesNotMatch(await crm("status"), DISK_PROBLEM));
      });

      test("a holder without the device gets a warning, and unmounts the disk when it is left", async () => {
        await point("lb1", "/dev/gone");
        assert.match(await crm("cluster health"), /on lb1: \S+ does not exist/);
        await on("lb1", "crm --yes --wait resource move store lb2 --pin");
        assert.deepEqual(await holders(), ["lb2"]);
      });

      test("a probe finds the mount after a restart of the daemon, although the link leads to another disk", async () => {
        await point("lb1", disk.device);
        await on("lb1", "crm --yes configure property maintenance-mode=true");
        await point("lb2", "/dev/other");
        await on("lb2", "systemctl restart quorated");
        await eventually("the refresh", async () => assert.doesNotMatch(await crm("--wait resource refresh"), /ERROR/));
        await on("lb1", "crm --yes --wait configure property maintenance-mode=false");
        assert.deepEqual(await holders(), ["lb2"]);
        assert.match(await crm("cluster health"), /on lb2: \S+ leads to another disk than the one that is mounted/);
        await on("lb1", "crm --yes --wait resource move store lb1 --pin");
        assert.deepEqual(await holders(), ["lb1"]);
      });

      test("the removal of the set-up hangs up a shell in the directory", async () => {
        const shell = "cd /srv/data; trap '' TERM; trap 'touch /lab/hung-up; exit' HUP; while :; do sleep 0.1; done";
        await cluster.node("lb1").writeFile("/usr/local/sbin/shell", shell);
        await on("lb1", "systemd-run --property=Type=exec sh /usr/local/sbin/shell");
        await on("lb1", "crm --yes --wait setup remove store");
        assert.deepEqual(await holders(), []);
        await on("lb1", "test -e /lab/hung-up");
      });

      test("a disk is also unmounted without its link if that was outside /dev", async () => {
        for (const node of ["lb1", "lb2"]) await on(node, `ln -s ${disk.device} /etc/data-disk`);
        await cluster.configure(
          "primitive data ocf:heartbeat:Filesystem params device=/etc/data-disk directory=/srv/data fstype=ext4",
        );
        await eventually("the mount", async () => assert.equal((await holders()).length, 1));
        for (const node of ["lb1", "lb2"]) await on(node, "rm /etc/data-disk");
        await on("lb1", "crm --yes --wait resource stop data");
        assert.deepEqual(await holders(), []);
      });
    });
  },
  { image: "storage" },
);
