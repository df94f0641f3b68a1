// Tags: nightly
/** Starts a pair from a quorate.yaml that has etcd as its witness, and an automatic ticket. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { stringify } from "yaml";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { programArgv } from "../../../lab/common/project.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { Etcd, whyEtcdUnavailable } from "../../../lab/services/etcd.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const FILE = "/etc/quorate/quorate.yaml";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("the first start connects to etcd, and apply changes a ticket", { skip: whyEtcdUnavailable() }, async () => {
    const server = lab().addMachine("etcd1", "web");
    await server.powerOn();
    const { setArguments } = await Etcd.start({ directory: join(server.disk, "etcd"), members: [server] });
    const options = setArguments.flatMap((word, index) =>
      index % 2 ? [] : [[word.slice(2), setArguments[index + 1]]],
    );
    const nodes = ["lb1", "lb2"].map((name) => lab().addMachine(name, "node"));
    const [lb1, lb2] = nodes as [Machine, Machine];
    const write = (tickets: object) => {
      const text = stringify({
        cluster: "east",
        token: LONG_TOKEN,
        nodes: nodes.map(({ name, address }, index) => ({ name, id: index + 1, address })),
        quorum: { witness: "etcd" },
        setup: [],
        etcd: Object.fromEntries(options),
        tickets,
      });
      for (const node of nodes) writeFileSync(join(node.disk, FILE), text);
    };
    const shows = (line: string, text: RegExp) =>
      eventually(String(text), async () =>
        assert.match((await lb2.run(programArgv("crm", ...line.split(" ")))).stdout, text),
      );
    for (const node of nodes) {
      node.boot = () => mountPrivateDirectories(node, lab());
      await node.powerOn();
      await node.runOrFail(["sh", "-c", `umask 077; echo ${"ab".repeat(32)} >/etc/quorate/key`]);
    }

    write({ shop: { lease: "5s", preferred: "east" } });
    for (const node of nodes) await node.runOrFail(programArgv("crm", "cluster", "start"));
    await shows("cluster etcd show", /State: +connected/);
    await shows("site ticket show shop", /shop is granted/);
    await shows("cluster quorum", /3 of 3 votes \(1 from the witness\)/);

    write({ shop: { lease: "5s", preferred: "east" }, mail: null });
    await shows("status", /differs from the cluster in etcd or tickets/);
    assert.match(await lb1.runOrFail(programArgv("crm", "--yes", "configure", "apply", FILE)), /ticket mail/);
    await eventually("the file matches", async () =>
      assert.doesNotMatch((await lb2.run(programArgv("crm", "status"))).stdout, /quorate.yaml on /),
    );
  });
});
