// Tags: nightly, long
/** Runs the Ansible role over SSH: it creates a cluster, is idempotent, and applies changes one node at a time. */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { LONG_TOKEN, LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { run } from "../../../lab/common/command.js";
import { makePackage, whyPackageUnavailable } from "../../../lab/common/debian-package.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateRoot } from "../../../lab/namespaces/root-overlay.js";
import { ANSIBLE_DIRECTORY, ANSIBLE_ENV, runPlaybook } from "../support/ansible.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { acceptKey, makeKey } from "../support/ssh.js";

const QUICK = ["--skip-tags", "install"];

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const missing = ["/usr/bin/ansible-playbook", "/usr/sbin/sshd", "/usr/sbin/dnsmasq"].filter(
    (program) => !existsSync(program),
  );
  const skip = missing.length > 0 ? `not installed: ${missing.join(", ")}` : whyPackageUnavailable();

  test("the role and its example pass the syntax check", { skip }, async () => {
    const command = [
      "ansible-playbook",
      "--syntax-check",
      "-i",
      join(ANSIBLE_DIRECTORY, "inventory.yml"),
      join(ANSIBLE_DIRECTORY, "site.yml"),
    ];
    const { code, stderr } = await run(command, { env: { ...ANSIBLE_ENV, ANSIBLE_HOME: "/run/ansible" } });
    assert.deepEqual({ code, stderr }, { code: 0, stderr: "" });
  });

  test("the role creates a three-node cluster and applies a change with a rolling restart", {
    skip,
  }, async () => {
    const nodes = ["ns1", "ns2", "ns3"].map((name) => lab().addMachine(name, "node"));
    const controller = lab().addMachine("controller", "client");
    await Promise.all([controller, ...nodes].map((machine) => powerOnWithPrivateRoot(machine)));
    const key = await makeKey(controller);
    await Promise.all(nodes.map((node) => acceptKey(node, key)));
    const dnsmasq = ["dnsmasq", "--conf-file=/dev/null", "--no-resolv", "--host-record=localhost,127.0.0.1"];
    await Promise.all(nodes.map((node) => node.runOrFail(dnsmasq)));
    const quorate_package = await makePackage();
    const sample = readFileSync(join(ANSIBLE_DIRECTORY, "inventory.yml"), "utf8").replace("192.0.2.53", "198.18.0.100");

    const [ns1, , ns3] = nodes as [Machine, Machine, Machine];
    const defaults = { ...parse(sample).cluster.vars, quorate_package, quorate_options: { token: LONG_TOKEN } };
    const play = (vars: object, flags: readonly string[] = []) =>
      runPlaybook(controller, nodes, { ...defaults, ...vars }, flags);
    async function playOrFail(vars: object, flags: readonly string[] = []) {
      const result = await play(vars, flags);
      assert.ok(!result.hasFailed, result.output);
      return result;
    }
    const daemonPids = () => Promise.all(nodes.map((node) => node.runOrFail(["pgrep", "-f", "bin/quorated"])));
    const serving = /Online: \[ ns1 ns2 ns3 \].*address-vip[^\n]*Started ns1/s;

    assert.notEqual((await playOrFail({}, ["--check", "--diff", "--limit", "ns1"])).changed, 0);
    await ns1.runOrFail(["test", "!", "-e", "/etc/quorate/key"]);

    await playOrFail({});
    const initialPids = await daemonPids();
    assert.match(await ns3.runOrFail(["quorate", "status"]), serving);
    assert.equal((await playOrFail({})).changed, 0);

    const longerToken = `${LONG_TOKEN_MS / 1000 + 1}s`;
    const slower = { quorate_options: { token: longerToken } };
    const preview = await playOrFail(slower, [...QUICK, "--check", "--diff", "--limit", "ns1"]);
    assert.match(preview.output, new RegExp(`"token": "${longerToken}".*Schedule a restart`, "s"));
    assert.deepEqual(await daemonPids(), initialPids);

    // The first run writes the file of ns1, so only the role's own note tells the last one to restart it.
    await ns3.runOrFail(["quorate", "cluster", "stop"]);
    assert.match((await play(slower, QUICK)).output, /Not restarted while a node is offline. Start ns3/);
    await playOrFail(slower, [...QUICK, "--limit", "ns3"]);
    await playOrFail(slower, QUICK);
    for (const [index, daemon] of (await daemonPids()).entries()) assert.notEqual(daemon, initialPids[index]);
    assert.match(await ns1.runOrFail(["quorate", "status"]), serving);

    const replaced = { ...slower, quorate_setup: [{ address: { name: "other", vip: "198.18.0.102" } }] };
    assert.match((await play(replaced, QUICK)).output, /would delete a running service.*quorate_allow_deletion=true/s);

    await ns1.cutPower();
    const quorate_setup = [{ address: { vip: "198.18.0.101" } }];
    const { output } = await play({ ...slower, quorate_setup }, QUICK);
    assert.match(await ns3.runOrFail(["quorate", "setup", "list"]), /198.18.0.101/, output);
    assert.match(await ns3.runOrFail(["cat", "/etc/quorate/quorate.yaml"]), /198.18.0.101/, output);
  });
});

async function powerOnWithPrivateRoot(machine: Machine): Promise<void> {
  machine.boot = () => mountPrivateRoot(machine);
  await machine.powerOn();
}
