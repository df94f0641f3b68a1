/**
 * A pair under Debian's Pacemaker and systemd gets the package, is taken over, survives a power cut, and goes back, while
 * a client sends requests. It follows docs/how-to/migrate-from-pacemaker.md.
 */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { startLoad } from "../../lab/measure/load.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { SystemdCluster } from "../../lab/systemd/cluster.js";
import { POWER_DIRECTORY } from "../../lab/systemd/init.js";
import type { SystemdNode } from "../../lab/systemd/node.js";
import { eventually } from "../lab/support/eventually.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inSystemdLab } from "../lab/support/in-systemd-lab.js";
import { corosyncConf } from "./support/corosync.js";

const ADDRESS = "198.18.0.100";
const TIMEOUT_MS = 120_000;

const HAPROXY_CONFIG = `defaults
  mode http
  timeout connect 5s
  timeout server 30s
  timeout client 30s
frontend site
  bind :80
  http-request return status 200 content-type text/plain string here
`;

const RESOURCES = `property dc-deadtime=5s
rsc_defaults resource-stickiness=100
op_defaults timeout=60s
primitive power stonith:fence_lab params switch=${POWER_DIRECTORY} pcmk_host_list="lb1 lb2"
primitive proxy systemd:haproxy op monitor interval=10s
clone proxies proxy
primitive vip ocf:heartbeat:IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=10s
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
primitive app ocf:heartbeat:Dummy op monitor interval=10s
primitive worker systemd:worker op monitor interval=10s
colocation vip-with-proxy inf: vip proxies
colocation vip-with-db inf: vip dbs:Promoted
order proxy-first Mandatory: proxies vip
rsc_ticket app-needs-site site: app loss-policy=stop
`;

/** The lab has no SSH, so cibsecret works on each node alone. */
const CIBSECRET = `mkdir -p /tmp/stubs; for program in ping ssh scp; do ln -sf /bin/true /tmp/stubs/$program; done
PATH=/tmp/stubs:$PATH; cibsecret`;

