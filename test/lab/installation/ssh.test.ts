// Tags: nightly
/**
 * Tests the `crm cluster` commands that reach other nodes, over a real sshd on each. They never prompt for a password:
 * a node that rejects the key is reported, and the others are still processed.
 */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { PROJECT } from "../../../lab/common/project.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateRoot } from "../../../lab/namespaces/root-overlay.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { acceptKey, makeKey } from "../support/ssh.js";

/** Links the programs to the paths that the package uses. */
const LINK_PROGRAMS = 'for name in crm quorate quorated; do ln -sf "$0/bin/$name.js" "/usr/sbin/$name"; done';

const HOME = { env: { HOME: "/root" } };

const missing = existsSync("/usr/sbin/sshd") ? "" : "not installed: openssh-server";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const nodes: Machine[] = [];
  const skip = missing || (process.getuid?.() !== 0 && "private root file systems require root");

  const getMachine = (name: string) => nodes.find((node) => node.name === name) as Machine;
  const crm = (name: string, ...args: string[]) => getMachine(name).run(["crm", "cluster", ...args], HOME);

  test("set-up: three nodes and a spare machine; lb2 and lb3 accept the key of lb1", { skip }, async () => {
    nodes.push(...["lb1", "lb2", "lb3", "lb4"].map((name) => lab().addMachine(name, "node")));
    for (const node of nodes) node.boot = () => mountPrivateRoot(node);
    await Promise.all(nodes.map((node) => node.powerOn()));
    await Promise.all(nodes.map((node) => node.runOrFail(["sh", "-ec", LINK_PROGRAMS, PROJECT])));
    const [, , , token = ""] = (
      await getMachine("lb1").runOrFail(["crm", "cluster", "init", "-y", "--timing", LONG_TOKEN])
    )
      .trim()
      .split(" ");
    for (const name of ["lb2", "lb3"]) await getMachine(name).runOrFail(["crm", "cluster", "join", token]);
    const key = await makeKey(getMachine("lb1"));
    for (const name of ["lb2", "lb3"]) await acceptKey(getMachine(name), key);
  });

  test("an unknown host key is not accepted automatically", { skip }, async () => {
    const { code, stderr } = await crm("lb1", "run", "hostname", "lb2");
    assert.equal(code, 1);
    assert.match(stderr, /accept the host key, run: ssh -o HostName=[\d.]+ -o HostKeyAlias=lb2 lb2\n/);
    await getMachine("lb1").runOrFail(["sh", "-c", "echo StrictHostKeyChecking accept-new >/root/.ssh/config"]);
  });

  test("run executes a command on all nodes and reports each exit code", { skip }, async () => {
    const { code, stdout, stderr } = await crm("lb1", "run", "hostname; [ $(hostname) != lb3 ]");
    assert.equal(code, 1);
    assert.equal(stdout, "lb1\nlb2\nlb3\n");
    assert.match(stderr, /\[lb1\]\n.*\[lb2\]\n.*\[lb3\]: exit code 1\n/s);
  });

  test("copy preserves content and mode, and diff shows differences", { skip }, async () => {
    await getMachine("lb1").runOrFail(["sh", "-c", "echo one >'/root/a file'; chmod 640 '/root/a file'"]);
    assert.equal((await crm("lb1", "copy", "/root/a file")).code, 0);
    assert.equal(await getMachine("lb3").runOrFail(["stat", "-c", "%a %s", "/root/a file"]), "640 4\n");
    assert.equal((await crm("lb1", "diff", "/root/a file")).code, 0);
    await getMachine("lb3").runOrFail(["sh", "-c", "echo two >'/root/a file'"]);
    const { code, stdout } = await crm("lb1", "diff", "/root/a file");
    assert.equal(code, 1);
    assert.match(stdout, /^lb2: identical\n--- lb1:\/root\/a file\n\+\+\+ lb3:\/root\/a file\n@@.*@@\n-one\n\+two\n$/);
    assert.match((await crm("lb1", "copy", "/root/a file")).stdout, /^Secret files .* \(on lb3\) differ\n$/);
  });

  test("copy narrows the mode where the directories are more open", { skip }, async () => {
    await getMachine("lb1").runOrFail([
      "sh",
      "-ec",
      "mkdir -m 700 /etc/keys; echo one >/etc/keys/a; chmod 644 /etc/keys/a",
    ]);
    await getMachine("lb2").runOrFail(["mkdir", "-m", "755", "/etc/keys"]);
    await getMachine("lb3").runOrFail(["mkdir", "-m", "700", "/etc/keys"]);
    assert.match((await crm("lb1", "copy", "/etc/keys/a")).stderr, /has mode 600 on lb2/);
    assert.equal(await getMachine("lb2").runOrFail(["stat", "-c", "%a", "/etc/keys/a"]), "600\n");
    assert.equal(await getMachine("lb3").runOrFail(["stat", "-c", "%a", "/etc/keys/a"]), "644\n");
  });

  test("copy keeps the SELinux label of the file that it replaces", { skip }, async () => {
    const label = "system_u:object_r:cert_t:s0";
    await getMachine("lb1").runOrFail(["sh", "-c", "echo new >/root/labeled"]);
    await getMachine("lb2").runOrFail(["sh", "-ec", `echo old >/root/labeled; chcon ${label} /root/labeled`]);
    assert.equal((await crm("lb1", "copy", "/root/labeled")).code, 0);
    const describe = ["sh", "-ec", "cat /root/labeled; stat -c %C /root/labeled"];
    assert.equal(await getMachine("lb2").runOrFail(describe), `new\n${label}\n`);
  });

  test("maintenance action runs an agent on every node", { skip }, async () => {
    await getMachine("lb1").runOrFail(["crm", "configure", "primitive", "d", "ocf:quorate:Dummy"]);
    const { code, stdout } = await getMachine("lb1").run(["crm", "maintenance", "action", "d", "monitor", "ssh"], HOME);
    assert.equal(code, 7);
    assert.match(
      stdout,
      /^Operation monitor .*not running.*\nlb2: Operation monitor .*not running.*\nlb3: .*not running/,
    );
  });

  test("stop and start control the daemons of other nodes", { skip }, async () => {
    const stopped = await crm("lb1", "stop", "lb3");
    assert.equal(stopped.code, 0, stopped.stderr);
    assert.match(stopped.stderr, /INFO: stopped quorated on lb3/);
    assert.notEqual((await crm("lb3", "status")).code, 0);
    const started = await crm("lb1", "start", "--all");
    assert.equal(started.code, 0, started.stderr);
    assert.equal((await crm("lb3", "wait_for_startup")).code, 0);
  });

  test("a node that rejects the key is reported and does not block the others", { skip }, async () => {
    await getMachine("lb2").runOrFail(["rm", "/root/.ssh/authorized_keys"]);
    const { code, stdout, stderr } = await crm("lb1", "run", "hostname");
    assert.equal(code, 1);
    assert.equal(stdout, "lb1\nlb3\n");
    assert.match(stderr, /\[lb2\]: exit code 255\n.*Permission denied.*\n.*ssh-copy-id .* lb2\n/);
  });

  test("join -c fetches a token from a member over SSH", { skip }, async () => {
    const member = getMachine("lb1");
    const machine = getMachine("lb4");
    await acceptKey(member, await makeKey(machine));
    await machine.runOrFail(["sh", "-c", "echo StrictHostKeyChecking accept-new >/root/.ssh/config"]);
    const { code, stderr } = await crm("lb4", "join", "-c", `root@${member.address}`);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /lb4 joined hacluster; the other nodes are lb1 lb2 lb3/);
  });
});
