/** Collects the traffic of the proxies for a screen. Nothing is sent between nodes while no screen is open. */
import { setTimeout as delay } from "node:timers/promises";
import type { Request, Response } from "../core/protocol/client-api.js";
import type { ProxyInstance, ProxyTraffic } from "../core/protocol/traffic.js";

const ANSWER_TIMEOUT_MS = 1000;

export class TrafficPoller {
  /** The instances that have not answered an earlier query. They get no further ones. */
  private readonly awaited = new Set<string>();

  constructor(private readonly send: (request: Request) => Promise<Response>) {}

  /** Leaves out the instances that do not answer in time. The histories begin after `since`. Never rejects. */
  async poll(instances: readonly ProxyInstance[], since: (instance: ProxyInstance) => number): Promise<ProxyTraffic[]> {
    const timeout = delay(ANSWER_TIMEOUT_MS, [], { ref: false });
    const answers = instances.map((instance) => Promise.race([this.query(instance, since(instance)), timeout]));
    return (await Promise.all(answers)).flat();
  }

  private async query(instance: ProxyInstance, since: number): Promise<ProxyTraffic[]> {
    const key = `${instance.resource} ${instance.node}`;
    if (this.awaited.has(key)) return [];
    this.awaited.add(key);
    const response = await this.send({ kind: "get-traffic", ...instance, since }).catch(() => undefined);
    this.awaited.delete(key);
    return response?.kind === "traffic" ? [{ ...response.traffic, ...instance }] : [];
  }
}
