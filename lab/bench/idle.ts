/** Records what an idle cluster makes the rest of its hosts do, beside a host without Quorate. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { SystemdCluster } from "../systemd/cluster.js";
import { prepareSystemdLab } from "../systemd/host.js";
import type { SystemdNode } from "../systemd/node.js";
import { type Bench, defineBench } from "./bench.js";
import { prepareHost, SERVERS, setUpCluster } from "./idle-hosts.js";
import { formatMarkdownTable } from "./series.js";

const UNITS = ["named", "NetworkManager", "dbus", "systemd-journald", "haproxy", "nginx"];

/** Each writes one line for each event to /lab/NODE.NAME, which `--keep-logs` keeps. */
const RECORDERS = {
  netlink: "ip -oneline monitor label address route link rule",
  nftables: "nft monitor",
  dbus: "busctl monitor --json=short",
  journal: "journalctl --follow --lines=0 --output=short-precise",
};
const DAEMON_LINES = "Journal: lines of quorated";

type Counters = Record<string, number>;

const bench = defineBench(
  "what an idle cluster makes the rest of the host do",
  {
    nodes: { description: "size of the cluster; a pair has no fence device", defaults: [3], min: 2, max: 5 },
    seconds: { description: "length of the recording", defaults: [600], min: 10, max: 7200 },
    settle: { description: "seconds from the set-up to the recording", defaults: [45], min: 1, max: 7200 },
  },
  async (lab, { nodes: [size = 0], seconds: [seconds = 0], settle: [settle = 0] }, log) => {
    const hosts = await SystemdCluster.boot(lab, size + 1);
    const outsider = hosts.node(`lb${size + 1}`);
    for (const node of hosts.nodes) await prepareHost(node, outsider.machine.address);
    await outsider.sh("systemctl start haproxy-backend nginx-backend");
    await setUpCluster(hosts.only(hosts.nodes.slice(0, size)), TIMING_PROFILES.default);
    for (const { machine, name } of hosts.nodes) {
      for (const [recorder, command] of Object.entries(RECORDERS))
        machine.spawn(["sh", "-c", `exec stdbuf -oL ${command} >/lab/${name}.${recorder}`], "ignore");
    }
    await delay(settle * 1000);

    log(`recording for ${seconds} s`);
    const record = async (node: SystemdNode) => {
      const read = (): Counters => ({ ...countEvents(hosts.sharedDirectory, node), ...readCounters(node) });
      // A command on the node would be counted as a new process, so the commands come first and last.
      const firstPid = Number(await node.sh(": >/run/recording; echo $$"));
      const before = read();
      await delay(seconds * 1000);
      const after = read();
      const [lastPid, ...files] = (await node.sh("echo $$; find /etc /var -type f -newer /run/recording")).split("\n");
      log(`${node.name} has written to: ${files.join(" ") || "no file"}`);
      const counts = new Map(Object.entries(after).map(([label, count]) => [label, count - (before[label] ?? 0)]));
      return counts.set("New processes and threads", Number(lastPid) - firstPid - 1);
    };
    const counts = await Promise.all(hosts.nodes.map(record));
    const rows = [...(counts[0]?.keys() ?? [])].map((label) => [
      label,
      ...counts.map((each) => (((each.get(label) ?? 0) * 60) / seconds).toFixed(1)),
    ]);
    const columns = ["Holder", ...Array<string>(size - 1).fill("Standby"), "Without Quorate"];
    const isIdle = counts.every((each) => each.get(DAEMON_LINES) === 0);
    return {
      series: [],
      problems: isIdle ? [] : ["the cluster was not idle: read the files shared/*.journal among the logs"],
      report: formatMarkdownTable(["In one minute", ...columns], rows),
    };
  },
);

export const idle: Bench = { ...bench, prepare: () => prepareSystemdLab({ image: "idle" }) };

function countLines(file: string, pattern = /./): number {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return lines.filter((line) => pattern.test(line)).length;
}

function countEvents(directory: string, { name }: SystemdNode): Counters {
  const count = (recorder: keyof typeof RECORDERS, pattern: RegExp) =>
    countLines(join(directory, `${name}.${recorder}`), pattern);
  return {
    "Netlink: IPv4 addresses": count("netlink", /^\[ADDR\].* inet /),
    "Netlink: IPv6 addresses": count("netlink", /^\[ADDR\].* inet6 /),
    "Netlink: routes, links and rules": count("netlink", /^\[(?!ADDR)/),
    "nftables commits": count("nftables", /^# new generation/),
    "System bus: calls": count("dbus", /"type":"method_call"/),
    "System bus: signals": count("dbus", /"type":"signal"/),
    [DAEMON_LINES]: count("journal", / quorated\[\d+\]: /),
    "Journal: lines of HAProxy": count("journal", / haproxy\[\d+\]: /),
    "Journal: other lines": count("journal", /^(?!.* (haproxy|quorated)\[\d+\]: )./),
  };
}

function readCounters({ machine }: SystemdNode): Counters {
  const cpuMs = (cgroup: string) => {
    const statistics = readFileSync(machine.pathInside(`/sys/fs/cgroup/${cgroup}/cpu.stat`), "utf8");
    return Number(/usage_usec (\d+)/.exec(statistics)?.[1]) / 1000;
  };
  const logged = (name: string) => countLines(machine.pathInside(`/var/log/${name}.log`));
  const interfaces = readFileSync(`/proc/${machine.initPid}/net/dev`, "utf8");
  return {
    "Packets on lo": Number(/ lo: *\d+ +(\d+)/.exec(interfaces)?.[1]),
    "nginx: lines of the access log": logged("nginx/access"),
    "nginx: lines of the error log": logged("nginx/error"),
    ...Object.fromEntries(Object.keys(SERVERS).map((name) => [`Requests to the server ${name}`, logged(name)])),
    "CPU ms: systemd": cpuMs("init.scope"),
    ...Object.fromEntries(UNITS.map((unit) => [`CPU ms: ${unit}`, cpuMs(`system.slice/${unit}.service`)])),
  };
}
