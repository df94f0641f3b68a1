/** Runs the Ansible role over SSH: it creates a cluster, is idempotent, and applies changes one node at a time. */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { run } from "../../lab/common/command.js";
import { makePackage, whyPackageUnavailable } from "../../lab/common/debian-package.js";
import { PROJECT } from "../../lab/common/project.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { mountPrivateRoot } from "../../lab/namespaces/root-overlay.js";
import { inLab, openLabForFile } from "./support/in-lab.js";
import { acceptKey, makeKey } from "./support/ssh.js";

const ROLE = join(PROJECT, "deploy/ansible");
const INVENTORY = "/root/inventory.yml";
const ANSIBLE_ENV = {
  HOME: "/root",
  LC_ALL: "C.UTF-8",
  ANSIBLE_HOST_KEY_CHECKING: "false",
  ANSIBLE_PIPELINING: "true",
};

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const missing = ["/usr/bin/ansible-playbook", "/usr/sbin/sshd", "/usr/sbin/dnsmasq"].filter(
    (program) => !existsSync(program),
  );
  const skip = missing.length > 0 ? `not installed: ${missing.join(", ")}` : whyPackageUnavailable();

  test("the role and its example pass the syntax check", { skip }, async () => {
    const command = ["ansible-playbook", "--syntax-check", "-i", join(ROLE, "inventory.yml"), join(ROLE, "site.yml")];
    const { code, stderr } = await run(command, { env: { ...ANSIBLE_ENV, ANSIBLE_HOME: "/run/ansible" } });
    assert.deepEqual({ code, stderr }, { code: 0, stderr: "" });
  });

  test("the role creates a three-node cluster and applies a change with a rolling restart", {
    skip,
  }, async (context) => {
    const nodes = ["ns1", "ns2", "ns3"].map((name) => lab().addMachine(name, "node"));
    const controller = lab().addMachine("controller", "client");
    await Promise.all([controller, ...nodes].map((machine) => powerOnWithPrivateRoot(machine)));
    const key = await makeKey(controller);
    await Promise.all(nodes.map((node) => acceptKey(node, key)));
    const dnsmasq = ["dnsmasq", "--conf-file=/dev/null", "--no-resolv", "--host-record=example.org,198.18.0.21"];
    await Promise.all(nodes.map((node) => node.runOrFail(dnsmasq)));
    const quorate_package = await makePackage();
    const sample = readFileSync(join(ROLE, "inventory.yml"), "utf8").replace("192.0.2.53", "198.18.0.100");

    /** Runs the playbook and returns the number of changed tasks per node. */
    async function runPlaybook(quorate_options: object): Promise<Record<string, number>> {
      const hosts = nodes.map(({ name, address }, index) => [name, { ansible_host: address, quorate_id: index + 1 }]);
      const vars = { ...parse(sample).cluster.vars, quorate_package, quorate_options };
      await controller.runOrFail(["tee", INVENTORY], {
        input: stringify({ cluster: { hosts: Object.fromEntries(hosts), vars } }),
      });
      const began = performance.now();
      const command = ["ansible-playbook", "--user", "root", "--inventory", INVENTORY, join(ROLE, "site.yml")];
      const output = await controller.runOrFail(command, { env: ANSIBLE_ENV, timeoutMs: 900_000 });
      context.diagnostic(`playbook took ${((performance.now() - began) / 1000).toFixed(1)} s`);
      const recap = [...output.matchAll(/^(\w+) +: ok=\d+ +changed=(\d+)/gm)];
      return Object.fromEntries(recap.map(([, name, changed]) => [name, Number(changed)]));
    }
    const daemonPids = () => Promise.all(nodes.map((node) => node.runOrFail(["pgrep", "-f", "bin/quorated"])));

    await runPlaybook({});
    const initialPids = await daemonPids();
    const status = await nodes[2]?.runOrFail(["quorate", "status"]);
    assert.match(status ?? "", /Online: \[ ns1 ns2 ns3 \]/);
    assert.match(status ?? "", /address-vip.*Started ns1/);

    assert.deepEqual(await runPlaybook({}), { ns1: 0, ns2: 0, ns3: 0 });
    assert.deepEqual(await daemonPids(), initialPids);

    assert.deepEqual(
      await runPlaybook({ token: "2s" }),
      { ns1: 2, ns2: 2, ns3: 2 },
      "each node rewrites its file and restarts",
    );
    const restartedPids = await daemonPids();
    for (const [index, daemon] of restartedPids.entries()) assert.notEqual(daemon, initialPids[index]);
    assert.match(
      (await nodes[0]?.runOrFail(["quorate", "status"])) ?? "",
      /Online: \[ ns1 ns2 ns3 \][\s\S]*address-vip.*Started ns1/,
    );
  });
});

async function powerOnWithPrivateRoot(machine: Machine): Promise<void> {
  machine.boot = () => mountPrivateRoot(machine);
  await machine.powerOn();
}
