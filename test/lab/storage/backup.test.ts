/** Backs up a load balancer, destroys it, and restores it onto machines with other names and addresses. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { PROJECT, programArgv } from "../../../lab/common/project.js";
import { assertSafety } from "../../../lab/common/safety.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const EXAMPLE = join(PROJECT, "examples/three-nodes");
const PROXY_CONFIG = "/etc/haproxy/haproxy.cfg";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  async function startMachine(name: string): Promise<Machine> {
    const machine = lab().addMachine(name, "node");
    machine.boot = () => mountPrivateDirectories(machine, lab());
    await machine.powerOn();
    return machine;
  }

  const argv = (line: string) => programArgv("crm", ...line.trim().split(" "));
  const crm = (machine: Machine, line: string) => machine.runOrFail(argv(line));
  const runJoin = (machine: Machine, output: string) => crm(machine, output.replace(/^crm /, ""));

  test("a restored cluster serves, with its secrets, managed files and backend states", async () => {
    const lb1 = await startMachine("lb1");
    const lb2 = await startMachine("lb2");
    const new1 = await startMachine("new1");
    const new2 = await startMachine("new2");
    await Promise.all(["web1", "web2"].map((name) => lab().startWebServer(name)));
    const client = await lab().startClient("client");
    const fetchPage = async (limitSeconds: number) =>
      (await client.run(["curl", `-sfm${limitSeconds}`, "http://198.18.0.100/"])).stdout;

    await runJoin(lb2, await crm(lb1, `cluster init -y -n web --timing ${LONG_TOKEN}`));
    for (const node of [lb1, lb2]) await node.runOrFail(["cp", join(EXAMPLE, "haproxy.cfg"), PROXY_CONFIG]);
    await crm(lb1, `--wait configure load update ${join(EXAMPLE, "web.yaml")}`);
    await crm(lb1, `file add ${PROXY_CONFIG} --resource haproxy`);
    await crm(lb1, "configure primitive db ocf:quorate:Dummy");
    await crm(lb1, "resource secret db set fake s3cret");
    await crm(lb1, "configure location prefer-second web inf: lb2");
    await crm(lb1, "backend disable servers/web1");
    const [backup, passphrase, truncated] = ["backup", "passphrase", "truncated"].map((name) => join(lb1.disk, name));
    assert.ok(backup && passphrase && truncated);
    writeFileSync(passphrase, "correct horse\n");
    await crm(lb2, `cluster backup ${backup} --passphrase-file ${passphrase}`);
    assertSafety("only its owner can read a backup", () => assert.equal(statSync(backup).mode & 0o777, 0o600));

    const restore = (file = backup, passphraseFile = passphrase) =>
      new1.run(argv(`cluster restore -y ${file} --passphrase-file ${passphraseFile}`));
    writeFileSync(truncated, readFileSync(backup).subarray(0, 500));
    assert.match((await restore(truncated)).stderr, /is truncated/);
    assert.match((await restore(backup, truncated)).stderr, /passphrase is wrong/);
    assert.match((await restore()).stderr, /still running on .*lb2/);
    assert.deepEqual(readdirSync(join(new1.disk, "etc/quorate")), [], "a refused restore changes nothing");

    await Promise.all([lb1.cutPower(), lb2.cutPower()]);
    const created = await restore();
    assert.equal(created.code, 75, created.stderr);
    await runJoin(new2, created.stdout);
    const restored = await restore();
    assert.equal(restored.code, 0, restored.stderr);
    assert.match(restored.stderr, /new2 replaces lb2.*fence device power is disabled/s);
    assert.match((await restore()).stderr, /already configured/);
    await crm(new1, "resource start power");

    await eventually("new2 serves", async () => assert.ok((await fetchPage(1)).includes(`to ${new2.address}`)));
    for (let count = 0; count < 4; count++) assert.match(await fetchPage(60), /^web2/, "web1 is still disabled");
    assert.equal(await crm(new2, "resource secret db show fake"), "s3cret\n");
    const read = ({ disk }: Machine, path: string) => readFileSync(join(disk, path), "utf8");
    for (const node of [new1, new2]) assert.equal(read(node, PROXY_CONFIG), read(lb1, PROXY_CONFIG));
    assert.notEqual(read(new1, "etc/quorate/key"), read(lb1, "etc/quorate/key"));
  });
});
