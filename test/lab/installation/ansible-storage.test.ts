// Tags: nightly, long
/** Runs the Ansible role for a pair with a fence device and a service on a shared disk, from its creation to its removal. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { before, describe, test } from "node:test";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateRoot } from "../../../lab/namespaces/root-overlay.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { systemdHost } from "../../../lab/systemd/host.js";
import { SHARED_DISK } from "../../../lab/systemd/init.js";
import { runPlaybook } from "../support/ansible.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";
import { assertNoFencing, assertSecretHidden } from "../support/safety-assertions.js";
import { makeKey } from "../support/ssh.js";

const PASSWORD = "never-shown";
const PASSWORD_FILE = "/etc/quorate/switch.password";
const QUICK = ["--skip-tags", "install"];

/** The lab's power switch, with a login. */
const FENCE_AGENT = `#!/bin/bash
options=$([ $# -gt 0 ] || cat)
if [[ "$* $options" = *metadata* ]]; then
  fence_lab -o metadata | sed 's|</parameters>|<parameter name="password"><content type="string"/></parameter>&|'
  exit
fi
grep -qxF "password=$(cat /lab/password)" <<<"$options" || { echo "wrong password" >&2; exit 1; }
fence_lab <<<"$options"
`;

/** Reads root's public key. */
const PREPARE_NODE = `
mkdir -p /root/.ssh /srv/data; cat >/root/.ssh/authorized_keys
chmod 755 /usr/sbin/fence_login
printf '[Service]\\nExecStartPre=sh -c "hostname >>/srv/data/starts"\\nExecStart=sleep infinity\\n' >/etc/systemd/system/app.service
systemctl daemon-reload`;

const FENCE = { agent: "fence_login", params: { switch: "/run/power" }, "password-file": PASSWORD_FILE };
const SERVICE = { name: "db", unit: "app", vip: "198.18.0.100", mount: `${SHARED_DISK}:/srv/data`, prefer: "lb1" };

function defineTests(): void {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let controller: Machine;
  let initialPids: readonly string[];
  let accepted: object = {
    quorate_options: { token: LONG_TOKEN },
    quorate_secret_files: { [PASSWORD_FILE]: PASSWORD },
    quorate_fence: [FENCE],
    quorate_setup: [{ service: SERVICE }],
  };

  const onAllNodes = (script: string, input = "") => Promise.all(cluster.nodes.map((node) => node.sh(script, input)));
  const daemonPids = () => onAllNodes("systemctl show --property=MainPID quorated");
  const mountedOn = async () => (await onAllNodes("! mountpoint -q /srv/data || hostname")).join("").trim();
  const onFirst = (script: string) => cluster.node("lb1").sh(script);

  async function play(changes: object, flags: readonly string[] = QUICK) {
    const vars = { quorate_package: systemdHost().packageFile, ...accepted, ...changes };
    const machines = cluster.nodes.map(({ machine }) => machine);
    const result = await runPlaybook(controller, machines, vars, ["--diff", ...flags]);
    assertSecretHidden("the output of Ansible", result.output, PASSWORD);
    return result;
  }

  async function apply(changes: object, flags?: readonly string[]): Promise<void> {
    const { hasFailed, changed, output } = await play(changes, flags);
    assert.ok(!hasFailed && changed > 0, output);
    accepted = { ...accepted, ...changes };
  }

  async function expectRefusal(changes: object, reason: RegExp, flags?: readonly string[]): Promise<void> {
    const { hasFailed, output } = await play(changes, flags);
    assert.ok(hasFailed, output);
    assert.match(output, reason);
  }

  describe("a fenced service with a disk", { skip: !existsSync("/usr/bin/ansible-playbook") && "no Ansible" }, () => {
    before(async () => {
      cluster = await SystemdCluster.boot(lab(), 2, await lab().addSharedDisk("disk.img", 64 * 2 ** 20));
      controller = await lab().startClient("controller");
      await mountPrivateRoot(controller);
      for (const node of cluster.nodes) await node.writeFile("/usr/sbin/fence_login", FENCE_AGENT);
      await onAllNodes(PREPARE_NODE, await makeKey(controller));
      await onFirst(`echo ${PASSWORD} >/lab/password; mkfs.ext4 -q ${SHARED_DISK}`);
    });

    test("the first play fails with the reason if the device is mistyped", async () => {
      const service = { ...SERVICE, mount: "/dev/disk/by-id/mistyped:/srv/data" };
      await expectRefusal({ quorate_setup: [{ service }] }, /ERROR.*on lb1, lb2, .*mistyped/s, []);
      assert.equal(await mountedOn(), "");
    });

    test("the corrected play starts the service, and the next one changes nothing", async () => {
      await apply({});
      assert.equal(await mountedOn(), "lb1");
      initialPids = await daemonPids();
      const second = await play({});
      assert.ok(!second.hasFailed && second.changed === 0, second.output);
    });

    test("a second change moves the service with its data, and replaces the password", async () => {
      await onFirst(`echo ${PASSWORD}-2 >/lab/password`);
      await apply({
        quorate_secret_files: { [PASSWORD_FILE]: `${PASSWORD}-2` },
        quorate_fence: [{ ...FENCE, params: { ...FENCE.params, pcmk_reboot_timeout: "90s" } }],
        quorate_setup: [{ service: { ...SERVICE, prefer: "lb2" } }],
      });
      assert.equal(await mountedOn(), "lb2");
      assert.equal(await cluster.node("lb2").sh("cat /srv/data/starts"), "lb1\nlb2\n");
    });

    test("a missing variable removes neither the fencing nor the service", async () => {
      await expectRefusal({ quorate_fence: [] }, /leave lb1, lb2 without a fence device/);
      await expectRefusal({ quorate_setup: [] }, /would delete a running service.*quorate_allow_deletion=true/s);
      assert.equal(await mountedOn(), "lb2");
    });

    test("the removal of everything unmounts the disk, and keeps its data", async () => {
      await apply({ quorate_setup: [], quorate_fence: [] }, [...QUICK, "-e", "quorate_allow_deletion=true"]);
      assert.equal(await mountedOn(), "");
      assert.doesNotMatch(await onFirst("quorate configure show"), /primitive/);
      assert.equal(await onFirst(`mount -o ro ${SHARED_DISK} /mnt; cat /mnt/starts; umount /mnt`), "lb1\nlb2\n");
    });

    test("no daemon was restarted, no node was fenced, and no log has the password", async () => {
      assert.deepEqual(await daemonPids(), initialPids);
      assertNoFencing(lab().powerSwitch.history);
      for (const node of cluster.nodes) assertSecretHidden("the system log", await node.journalctl(), PASSWORD);
    });
  });
}

await inSystemdLab(import.meta.url, defineTests, { image: "ansible-storage" });
