/**
 * Measures planned moves of an address between two proxies under load: a stream of new connections with one request
 * each, plus long-lived connections. A baseline without moves runs first.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { TIMING_PROFILES } from "../../src/core/model/timing.js";
import { activeNode, Cluster } from "../cluster/cluster.js";
import { monotonicMs } from "../common/monotonic.js";
import { HeldConnections } from "../measure/held-connections.js";
import { startLoad } from "../measure/load.js";
import { proxiedSite } from "../services/proxied-site.js";
import { SITE_ADDRESS } from "../services/site.js";
import { defineBench } from "./bench.js";

const TIMEOUT_MS: Millis = 60_000;
const BETWEEN_MOVES_MS: Millis = 1500;
const BASELINE_MS: Millis = 5000;

export const handover = defineBench(
  "planned moves of an address under load: failed requests, broken connections, added latency",
  {
    moves: { description: "number of moves", defaults: [10], min: 1, max: 1000 },
    rate: { description: "new connections per second, one request each", defaults: [1000], min: 1, max: 20_000 },
    held: { description: "number of long-lived connections", defaults: [100], min: 1, max: 10_000 },
  },
  async (lab, { moves: [moves = 0], rate: [rate = 0], held: [connectionCount = 0] }, log) => {
    const cluster = await Cluster.start(lab, { size: 2, twoNode: true, tokenMs: TIMING_PROFILES.default });
    const machine = await lab.startClient("client");
    const names = cluster.nodes.map(({ name }) => name);
    await cluster.load(proxiedSite(lab, names, SITE_ADDRESS));
    let holder = activeNode(await cluster.waitUntilSettled(TIMEOUT_MS), "vip");
    const load = { machine, host: SITE_ADDRESS, port: 80, rate, keepAlive: 0 };

    const stopBaseline = startLoad(load);
    await delay(BASELINE_MS);
    const baseline = await stopBaseline();
    log(`without moves: slowest request ${Math.round(baseline.worstMs)} ms`);

    const connections = await HeldConnections.open(machine, connectionCount, 80, [SITE_ADDRESS]);
    const stopLoad = startLoad(load);
    const durations: Millis[] = [];
    for (let move = 1; move <= moves; move++) {
      await delay(BETWEEN_MOVES_MS);
      const target = names.find((name) => name !== holder) ?? "";
      const fromMs = monotonicMs();
      await cluster.crm("resource", "move", "vip", target);
      await cluster.waitFor(`vip is on ${target}`, (model) => activeNode(model, "vip") === target, TIMEOUT_MS);
      durations.push(monotonicMs() - fromMs);
      holder = target;
      log(
        `move ${move} of ${moves}, to ${target}: ${connections.closedConnections.length} of ${connectionCount} held connections broken`,
      );
    }
    await delay(BETWEEN_MOVES_MS);
    const result = await stopLoad();
    const slowestHeldMs = await connections.close();

    const { sent, failed, firstError, seconds } = result;
    const problems = [
      ...(failed > 0 ? [`${failed} of ${sent} requests failed: ${firstError}`] : []),
      ...(connections.closedConnections.length > 0
        ? [
            `${connections.closedConnections.length} of ${connectionCount} connections broke: ${connections.closedConnections[0]?.reason}`,
          ]
        : []),
    ];
    const series = [
      { label: `requests at ${Math.round(sent / seconds)}/s: failed`, unit: `of ${sent}`, values: [failed] },
      {
        label: "held connections: broken",
        unit: `of ${connectionCount}`,
        values: [connections.closedConnections.length],
      },
      { label: "slowest request without moves", unit: "ms", values: [baseline.worstMs] },
      { label: "slowest request with moves", unit: "ms", values: [result.worstMs] },
      { label: "slowest response on a held connection", unit: "ms", values: [slowestHeldMs] },
      { label: "duration of a move", unit: "ms", values: durations },
    ];
    return { series, problems };
  },
);
