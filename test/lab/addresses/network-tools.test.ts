// Tags: nightly, timed
/** Reloads and restarts the host's network manager and firewall under a leased address. */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { activeNode } from "../../../lab/cluster/running-cluster.js";
import type { AnswerChange } from "../../../lab/measure/answer-history.js";
import { WireWatch } from "../../../lab/measure/wire-watch.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

/** The scripts of one tool. `enable` finds the node's own address in `$address`. */
interface Tool {
  readonly name: string;
  readonly enable?: string;
  readonly reloads: readonly string[];
  readonly disable?: string;
}

/** The nodes boot with ifupdown. NetworkManager replaces it, and so comes last. */
const TOOLS: readonly Tool[] = [
  { name: "ifupdown", reloads: ["systemctl restart networking", "ifdown eth0; ifup eth0"] },
  {
    name: "firewalld",
    enable:
      "firewall-offline-cmd --add-port=5405/udp --add-port=5405/tcp; systemctl start firewalld; firewall-cmd --state",
    reloads: [
      "firewall-cmd --reload",
      "firewall-cmd --complete-reload",
      "systemctl restart firewalld; firewall-cmd --state",
    ],
    disable: "systemctl stop firewalld",
  },
  {
    name: "ufw",
    // A lab node can neither load modules nor change the host's settings.
    enable:
      "sed -Ei 's/^(IPT_SYSCTL|IPT_MODULES)=.*/\\1=/' /etc/default/ufw; ufw allow 5405; ufw --force enable; systemctl start ufw",
    reloads: ["ufw reload", "systemctl restart ufw"],
    disable: "ufw disable",
  },
  {
    name: "NetworkManager",
    enable: `
      : >/etc/network/interfaces
      systemctl start NetworkManager
      nmcli connection add type ethernet con-name lan ifname eth0 ip4 $address/24 ipv6.method link-local
      nmcli device set eth0 managed yes
      nmcli connection up lan`,
    reloads: [
      "systemctl reload NetworkManager",
      "nmcli device reapply eth0",
      "nmcli connection up lan",
      "systemctl restart NetworkManager; nm-online --wait-for-startup",
    ],
  },
];

/** No monitor runs during the test, so the cluster must notice a lost address at once or not at all. */
const CONFIGURATION = `
  primitive vip ocf:quorate:vip params ip=${SITE_ADDRESS} meta requires=lease op monitor interval=1h
  rsc_defaults resource-stickiness=100`;
const ARP_PERIOD_MS = 20;
/** Some effects follow the end of a command, such as the expiry of a lease. */
const OBSERVATION_MS = 1500;

function longestSilenceMs(history: readonly AnswerChange[]): number {
  const silences = history.map(({ atMs, machines }, index) =>
    machines.length > 0 ? 0 : (history[index + 1]?.atMs ?? atMs) - atMs,
  );
  return Math.round(Math.max(0, ...silences));
}

function defineTests(): void {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let client: Machine;
  let wire: WireWatch;

  const isReachable = async (address: string) => (await client.run(["ping", "-c1", "-W1", address])).code === 0;
  const conflictsSince = (start: number) => wire.history.slice(start).filter(({ machines }) => machines.length > 1);

  async function waitForHolder(): Promise<SystemdNode> {
    await cluster.waitUntilSettled();
    const status = await cluster.waitFor("the holder answers", (model) => {
      return wire.history.at(-1)?.machines.includes(activeNode(model, "vip") ?? "") === true;
    });
    await eventually("the client reaches the address", async () => assert.ok(await isReachable(SITE_ADDRESS)));
    return cluster.node(activeNode(status, "vip") ?? "");
  }

  test("set-up: three nodes and a leased address", async () => {
    cluster = await SystemdCluster.boot(lab());
    client = await lab().startClient("client");
    wire = new WireWatch(
      SITE_ADDRESS,
      cluster.nodes.map(({ machine }) => machine),
      ARP_PERIOD_MS,
    );
    await cluster.form(TIMING_PROFILES.default);
    await cluster.configure(CONFIGURATION);
  });
  after(() => wire.stop());

  for (const { name, enable = "", reloads, disable = "" } of TOOLS) {
    describe(name, () => {
      before(async () => {
        for (const node of cluster.nodes) await node.sh(`address=${node.machine.address}\n${enable}`);
      });
      after(() => Promise.all(cluster.nodes.map((node) => node.sh(disable))));

      test("the address survives each reload, and two nodes never answer", async (context) => {
        for (const reload of reloads) {
          const holder = await waitForHolder();
          const start = wire.history.length;
          await holder.sh(reload);
          await delay(OBSERVATION_MS);
          const outcome = (await waitForHolder()) === holder ? "stayed" : "moved";
          context.diagnostic(`${reload}: ${outcome}, silent for ${longestSilenceMs(wire.history.slice(start))} ms`);
          assert.deepEqual(conflictsSince(start), [], reload);
        }
      });

      // A frozen daemon cannot repair its rules, and a permanent address does not expire. Only the gate remains.
      test("no reload opens the gate of a frozen node", async (context) => {
        const frozen = await waitForHolder();
        const start = wire.history.length;
        await frozen.sh("systemctl kill --signal=STOP quorated");
        context.after(() => frozen.sh("systemctl kill --signal=CONT quorated"));
        await eventually("another node answers", () => assert.notEqual(wire.holder(), frozen.name));
        const keepAddress = `ip address replace ${SITE_ADDRESS}/24 dev eth0`;
        for (const reload of reloads) {
          await frozen.sh(`${keepAddress}; ${reload}; ${keepAddress}`);
          await eventually("the frozen node is on the network", async () =>
            assert.ok(await isReachable(frozen.machine.address)),
          );
          await delay(10 * ARP_PERIOD_MS);
          assert.deepEqual(conflictsSince(start), [], reload);
        }
      });
    });
  }
}

await inSystemdLab(import.meta.url, defineTests, { image: "host-tools" });
