/** A cluster of a released package that runs all three jobs, created from a quorate.yaml as the manual describes. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { LONG_TOKEN, LONG_TOKEN_MS } from "../../lab/cluster/token.js";
import type { Lab } from "../../lab/lab.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { SystemdCluster } from "../../lab/systemd/cluster.js";
import { POWER_DIRECTORY, SHARED_DIRECTORY } from "../../lab/systemd/init.js";
import type { SystemdNode } from "../../lab/systemd/node.js";
import { witnessLeaseMs } from "../../src/core/cluster/witness/client.js";
import { formatDuration } from "../../src/core/model/duration.js";
import type { StatusJson } from "../../src/status/json/schema.js";
import { eventually } from "../lab/support/eventually.js";
import { packageOf, type Release } from "./releases.js";

/** A `pair` has no fence device, and so runs in availability mode. */
export type Layout = "three nodes" | "pair with a witness" | "pair";

/** The path of the released package on every machine. */
export const RELEASED_PACKAGE = join(SHARED_DIRECTORY, "released.deb");
export const PROXY_FILE = "/etc/haproxy/haproxy.cfg";
export const NODE_FILE = "/etc/quorate/quorate.yaml";
/** The program of the alert `log` appends a line to this file. */
const ALERT_LOG = "/var/log/lab-alerts/events";

export const JOBS = [
  { name: "lb", unit: "haproxy", address: "198.18.0.100", port: 80 },
  { name: "api", unit: "api", address: "198.18.0.101", port: 8081 },
  { name: "app", unit: "app", address: "198.18.0.102", port: 3000 },
] as const;
const [LB, API, APP] = JOBS;

/** Without `idle-close-on-response`, a reload closes idle connections, and a request that is just being sent fails. */
const DEFAULTS = `defaults
  mode http
  timeout connect 5s
  timeout client 30s
  timeout server 30s
  option idle-close-on-response
`;

const PROXY_CONFIG = `global
  stats socket /run/haproxy.sock mode 600 level admin
${DEFAULTS}frontend web
  bind :${LB.port}
  default_backend servers
backend servers
  server api 127.0.0.1:${API.port} check inter 1s
`;

export interface ThreeJobs {
  /** Has only the nodes. */
  readonly cluster: SystemdCluster;
  readonly witness: SystemdNode | undefined;
  readonly client: Machine;
}

export async function startThreeJobs(lab: Lab, release: Release, layout: Layout): Promise<ThreeJobs> {
  const client = await lab.startClient("client");
  const machines = await SystemdCluster.boot(lab, layout === "pair" ? 2 : 3);
  copyFileSync(packageOf(release), join(machines.sharedDirectory, "released.deb"));
  await Promise.all(machines.nodes.map((node) => node.installPackage(RELEASED_PACKAGE)));
  const witness = layout === "pair with a witness" ? machines.node("lb3") : undefined;
  const cluster = machines.only(machines.nodes.filter((node) => node !== witness));
  const key = randomBytes(32).toString("hex");
  for (const node of cluster.nodes) {
    await installServices(node);
    // A pair in availability mode pings its gateway.
    await node.sh(`ip route replace default via ${client.address}; umask 077; cat >/etc/quorate/key`, key);
    await node.writeFile(NODE_FILE, describeCluster(cluster, layout, witness));
  }
  if (witness) await startWitness(witness, await cluster.node("lb1").sh("quorated --witness-key"));
  await Promise.all(cluster.nodes.map((node) => node.sh("systemctl enable --now quorated")));
  const jobs = { cluster, witness, client };
  await waitUntilHealthy(jobs);
  return jobs;
}

/** The checks of the manual after each installation, by the `crm` that each node has. */
export async function waitUntilHealthy({ cluster, witness, client }: ThreeJobs): Promise<void> {
  await cluster.waitUntilSettled();
  await eventually("the cluster is healthy", async () => {
    for (const node of cluster.nodes) {
      const { stdout } = await node.command("crm", "status", "--json");
      assert.match(stdout, /^\{/);
      const { verdict } = JSON.parse(stdout) as StatusJson;
      // The lab does not spend a reboot of each node on `crm fence test`.
      const problems = verdict.problems.filter(({ text }) => !text.startsWith("fencing: never tested"));
      assert.deepEqual(
        { node: node.name, problems, state: verdict.service?.state },
        { node: node.name, problems: [], state: "up" },
      );
      if (witness) assert.match((await node.command("crm", "cluster", "quorum")).stdout, /3 of 3 votes/);
    }
    for (const job of JOBS) assert.ok(await isServed(client, job), job.name);
  });
}

export async function isServed(client: Machine, { address, port }: (typeof JOBS)[number]): Promise<boolean> {
  return (await client.run(["curl", "--fail", "--max-time", "2", `http://${address}:${port}/`])).code === 0;
}

function describeCluster({ nodes }: SystemdCluster, layout: Layout, witness: SystemdNode | undefined): string {
  const params = { switch: POWER_DIRECTORY, pcmk_host_list: nodes.map(({ name }) => name).join(" ") };
  const hasFencing = layout !== "pair";
  return stringify({
    cluster: "web",
    token: LONG_TOKEN,
    nodes: nodes.map(({ name, machine }, index) => ({ name, id: index + 1, address: machine.address })),
    ...(witness && { quorum: { witness: witness.machine.address } }),
    setup: [
      { "load-balancer": { name: LB.name, vip: LB.address, proxy: "haproxy" } },
      { address: { name: API.name, vip: API.address, check: `http://127.0.0.1:${API.port}/` } },
      { service: { name: APP.name, vip: APP.address, unit: APP.unit, ...(!hasFencing && { "may-run-twice": true }) } },
    ],
    configuration: {
      ...(hasFencing && { resources: { power: { agent: "stonith:fence_lab", params } } }),
      alerts: { log: { path: "/usr/local/bin/log-alert", recipients: [ALERT_LOG] } },
    },
  });
}

async function installServices(node: SystemdNode): Promise<void> {
  for (const { unit, port } of [API, APP]) {
    await node.writeFile(
      `/etc/${unit}.cfg`,
      `${DEFAULTS}frontend page\n  bind :${port}\n  http-request return status 200\n`,
    );
    const service = `[Service]\nExecStart=/usr/sbin/haproxy -f /etc/${unit}.cfg\n[Install]\nWantedBy=multi-user.target\n`;
    await node.writeFile(`/etc/systemd/system/${unit}.service`, service);
  }
  await node.writeFile(PROXY_FILE, PROXY_CONFIG);
  await node.writeFile("/usr/local/bin/log-alert", '#!/bin/sh\necho "$CRM_alert_kind" >>"$CRM_alert_recipient"\n');
  await node.sh(`chmod 755 /usr/local/bin/log-alert
    install -d -o quorate-alert "$(dirname ${ALERT_LOG})"
    systemctl daemon-reload
    systemctl enable --now ${API.unit}
    systemctl restart ${LB.unit}`);
}

async function startWitness(witness: SystemdNode, key: string): Promise<void> {
  const settings = {
    longest_lease: formatDuration(witnessLeaseMs(LONG_TOKEN_MS)),
    clusters: [{ name: "web", key: "/etc/witness.key" }],
  };
  await witness.writeFile("/etc/quorate/witness.yaml", stringify(settings));
  await witness.sh("umask 077; cat >/etc/witness.key; chown quorate-witness /etc/witness.key", key);
  await witness.sh("systemctl enable --now quorate-witness");
}
