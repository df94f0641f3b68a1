/** Creates clusters from scratch with the commands that a new user would type. */
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { LONG_TOKEN, LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { PROJECT, programArgv } from "../../../lab/common/project.js";
import { assertSafety } from "../../../lab/common/safety.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { assertSecretHidden } from "../support/safety-assertions.js";

/** A mock systemctl that logs its arguments and starts or stops the daemon. */
const SYSTEMCTL = `#!/bin/sh
echo "$*" >>/run/systemctl.log
case $1 in
  show) echo loaded ;;
  start) setsid $QUORATED >/run/quorated.log 2>&1 & ;;
  stop) $QUORATED --stop ;;
esac
`;
const EXAMPLE = join(PROJECT, "examples/three-nodes");

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  async function startMachines(...names: string[]): Promise<Machine[]> {
    const added = names.map((name) => lab().addMachine(name, "node"));
    for (const machine of added) machine.boot = () => mountPrivateDirectories(machine, lab());
    await Promise.all(added.map((machine) => machine.powerOn()));
    return added;
  }

  const crm = (machine: Machine | undefined, ...args: string[]) => {
    assert.ok(machine);
    return machine.runOrFail(programArgv("crm", ...args));
  };

  test("cluster init and join turn three machines into a cluster that serves a page", async (context) => {
    const nodes = await startMachines("lb1", "lb2", "lb3");
    const [lb1, lb2, lb3] = nodes;
    await Promise.all(["web1", "web2"].map((name) => lab().startWebServer(name)));
    const client = await lab().startClient("client");

    const began = performance.now();
    let steps = 0;
    const step = async (machine: Machine | undefined, ...args: string[]) => {
      steps += 1;
      return crm(machine, ...args);
    };
    const [, , , token = ""] = (await step(lb1, "cluster", "init", "-y", "-n", "web", "--timing", LONG_TOKEN))
      .trim()
      .split(" ");
    await step(lb2, "cluster", "join", token);
    await step(lb3, "cluster", "join", token);
    const formedMs = performance.now() - began;
    for (const node of nodes) await node.runOrFail(["cp", join(EXAMPLE, "haproxy.cfg"), "/etc/haproxy/"]);
    await step(lb1, "configure", "load", "update", join(EXAMPLE, "web.yaml"));
    const isPageServed = async () => (await client.run(["curl", "-sfm1", "http://198.18.0.100/"])).code === 0;
    await eventually("the page is served", async () => assert.ok(await isPageServed()));
    const [formed, served] = [formedMs, performance.now() - began].map((ms) => (ms / 1000).toFixed(1));
    context.diagnostic(`${steps} commands and a file; a cluster after ${formed} s, a page after ${served} s`);

    // The manual's check must pass with the example's haproxy.cfg.
    const checks = await Promise.all(nodes.map((node) => node.run(["curl", "-sfm5", "http://127.0.0.1/health"])));
    assert.ok(checks.some(({ code }) => code === 0));

    const status = await crm(lb3, "status");
    assert.match(status, /Online: \[ lb1 lb2 lb3 \]/);
    const quorum = await crm(lb1, "cluster", "quorum");
    assert.match(quorum, /3 of 3 votes, 2 needed/);
    assert.match(quorum, /two_node +false\n +wait_for_all +false/);
    assert.match(await crm(lb1, "configure", "show"), /migration-threshold=3/);
    assertSecretHidden("the history", await crm(lb1, "configure", "history"), token);
    for (const { disk } of nodes) {
      assertSafety("only root can read the cluster key", () =>
        assert.equal(statSync(join(disk, "etc/quorate/key")).mode & 0o777, 0o600),
      );
      assert.match(readFileSync(join(disk, "etc/quorate/quorate.yaml"), "utf8"), /lb1.*\n.*lb2.*\n.*lb3/);
    }

    const keys = () => nodes.map(({ disk }) => readFileSync(join(disk, "etc/quorate/key"), "utf8"));
    const [oldKey] = keys();
    await crm(lb2, "cluster", "rotate-key");
    await eventually(
      "every key file has the new key",
      async () => assert.ok(keys().every((key) => key !== oldKey)),
      60_000,
    );
    assert.equal(new Set(keys()).size, 1);
    assert.match(await crm(lb3, "status"), /Online: \[ lb1 lb2 lb3 \]/);
  });

  test("importing a corosync.conf creates a cluster of its nodes", async () => {
    const [cs1, cs2] = await startMachines("cs1", "cs2");
    assert.ok(cs1 && cs2);
    const nodes = [cs1, cs2].map(({ name, address }, index) => {
      return `node {\n name: ${name}\n nodeid: ${index + 1}\n ring0_addr: ${address}\n }\n`;
    });
    const text = `totem {\n cluster_name: web\n token: ${LONG_TOKEN_MS}\n}\nnodelist {\n ${nodes.join(" ")}}\nquorum {\n provider: corosync_votequorum\n two_node: 1\n}\n`;
    writeFileSync(join(cs1.disk, "corosync.conf"), `${text}nozzle {\n}\n`);
    const unconfirmed = await cs1.run(
      programArgv("crm", "configure", "import", join(cs1.disk, "corosync.conf"), "--apply"),
    );
    assert.match(unconfirmed.stderr, /no nozzle device.*confirmation required/s);
    writeFileSync(join(cs1.disk, "corosync.conf"), text);
    await crm(cs1, "configure", "import", join(cs1.disk, "corosync.conf"), "--apply");
    const secondImport = await cs1.run(
      programArgv("crm", "configure", "import", join(cs1.disk, "corosync.conf"), "--apply"),
    );
    assert.match(secondImport.stderr, /quorate.yaml already exists; move it elsewhere and try again/);
    for (const file of ["etc/quorate/quorate.yaml", "etc/quorate/key"]) {
      copyFileSync(join(cs1.disk, file), join(cs2.disk, file));
    }
    await Promise.all([cs1, cs2].map((machine) => crm(machine, "cluster", "start")));
    // `crm cluster start` returns when the daemon responds, which is before the nodes have met.
    const quorum = () => crm(cs2, "cluster", "quorum");
    await eventually("both nodes are members", async () => assert.match(await quorum(), /2 of 2 votes/));
    assert.match(await quorum(), /2 of 2 votes \(two_node\), 1 needed/);
  });

  test("with systemd, crm cluster manages the daemon as a service", async () => {
    const [machine] = await startMachines("sd1");
    assert.ok(machine);
    const bin = join(machine.disk, "bin");
    mkdirSync(bin);
    writeFileSync(join(bin, "systemctl"), SYSTEMCTL, { mode: 0o755 });
    await machine.runOrFail(["mkdir", "-p", "/run/systemd/system"]);
    const env = { PATH: `${bin}:${process.env.PATH}`, QUORATED: programArgv("quorated").join(" ") };
    const crmCluster = async (...args: string[]) => machine.runOrFail(programArgv("crm", "cluster", ...args), { env });
    await crmCluster("init", "-y");
    await crmCluster("stop");
    await crmCluster("disable");
    const calls = (await machine.runOrFail(["cat", "/run/systemctl.log"])).trim().split("\n");
    const unit = "quorated.service";
    assert.deepEqual(
      calls.filter((line) => !line.startsWith("show")),
      [`enable ${unit}`, `start ${unit}`, `stop ${unit}`, `disable ${unit}`],
    );
  });
});
