/**
 * Runs Debian's unmodified prometheus-hacluster-exporter against Quorate's tools. The expected corosync metrics were
 * compared with those that the exporter reports for corosync 3.1.7.
 */
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { cannedDaemon } from "../../cli/support/canned-daemon.js";
import { WEB_CLUSTER } from "../../cli/support/web-cluster.js";
import { freePort } from "../../unit/daemon/loopback.js";

const EXPORTER = "ha_cluster_exporter";
const TOOLS = join(process.env.QUORATE_ROOT ?? process.cwd(), "bin/agent");
const skip = spawnSync(EXPORTER, ["--version"]).status === 0 ? false : "needs Debian's prometheus-hacluster-exporter";

/** Starts the exporter and returns its first successful scrape. */
async function scrape(context: TestContext, socket: string): Promise<string> {
  const port = await freePort();
  const argv = [
    `--web.listen-address=127.0.0.1:${port}`,
    `--crm-mon-path=${TOOLS}/crm_mon`,
    `--cibadmin-path=${TOOLS}/cibadmin`,
    `--corosync-cfgtoolpath-path=${TOOLS}/corosync-cfgtool`,
    `--corosync-quorumtool-path=${TOOLS}/corosync-quorumtool`,
  ];
  const child = spawn(EXPORTER, argv, { env: { ...process.env, QUORATE_SOCKET: socket, TZ: "UTC" }, stdio: "ignore" });
  context.after(() => child.kill("SIGKILL"));
  for (const until = Date.now() + 30_000; Date.now() < until; await delay(50)) {
    const response = await fetch(`http://127.0.0.1:${port}/metrics`).catch(() => undefined);
    if (response) return response.text();
  }
  throw new Error(`${EXPORTER} did not start listening within 30 s`);
}

test("ha_cluster_exporter collects Pacemaker and corosync metrics from Quorate's tools", { skip }, async (context) => {
  const witness = { address: "198.18.0.9", port: 5403, algorithm: "ffsplit", tieBreaker: { kind: "lowest" } } as const;
  const { membership } = WEB_CLUSTER;
  const daemon = await cannedDaemon({
    ...WEB_CLUSTER,
    membership: { ...membership, quorum: { ...membership.quorum, witness } },
    witness: { ...witness, contact: "answers", grantedVotes: 0, maxVotes: 1, reason: "", leaseLeftMs: 0 },
  });
  context.after(() => daemon.close());
  const metrics = await scrape(context, daemon.socket);
  for (const line of [
    'ha_cluster_scrape_success{collector="pacemaker"} 1',
    'ha_cluster_scrape_success{collector="corosync"} 1',
    'ha_cluster_pacemaker_nodes{node="lb1",status="dc",type="member"} 1',
    'ha_cluster_pacemaker_nodes{node="lb3",status="unclean",type="member"} 0',
    'ha_cluster_pacemaker_resources{agent="ocf:heartbeat:IPaddr2",clone="",group="g-web",managed="true",node="lb1",resource="vip",role="started",status="active"} 1',
    'ha_cluster_pacemaker_fail_count{node="lb1",resource="haproxy"} 1',
    'ha_cluster_pacemaker_migration_threshold{node="lb1",resource="haproxy"} 3',
    'ha_cluster_pacemaker_location_constraints{constraint="l-ban",node="lb3",resource="cl-api",role=""} -Inf',
    'ha_cluster_pacemaker_node_attributes{name="rack",node="lb1",value="r1"} 1',
    "ha_cluster_pacemaker_stonith_enabled 1",
    "ha_cluster_pacemaker_config_last_change 1.7952516e+09",
    "ha_cluster_corosync_quorate 1",
    'ha_cluster_corosync_quorum_votes{type="expected_votes"} 3',
    'ha_cluster_corosync_quorum_votes{type="total_votes"} 2',
    'ha_cluster_corosync_member_votes{local="true",node="lb1",node_id="1"} 1',
    'ha_cluster_corosync_member_votes{local="false",node="lb2",node_id="2"} 1',
  ]) {
    assert.ok(metrics.includes(`\n${line}\n`), `${line} is not in\n${metrics}`);
  }
});
