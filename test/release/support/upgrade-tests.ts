/**
 * Follows "Upgrade" and "Go back" in the manual under load, between the package of a released commit and that of the
 * working tree. The tests build on each other.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AddressWatch } from "../../../lab/measure/address-watch.js";
import { type LoadResult, startLoad } from "../../../lab/measure/load.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { packageVersion } from "../../../src/cli/common/installation.js";
import { buildRelease, FIRST_RELEASE, PREVIOUS_RELEASE, type Release } from "../../compatibility/releases.js";
import {
  isServed,
  JOBS,
  type Layout,
  PROXY_FILE,
  RELEASED_PACKAGE,
  startThreeJobs,
  type ThreeJobs,
  waitUntilHealthy,
} from "../../compatibility/three-jobs.js";
import { eventually } from "../../lab/support/eventually.js";
import { openLabForFile } from "../../lab/support/in-lab.js";
import { inSystemdLab } from "../../lab/support/in-systemd-lab.js";

/** Generous, for a loaded machine. */
const REQUEST_TIMEOUT_MS = 8000;
const GUARD = "/etc/systemd/system/app.service.d/zz-quorate-guard.conf";

export async function testUpgrade(url: string, release: Release, layout: Layout): Promise<void> {
  const version = await packageVersion();
  await inSystemdLab(url, () => defineTests(release, layout, version), { prepare: async () => buildRelease(release) });
}

