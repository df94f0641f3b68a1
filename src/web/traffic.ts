/** The traffic of the last hour. All clients share one query, and the history of a lost node is kept. */
import { TrafficPoller } from "../client/traffic-poller.js";
import {
  type CurrentTraffic,
  type ProxyInstance,
  TRAFFIC_HISTORY_MS,
  TRAFFIC_POLL_MS,
  type TrafficSample,
} from "../core/protocol/traffic.js";
import { runningProxies } from "../status/health/backends.js";
import type { Feed } from "./feed.js";
import type { Snapshot } from "./snapshot.js";

export interface TrafficDocument {
  /** The server's time, in milliseconds since 1970. */
  readonly time: number;
  readonly proxies: readonly CurrentTraffic[];
  readonly histories: readonly ProxyHistory[];
}

interface ProxyHistory extends ProxyInstance {
  readonly samples: readonly TrafficSample[];
}

export class TrafficCache {
  private histories: readonly ProxyHistory[] = [];
  private latest: { readonly at: number; readonly json: Promise<string> } | undefined;

  private readonly poller: TrafficPoller;

  constructor(feed: Pick<Feed, "request">) {
    this.poller = new TrafficPoller((request) => feed.request(request));
  }

  /** Resolves to a TrafficDocument as JSON. */
  read(snapshot: Snapshot): Promise<string> {
    const at = performance.now();
    if (!this.latest || at - this.latest.at > TRAFFIC_POLL_MS / 2) this.latest = { at, json: this.fetch(snapshot) };
    return this.latest.json;
  }

  private async fetch({ model }: Snapshot): Promise<string> {
    const since = (instance: ProxyInstance) => this.find(instance)?.samples.at(-1)?.time ?? 0;
    const proxies = await this.poller.poll(runningProxies(model), since);
    for (const { resource, node, history } of proxies) {
      const known = this.find({ resource, node });
      const samples = [...(known?.samples ?? []), ...history.filter(({ time }) => time > since({ resource, node }))];
      this.histories = [...this.histories.filter((each) => each !== known), { resource, node, samples }];
    }
    const time = Date.now();
    this.histories = this.histories
      .map((each) => ({
        ...each,
        samples: each.samples.filter((sample) => Math.abs(time - sample.time) <= TRAFFIC_HISTORY_MS),
      }))
      .filter(({ samples }) => samples.length > 0);
    const document: TrafficDocument = {
      time,
      proxies: proxies.map(({ history: _, ...current }) => current),
      histories: this.histories,
    };
    return JSON.stringify(document);
  }

  private find({ resource, node }: ProxyInstance): ProxyHistory | undefined {
    return this.histories.find((each) => each.resource === resource && each.node === node);
  }
}