/** The output changes if a resource is restarted, moved, promoted or demoted. */
const FINGERPRINT = `systemctl show --property MainPID haproxy worker; ip -br address | grep -o ${ADDRESS} || true
find /run -name 'Stateful-*' -o -name 'Dummy-*' | sort | xargs -r stat -c '%n %y'`;
const UNITS = "systemctl is-active pacemaker corosync || true; systemctl is-enabled pacemaker corosync || true";
const PACEMAKER_RUNS = "active\nactive\nenabled\nenabled\n";
const PACEMAKER_IS_RETIRED = "inactive\ninactive\ndisabled\ndisabled\n";
const ALL_RUN = [
  /Started:? \[ lb1 lb2 \]/,
  /vip\s.*Started/,
  /\sPromoted: \[/,
  /Unpromoted: \[/,
  /app\s.*Started/,
  /worker\s.*Started/,
];
const LIST_GUARDS = "find /etc/systemd/system -name zz-quorate-guard.conf";

await inSystemdLab(import.meta.url, defineTests, { image: "pacemaker" });

function defineTests(): void {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let client: Machine;
  let lb1: SystemdNode;
  let lb2: SystemdNode;
  let isBroken = false;
  const onBoth = (script: string) => Promise.all(cluster.nodes.map((node) => node.sh(script)));
  const failureOf = (command: string) => lb1.sh(`if ${command} 2>&1; then false; fi`);

  /** Each step builds on the previous one, so a failure ends the story instead of causing timeouts. */
  function step(name: string, run: (context: TestContext) => Promise<void>): void {
    test(name, async (context) => {
      assert.ok(!isBroken, "an earlier step has failed");
      isBroken = true;
      await run(context);
      isBroken = false;
    });
  }

  async function expectManager(manager: "Pacemaker" | "Quorate"): Promise<void> {
    const [command, units] = manager === "Quorate" ? ["quorate ", PACEMAKER_IS_RETIRED] : ["", PACEMAKER_RUNS];
    const readCompleteStatus = async () => {
      const text = await lb1.sh(`${command}crm_mon -1r || true`);
      for (const pattern of ALL_RUN) assert.match(text, pattern);
      return text;
    };
    const status = await eventually("all resources run", readCompleteStatus, TIMEOUT_MS);
    assert.doesNotMatch(status, /unmanaged|maintenance|DISABLED|Failed Resource/);
    assert.deepEqual(await onBoth(UNITS), [units, units]);
  }

  /** Runs the steps while two clients send requests, with and without keep-alive. */
  async function expectUndisturbed(context: TestContext, steps: () => Promise<unknown>): Promise<void> {
    const before = [await onBoth(FINGERPRINT), lab().powerSwitch.history.length];
    const stops = [0, 2].map((keepAlive) =>
      startLoad({ machine: client, host: ADDRESS, port: 80, rate: 20, keepAlive, timeoutMs: 30_000 }),
    );
    const stop = () => Promise.all(stops.map((each) => each()));
    await steps().catch(async (error) => {
      await stop();
      throw error;
    });
    for (const { succeeded, failed, firstError } of await stop()) {
      context.diagnostic(`${succeeded} requests succeeded, and ${failed} failed`);
      assert.ok(succeeded > 0 && failed === 0, firstError);
    }
    assert.deepEqual([await onBoth(FINGERPRINT), lab().powerSwitch.history.length], before);
  }

  step("Pacemaker runs an address, HAProxy and a promotable clone", async () => {
    client = await lab().startClient("client");
    cluster = await SystemdCluster.boot(lab(), 2);
    lb1 = cluster.node("lb1");
    lb2 = cluster.node("lb2");
    for (const node of cluster.nodes) {
      await node.writeFile("/etc/corosync/corosync.conf", corosyncConf(cluster.nodes));
      await node.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);
      await node.writeFile("/etc/systemd/system/worker.service", "[Service]\nExecStart=sleep infinity\n");
    }
    await onBoth("systemctl disable --now haproxy; systemctl enable --now corosync pacemaker");
    const isUp = async () => /Online: \[ lb1 lb2 \]/.test(await lb1.sh("crm_mon -1 || true"));
    await eventually("Pacemaker is up", async () => assert.ok(await isUp()), TIMEOUT_MS);
    await lb1.sh("cat >/tmp/resources; crm --force configure load update /tmp/resources", RESOURCES);
    for (const node of cluster.nodes) await node.sh(`${CIBSECRET} set app fake 'first secret'`);
    await lb1.sh("crm_ticket --ticket site --grant --force; crm_resource --wait");
    await expectManager("Pacemaker");
    assert.match((await onBoth(FINGERPRINT)).join(), /Stateful-db.*Dummy-app/s);
  });

  step("the package is installed, and a dry run and the refusals change nothing", (context) =>
    expectUndisturbed(context, async () => {
      await onBoth("apt-get install --yes --no-remove /lab/quorate.deb");
      await lb2.sh(await lb1.sh("quorate cluster init --yes --quiet --name new --timing relaxed"));
      const plan = await lb1.sh("quorate setup from-pacemaker --dry-run 2>&1");
      assert.match(plan, /every service would survive.*crm_simulate agrees.*Stop and disable Pacemaker/s);
      assert.doesNotMatch(plan, /first secret/);

      await lb2.sh("cp /bin/sleep /usr/local/sbin/sbd; systemd-run --service-type=exec --unit stand-in sbd 600");
      assert.match(await failureOf("quorate --yes setup from-pacemaker"), /sbd runs on lb2.*nothing was changed/);
      await lb2.sh("systemctl stop stand-in");
      const device = "device {\nmodel: net\nnet {\nhost: 198.18.0.99\nalgorithm: ffsplit\n}\n}";
      await lb1.writeFile("/etc/corosync/corosync.conf", corosyncConf(cluster.nodes).replace("two_node: 1", device));
      assert.match(await failureOf("quorate --yes setup from-pacemaker"), /has no witness.*init qdevice/);
      await lb1.writeFile("/etc/corosync/corosync.conf", corosyncConf(cluster.nodes));
      assert.match(await failureOf("quorate --yes setup to-pacemaker"), /has not taken over/);
      await expectManager("Pacemaker");
    }),
  );

  step("a takeover that fails after Pacemaker has stopped goes back by itself", (context) =>
    expectUndisturbed(context, async () => {
      await lb2.writeFile("/run/systemd/system/corosync.service.d/stay.conf", "[Unit]\nRefuseManualStop=yes\n");
      await lb2.sh("systemctl daemon-reload");
      assert.match(await failureOf("quorate --yes setup from-pacemaker"), /retire corosync.*Pacemaker is in charge/s);
      await lb2.sh("rm -r /run/systemd/system/corosync.service.d; systemctl daemon-reload");
      await expectManager("Pacemaker");
      assert.doesNotMatch(await lb1.sh("quorate status"), /vip|maintenance/);
    }),
  );

  step("Quorate takes over the resources, the secret and the ticket", (context) =>
    expectUndisturbed(context, async () => {
      // corosync's token timeout applies unless the user has chosen one.
      await lb1.sh("quorate crm_attribute --name timing --delete");
      assert.match(await lb1.sh("quorate --yes setup from-pacemaker"), /\+ property timing: 20s/);
      await expectManager("Quorate");
      assert.equal(await lb2.sh("quorate resource secret app show fake"), "first secret\n");
    }),
  );

  step("the services survive a power cut, and Pacemaker stays off after the boot", async () => {
    const [holder, survivor] = (await lb1.sh(FINGERPRINT)).includes(ADDRESS) ? [lb1, lb2] : [lb2, lb1];
    await holder.machine.cutPower();
    const hasMoved = async () => (await survivor.sh(FINGERPRINT)).includes(ADDRESS);
    await eventually("the other node has the address", async () => assert.ok(await hasMoved()), TIMEOUT_MS);
    await client.runOrFail(["curl", "--silent", "--fail", "--retry", "5", "--retry-all-errors", `http://${ADDRESS}/`]);
    assert.ok(lab().powerSwitch.history.length > 0, "the lost node was fenced");
    await holder.waitUntilBooted();
    await expectManager("Quorate");
    await lb1.sh("quorate --force --wait resource secret app set fake 'second secret'");
    await lb1.sh("quorate --wait configure monitor vip 7s");
  });

  step("a way back that fails leaves Quorate in charge", (context) =>
    expectUndisturbed(context, async () => {
      await lb2.sh("systemctl mask --runtime pacemaker");
      assert.match(await failureOf("quorate --yes setup to-pacemaker"), /masked.*Quorate is still in charge/s);
      await lb2.sh("systemctl unmask --runtime pacemaker");
      await expectManager("Quorate");
      await eventually("both nodes guard the unit", async () => {
        for (const guards of await onBoth(LIST_GUARDS)) assert.match(guards, /worker.service/);
      });
    }),
  );

  step("Pacemaker gets the resources back, with the changes that were made meanwhile", (context) =>
    expectUndisturbed(context, async () => {
      await lb2.sh("quorate --yes setup to-pacemaker");
      await expectManager("Pacemaker");
      assert.deepEqual(await onBoth(LIST_GUARDS), ["", ""], "Pacemaker could not move a guarded unit");
      assert.match(await lb1.sh("cibadmin --query --scope status"), /vip_monitor_7000/);
      for (const value of await onBoth(`${CIBSECRET} check app fake; cibsecret get app fake`))
        assert.equal(value, "second secret\n");
      assert.equal(await lb1.sh("find /var/lib/pacemaker/lrm/secrets -type f -perm /077"), "");
      await onBoth("dpkg --purge quorate");
      await expectManager("Pacemaker");
    }),
  );
}
