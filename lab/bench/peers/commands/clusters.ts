/** Three nodes with systemd for each stack, which serve any number of addresses. */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../../src/core/model/duration.js";
import { TIMING_PROFILES } from "../../../../src/core/model/timing.js";
import { LabError } from "../../../common/command.js";
import type { Lab } from "../../../lab.js";
import { SystemdCluster } from "../../../systemd/cluster.js";
import type { SharedPaths } from "../../../systemd/init.js";
import { SystemdNode } from "../../../systemd/node.js";
import { corosyncConf, whyNotIdle } from "../pacemaker.js";
import { serviceAddresses } from "../services/addresses.js";
import { waitUntil } from "../stack.js";

export interface Cluster {
  readonly name: string;
  readonly nodes: readonly [SystemdNode, SystemdNode, SystemdNode];
  /** Matches the cgroups of the cluster's daemons. */
  readonly units: RegExp;
  /** Prepares an empty cluster, and returns the command that gives it the services site1 to siteCOUNT. */
  prepareServices(count: number): Promise<string>;
  /** Sets up the service whose memory is measured. */
  setUpProduction(): Promise<void>;
  settle(): Promise<void>;
}

/** Otherwise the journal would record each request of a check. */
const FRONTEND = "frontend www\n  bind :80\n  no log\n  http-request return status 200\n";
const QUORATE_YAML = "/etc/quorate/quorate.yaml";
/** The first probes and comparisons of new services follow their start. */
const AFTERMATH_MS: Millis = 10_000;

export async function bootQuorate(lab: Lab): Promise<Cluster> {
  const cluster = await SystemdCluster.boot(lab);
  const nodes = [cluster.node("lb1"), cluster.node("lb2"), cluster.node("lb3")] as const;
  const everywhere = (script: string, input?: string) => Promise.all(nodes.map((node) => node.sh(script, input)));
  await everywhere("dpkg --purge --force-depends pacemaker pacemaker-cli-utils corosync crmsh");
  await everywhere("cat >>/etc/haproxy/haproxy.cfg; systemctl restart haproxy", FRONTEND);
  // Each measurement gets new daemons and an empty journal.
  const form = async () => {
    await everywhere("dpkg --purge quorate");
    await cluster.form(TIMING_PROFILES.default);
    await cluster.waitUntilSettled();
  };
  const clear = () => nodes[0].sh("! command -v crm || crm --force cluster stop --all");
  return {
    name: "Quorate",
    nodes,
    units: /quorated|quorate-web/,
    settle: async () => void (await cluster.waitUntilSettled()),
    prepareServices: async (count) => {
      await clear();
      await form();
      // A cluster that has never had a configuration would load the file by itself, without the command's trials.
      await nodes[0].sh("crm node attribute lb1 set rack 1");
      const entries = serviceAddresses(count).map(
        (vip, index) => `  - address: { name: site${index + 1}, vip: ${vip}, check: "http://127.0.0.1/${index}" }\n`,
      );
      await everywhere(`cat >>${QUORATE_YAML}`, `setup:\n${entries.join("")}`);
      return `crm --yes configure apply ${QUORATE_YAML}`;
    },
    setUpProduction: async () => {
      await clear();
      await form();
      await everywhere("cat >/usr/sbin/sendmail; chmod +x /usr/sbin/sendmail", "#!/bin/sh\ncat >/dev/null\n");
      await nodes[0].sh(`
        crm --yes setup load-balancer --proxy haproxy --vip ${serviceAddresses(1)}
        crm --yes file add --resource lb
        crm alert mail ops@example.com`);
      await everywhere("systemctl enable --now quorate-web");
      await delay(AFTERMATH_MS);
    },
  };
}

export async function bootPacemaker(lab: Lab): Promise<Cluster> {
  const paths: SharedPaths = { shared: lab.settings.directory, power: lab.powerDirectory };
  const add = (name: string) => new SystemdNode(lab.addMachine(name, "node"), paths);
  const nodes = [add("pm1"), add("pm2"), add("pm3")] as const;
  const machines = nodes.map(({ machine }) => machine);
  const names = nodes.map(({ name }) => name);
  const start = async (node: SystemdNode) => {
    await node.powerOn();
    await node.writeFile("/etc/corosync/corosync.conf", corosyncConf(machines));
    // crmsh looks the nodes up by their names.
    await node.sh("cat >>/etc/hosts", machines.map(({ address, name }) => `${address} ${name}\n`).join(""));
    await node.sh("systemctl disable --now haproxy; systemctl enable --now corosync pacemaker");
  };
  await Promise.all(nodes.map(start));
  const isIdle = async () => (await whyNotIdle(nodes[0].machine, names)) === "";
  const settle = () => waitUntil("Pacemaker is idle", isIdle, { pollMs: 1000, timeoutMs: 300_000 });
  await settle();
  const prepareServices = async (count: number) => {
    const primitives = serviceAddresses(count).map(
      (ip, index) => `primitive site${index + 1} IPaddr2 params ip=${ip} cidr_netmask=24 op monitor interval=10s\n`,
    );
    const options = "property stonith-enabled=false\nrsc_defaults resource-stickiness=100\n";
    await nodes[0].writeFile("/root/services.crm", options + primitives.join(""));
    return "crm --force configure load update /root/services.crm";
  };
  return {
    name: "Pacemaker",
    nodes,
    units: /corosync|pacemaker/,
    settle,
    prepareServices,
    setUpProduction: async () => {
      await nodes[0].sh(await prepareServices(1));
      await settle();
      await delay(AFTERMATH_MS);
    },
  };
}

/** Returns the time of a command in milliseconds. The node measures it, because entering a node takes time too. */
export async function timeCommand(node: SystemdNode, command: string): Promise<Millis> {
  const script = `start=$EPOCHREALTIME; ${command} >/run/timed 2>&1 </dev/null; echo $? $start $EPOCHREALTIME`;
  const output = await node.machine.runOrFail(["bash", "-c", script], { timeoutMs: 300_000 });
  const [code, start = 0, end = 0] = output.split(" ").map(Number);
  if (code !== 0) throw new LabError(`\`${command}\` failed on ${node.name}: ${await node.sh("tail /run/timed")}`);
  return (end - start) * 1000;
}

export async function waitForAftermath(cluster: Cluster): Promise<void> {
  await cluster.settle();
  await delay(AFTERMATH_MS);
}
