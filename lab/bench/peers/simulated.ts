/** Counts the messages of a failover in the simulator, where no node is short of CPU. */
import { productionCore } from "../../../sim/node-core.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../sim/scenario/run.js";
import type { Millis } from "../../../src/core/model/duration.js";
import type { NodeEffect } from "../../../src/core/protocol/host-io.js";

/** The counts are those of the whole cluster. */
export interface SimulatedFailover {
  readonly size: number;
  /** From the holder's last heartbeat until the address has started on another node. */
  readonly outageMs: Millis;
  /** Per second. */
  readonly idleDatagrams: number;
  /** During the outage. */
  readonly datagrams: number;
  readonly messages: number;
}

/** Cuts the power of a node that is both the DC and the holder. */
export function simulateFailover(size: number): SimulatedFailover {
  const emitted: { readonly node: string; readonly effect: NodeEffect; readonly at: Millis }[] = [];
  const core: typeof productionCore = {
    ...productionCore,
    step(state, input, now) {
      const step = productionCore.step(state, input, now);
      for (const effect of step.effects) emitted.push({ node: state.settings.self, effect, at: now.wall });
      return step;
    },
  };
  runScenario(scenario(size), core, readConfiguration);
  const lostAt = emitted.findLast(({ node, effect }) => node === "n1" && effect.kind === "heartbeat")?.at ?? 0;
  const isStart = (effect: NodeEffect) => effect.kind === "trace" && /^start vip .*exit code 0/.test(effect.event.text);
  const startedAt = emitted.find(({ effect, at }) => at > lostAt && isStart(effect))?.at;
  if (startedAt === undefined) throw new Error(`the address did not fail over among ${size} simulated nodes`);
  const count = (kind: "heartbeat" | "send", from: Millis, to: Millis) =>
    emitted.reduce(
      (sum, { effect, at }) => sum + (effect.kind === kind && at > from && at <= to ? effect.to.length : 0),
      0,
    );
  return {
    size,
    outageMs: startedAt - lostAt,
    idleDatagrams: count("heartbeat", lostAt - 2000, lostAt) / 2,
    datagrams: count("heartbeat", lostAt, startedAt),
    messages: count("send", lostAt, startedAt),
  };
}

function scenario(size: number): string {
  return `cluster ${Array.from({ length: size }, (_, index) => `n${index + 1}`).join(" ")} token=1s
config
  primitive vip ocf:quorate:vip
  primitive proxy ocf:quorate:haproxy
  clone proxies proxy
  colocation together inf: vip proxies
  location first vip 50: n1
run until=idle
crash n1
run for=3s
`;
}