function defineTests(release: Release, layout: Layout, newVersion: string): void {
  const lab = openLabForFile();
  let jobs: ThreeJobs;
  /** The order of the installations. The DC is last, so that both releases work under a DC of the other one. */
  let nodes: readonly SystemdNode[];
  let processes: readonly string[];
  let loads: readonly (() => Promise<LoadResult>)[];
  let watches: readonly AddressWatch[];
  let changes = 0;

  const crm = (line: string) => jobs.cluster.node("lb1").sh(`crm --yes ${line}`);

  /** Lists the processes of the three units on each node. A reload replaces those of HAProxy too. */
  const listProcesses = () =>
    Promise.all(nodes.map((node) => node.sh("ps -o pid,args -C haproxy --sort pid --no-headers")));

  const listSteadyProcesses = () =>
    eventually("the old workers of HAProxy have exited", async () => {
      const listed = await listProcesses();
      for (const text of listed) assert.equal(text.match(/\/etc\/haproxy/g)?.length, 2, text);
      return listed;
    });

  async function install(node: SystemdNode, version: string): Promise<void> {
    await node.installPackage(version === newVersion ? undefined : RELEASED_PACKAGE);
    if (node !== jobs.witness)
      await eventually(`${node.name} runs ${version}`, async () =>
        assert.equal((await node.state())?.version, version),
      );
    else
      await eventually(`the witness of ${version} has voted`, async () => {
        const log = await node.journalctl("--unit=quorate-witness", "--invocation=0", "--output=cat");
        assert.match(log, new RegExp(`starting quorate-witness ${version}.*granted the votes`, "s"));
      });
    await waitUntilHealthy(jobs);
    assert.deepEqual(await listProcesses(), processes, "nothing was restarted or reloaded");
  }

  async function installOneByOne(version: string): Promise<void> {
    for (const node of nodes) {
      await install(node, version);
      for (const from of nodes) await assertChangeReachesAll(from);
    }
  }

  async function assertChangeReachesAll(from: SystemdNode): Promise<void> {
    const rack = `rack-${++changes}`;
    await from.sh(`crm node attribute lb1 set rack ${rack}`);
    for (const node of nodes) await node.sh(`grep -q '"${rack}"' /var/lib/quorate/history`);
  }

  test(`commit ${release.commit} runs the three jobs`, async () => {
    jobs = await startThreeJobs(lab(), release, layout);
    const { cluster, client } = jobs;
    await crm(`file add ${PROXY_FILE} --resource lb-proxy`);
    await cluster.node("lb1").sh(`sed -i 's/:${JOBS[1].port}/:9/' ${PROXY_FILE}`);
    await assert.rejects(cluster.node("lb1").sh(`crm file push ${PROXY_FILE}`), /rolled back/);
    await crm(`file restore ${PROXY_FILE}`);
    if (release === FIRST_RELEASE) await crm("--wait resource param lb-proxy set watch_conf false");
    await waitUntilHealthy(jobs);
    const { dc } = (await cluster.waitUntilSettled()).state;
    nodes = cluster.nodes.toSorted((a, b) => Number(a.name === dc) - Number(b.name === dc));
    processes = await listSteadyProcesses();
    const machines = nodes.map(({ machine }) => machine);
    watches = JOBS.map(({ address }) => lab().watchAddress(address, machines));
    loads = JOBS.flatMap(({ address: host, port }) =>
      [0, 2].map((keepAlive) =>
        startLoad({ machine: client, host, port, rate: 15, keepAlive, timeoutMs: REQUEST_TIMEOUT_MS }),
      ),
    );
  });

  test("the nodes are upgraded one at a time, and accept changes meanwhile", async () => {
    await installOneByOne(newVersion);
    assert.ok((await crm("cluster health || true")).includes(`${newVersion} everywhere`));
  });

  test("the configuration is valid, and quorate.yaml still counts as applied", async () => {
    await eventually("watch_conf is gone", async () => assert.doesNotMatch(await crm("configure show"), /watch_conf/));
    await crm("configure verify");
    await assert.rejects(
      crm("--force resource param lb-proxy set watch_conf true"),
      /watch_conf is no longer a parameter/,
    );
    assert.doesNotMatch(await crm("configure apply /etc/quorate/quorate.yaml --dry-run 2>&1"), /older/);
    await waitUntilHealthy(jobs);
    assert.deepEqual(await listProcesses(), processes);
    if (layout !== "pair") for (const node of nodes) await node.sh(`test -f ${GUARD}`);
  });

  if (release === PREVIOUS_RELEASE && layout === "three nodes")
    test("a package with a lower feature level than the stored one refuses, and changes nothing", async () => {
      const node = jobs.cluster.node("lb1");
      // No release with this test has a lower level yet, so today's package is given one.
      await node.sh(`dpkg-deb --raw-extract /lab/quorate.deb /root/lower
        sed -i 's/^SUPPORTED_LEVEL=.*/SUPPORTED_LEVEL=0/' /root/lower/DEBIAN/preinst
        dpkg-deb -Znone --build /root/lower /root/lower.deb`);
      const describeInstallation = () =>
        node.sh(`dpkg-query --showformat='\${Status}' --show quorate
          stat --format=%i /usr/lib/quorate/package.json; systemctl is-active quorated`);
      const before = await describeInstallation();
      await assert.rejects(node.installPackage("/root/lower.deb"), /this version lacks; nothing was changed/);
      assert.equal(await describeInstallation(), before);
      await waitUntilHealthy(jobs);
    });

  if (layout === "pair with a witness")
    test("the witness is upgraded after the nodes, and stays so while they go back", async () => {
      assert.ok(jobs.witness);
      await install(jobs.witness, newVersion);
    });

  test("a file and a new key reach both releases under a new DC", async () => {
    const { dc } = (await jobs.cluster.waitUntilSettled()).state;
    await install(nodes.find(({ name }) => name !== dc) ?? assert.fail("no other node"), release.version);
    await jobs.cluster
      .node(dc ?? "")
      .sh(`echo '# edited' >>${PROXY_FILE}; crm file push; crm --yes cluster rotate-key`);
    for (const node of nodes) await node.sh(`grep -q edited ${PROXY_FILE}`);
    await waitUntilHealthy(jobs);
    processes = await listSteadyProcesses();
  });

  test("the nodes go back one at a time, and accept changes meanwhile", async () => {
    await installOneByOne(release.version);
    if (jobs.witness) await install(jobs.witness, release.version);
  });

  test("no request has failed, no address has moved, and no node was fenced", async (context) => {
    const results = await Promise.all(loads.map((stop) => stop()));
    context.diagnostic(results.map(({ sent, failed }) => `${failed} of ${sent} failed`).join(", "));
    for (const result of results) assert.ok(result.sent > 0 && result.failed === 0, JSON.stringify(results));
    for (const watch of watches) {
      watch.stop();
      assert.equal(watch.holderChanges.length, 1, JSON.stringify(watch.holderChanges));
    }
    assert.deepEqual(lab().powerSwitch.history, []);
  });

  test("after going back, the unit can move to every other node", async () => {
    const first = await jobs.cluster.waitUntilActive("app-vip");
    for (const node of nodes.filter(({ name }) => name !== first)) {
      await crm(`--wait resource move app ${node.name}`);
      await node.sh("systemctl is-active app");
      await eventually("the unit is served", async () => assert.ok(await isServed(jobs.client, JOBS[2])));
    }
  });
}
