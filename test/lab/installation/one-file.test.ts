/** Runs a pair from nothing but quorate.yaml and a key, through a power cut, a reinstallation and later edits. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { programArgv } from "../../../lab/common/project.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const FILE = "/etc/quorate/quorate.yaml";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("one file makes a pair that fails over, and a later edit only gets reported", async () => {
    const nodes = ["ns1", "ns2"].map((name) => lab().addMachine(name, "node"));
    const [ns1, ns2] = nodes as [Machine, Machine];
    const text = `cluster: dns
nodes:
  - { name: ns1, id: 1, address: ${ns1.address} }
  - { name: ns2, id: 2, address: ${ns2.address} }
setup:
  - address: { vip: 198.18.0.100, check: "interface:eth0", prefer: ns1 }
token: ${LONG_TOKEN}
`;
    const write = (node: Machine, content: string) => writeFileSync(join(node.disk, FILE), content);
    const crm = (node: Machine, ...args: string[]) => node.runOrFail(programArgv("crm", ...args));
    const waitForAddress = (node: Machine, address: string) =>
      eventually(`${node.name} has ${address}`, async () =>
        assert.ok((await node.runOrFail(["ip", "address"])).includes(address)),
      );
    const waitForSummary = (node: Machine, pattern: RegExp) =>
      eventually(`${node.name} reports ${pattern}`, async () =>
        assert.match((await node.run(programArgv("crm_mon", "-s"))).stdout, pattern),
      );
    for (const node of nodes) {
      node.boot = () => mountPrivateDirectories(node, lab());
      await node.powerOn();
      await node.runOrFail(["sh", "-c", `umask 077; echo ${"ab".repeat(32)} >/etc/quorate/key`]);
    }

    write(ns1, text.replace("0.100", "0.1000"));
    assert.match((await ns1.run(programArgv("quorated", "--check"))).stderr, /quorate.yaml:6:21: vip /);
    assert.match((await ns1.run(programArgv("crm", "cluster", "start"))).stderr, /quorate.yaml:6:21: vip /);
    write(ns1, text.replace("198.18.0.100", ns2.address));
    assert.match((await ns1.run(programArgv("quorated", "--check"))).stderr, /quorate.yaml:6:\d+: .*address of ns2/);

    for (const node of nodes) write(node, text);
    await crm(ns1, "cluster", "start");
    await eventually("ns1 says what it waits for", async () =>
      assert.match(
        (await ns1.run(programArgv("crm", "status"))).stdout,
        /is loaded when all nodes have joined; start ns2/,
      ),
    );
    await crm(ns2, "cluster", "start");
    await waitForAddress(ns1, "198.18.0.100");
    await waitForSummary(ns2, /^CLUSTER OK/);

    const edited = text.replace("0.100", "0.101");
    for (const node of nodes) write(node, edited);
    await waitForSummary(ns1, /quorate.yaml on ns1, ns2 differs .*newer.*crm configure apply/);
    await crm(ns1, "--force", "configure", "apply", FILE);
    await waitForAddress(ns1, "198.18.0.101");
    await waitForSummary(ns1, /^CLUSTER OK/);

    for (const [line, report] of [
      ["foo: [", "is invalid"],
      ["port: 5406", "has a port that is not in use"],
    ]) {
      write(ns2, `${edited}${line}\n`);
      await crm(ns2, "cluster", "restart");
      await waitForSummary(ns2, new RegExp(`^CLUSTER WARN: quorate.yaml on ns2 ${report}`));
    }

    write(ns2, edited.replace("cluster: dns", "cluster: other").replace(/.*name: ns2.*\n/, ""));
    await crm(ns2, "cluster", "restart");
    await waitForSummary(ns1, /quorate.yaml on ns2 names the cluster other/);

    await ns1.cutPower();
    await waitForAddress(ns2, "198.18.0.101");

    await ns1.powerOn();
    await ns1.runOrFail(["sh", "-c", "rm -r /var/lib/quorate/*"]);
    write(ns1, text);
    await crm(ns1, "cluster", "start");
    await waitForAddress(ns1, "198.18.0.101");
    await waitForSummary(ns2, /quorate.yaml on ns1 differs/);
  });
});
