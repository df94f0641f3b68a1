/**
 * Measures what the lease gate costs the other programs of a host: HAProxy's requests, and nft's listing of a large
 * ruleset. This process is the holder, so that it can switch the gate within milliseconds. Short turns with and without
 * the gate alternate on the same processes, and a change in the machine's speed therefore affects both.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { sum } from "../../src/core/model/collections.js";
import type { Millis } from "../../src/core/model/duration.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { LeaseGate, type LeaseGateHost } from "../../src/daemon/gate/lease-gate.js";
import { blockList } from "../common/block-list.js";
import { LabError, runOrFail } from "../common/command.js";
import type { Machine } from "../namespaces/machine.js";
import { switchName } from "../namespaces/network.js";
import { SITE_ADDRESS } from "../services/site.js";
import { defineBench } from "./bench.js";
import { haproxyConf, startBackend } from "./peers/testbed.js";
import { formatMarkdownTable } from "./series.js";

const OWN_ADDRESS = "198.18.0.2";
const TURN_MS: Millis = 200;
/** The time for which a turn is not measured, because the switch itself costs time. */
const SWITCH_MS: Millis = 50;
const LISTINGS = 10;
const LISTING_TIMEOUT_MS: Millis = 20_000;
/** As with the default timing. */
const RENEWAL_MS: Millis = 200;
const LEASE_MS: Millis = 640;

/** A gate that knows no address has its chains, but no rule in them. */
type Role = "without Quorate" | "without an address" | "standby" | "holder";

const LOADS: readonly (readonly [title: string, connection: string, role: Role])[] = [
  ["HAProxy, requests per second over keep-alive connections", "keep-alive", "holder"],
  ["The same, if the gate's chains are empty", "keep-alive", "without an address"],
  ["HAProxy, requests per second with a new connection for each", "close", "holder"],
];

export const gate = {
  publishable: true,
  ...defineBench(
    "the cost of the lease gate for HAProxy's throughput, and for listing a large ruleset",
    {
      turns: { description: "pairs of turns for each kind of request", defaults: [200], min: 2, max: 2000 },
      networks: { description: "networks in the block list", defaults: [60_000], min: 1, max: 1_000_000 },
    },
    async (lab, { turns: [turns = 0], networks: [networks = 0] }) => {
      const client = await lab.startClient("client");
      const servers = [await startBackend(lab, "web1", {}), await startBackend(lab, "web2", {})];
      for (const address of [OWN_ADDRESS, SITE_ADDRESS])
        await runOrFail(["ip", "address", "add", `${address}/24`, "dev", switchName(0)]);
      const file = join(lab.settings.directory, "haproxy.cfg");
      const socket = join(lab.settings.directory, "stats");
      writeFileSync(file, `global\n  stats socket ${socket}\n${haproxyConf(servers)}`);
      await runOrFail(["haproxy", "-D", "-f", file]);
      const problems: string[] = [];
      const become = startGate(problems);
      const rows = [];
      for (const [title, connection, role] of LOADS) {
        const stop = startWrk(client, connection, 2 * turns * (TURN_MS + SWITCH_MS));
        const rates = await alternate(become, ["without Quorate", role], turns, () => measureRate(socket));
        await stop();
        rows.push(formatRow(title, rates));
      }
      await runOrFail(["nft", "-f", "-"], { input: blockList(networks) });
      const times = await alternate(become, ["standby", "holder"], LISTINGS, measureListing);
      rows.push(formatRow(`\`nft list ruleset\` with ${networks.toLocaleString("en")} networks, ms`, times));
      const header = ["", "Baseline", "With the gate", "Ratio", "95 % confidence"];
      return { series: [], problems, report: formatMarkdownTable(header, rows) };
    },
  ),
};

/** Returns a function that gives this process a role. */
function startGate(problems: string[]): (role: Role) => void {
  const host: LeaseGateHost = {
    now: () => performance.now(),
    tokenMs: () => TIMING_PROFILES.default,
    report: (problem) => problem && problems.push(problem),
    reportLateRenewals: () => undefined,
    warn: (message) => problems.push(message),
  };
  const leaseGate = new LeaseGate(host);
  const emptyGate = new LeaseGate(host);
  const renew = () => leaseGate.setLease("vip", 2, performance.now() + LEASE_MS);
  let timer: NodeJS.Timeout | undefined;
  leaseGate.track("vip", [{ address: SITE_ADDRESS }]);
  return (role) => {
    clearInterval(timer);
    emptyGate.setEnabled(role === "without an address");
    leaseGate.setEnabled(role === "holder" || role === "standby");
    if (role === "holder") {
      renew();
      timer = setInterval(renew, RENEWAL_MS);
    } else {
      leaseGate.setLease("vip", Number.POSITIVE_INFINITY, undefined);
    }
  };
}

type Pair = readonly [baseline: number, gated: number];

async function alternate(
  become: (role: Role) => void,
  [baseline, gated]: readonly [Role, Role],
  count: number,
  measure: () => Promise<number>,
): Promise<Pair[]> {
  const turn = async (role: Role) => {
    become(role);
    await delay(SWITCH_MS);
    return measure();
  };
  const pairs: Pair[] = [];
  while (pairs.length < count) pairs.push([await turn(baseline), await turn(gated)]);
  return pairs;
}

/** Returns a function that ends wrk. It rejects if a request has failed, because an error is cheaper than a page. */
function startWrk(client: Machine, connection: string, expectedMs: Millis): () => Promise<void> {
  const options = ["-t1", "-c50", `-d${Math.ceil(expectedMs / 500) + 10}s`, "-H", `Connection: ${connection}`];
  const wrk = client.spawn(["wrk", ...options, `http://${SITE_ADDRESS}/`], ["ignore", "pipe", "inherit"]);
  const output = wrk.stdout ? text(wrk.stdout) : "";
  return async () => {
    client.signalByName("wrk", "SIGINT");
    const errors = /(Socket errors|Non-2xx).*/.exec(await output)?.[0];
    if (errors) throw new LabError(`wrk failed: ${errors}`);
  };
}

async function measureRate(socket: string): Promise<number> {
  const read = async () => {
    const info = await text(connect(socket).end("show info\n"));
    return { requests: Number(/^CumReq: (\d+)/m.exec(info)?.[1]), at: performance.now() };
  };
  const first = await read();
  await delay(TURN_MS);
  const last = await read();
  return (1000 * (last.requests - first.requests)) / (last.at - first.at);
}

/** A listing that does not end counts with its timeout. */
async function measureListing(): Promise<Millis> {
  const startedAt = performance.now();
  await once(spawn("nft", ["list", "ruleset"], { stdio: "ignore", timeout: LISTING_TIMEOUT_MS }), "exit");
  return performance.now() - startedAt;
}

/** The confidence interval is twice the standard error of the differences within the pairs. */
function formatRow(title: string, pairs: readonly Pair[]): string[] {
  const mean = (value: (pair: Pair) => number) => sum(pairs.map(value)) / pairs.length;
  const baseline = mean(([first]) => first);
  const gated = mean(([, second]) => second);
  const variance = mean(([first, second]) => (second - first - (gated - baseline)) ** 2);
  const error = (2 * Math.sqrt(variance / (pairs.length - 1))) / baseline;
  return [title, baseline.toFixed(0), gated.toFixed(0), (gated / baseline).toFixed(3), `± ${error.toFixed(3)}`];
}
