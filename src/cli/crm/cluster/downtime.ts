/** Measures the downtime of services from successive snapshots of the cluster status. */
import type { Millis } from "../../../core/model/duration.js";
import { type NodeName, sortedKeys, sortedNames } from "../../../core/model/names.js";
import { type ClusterView, type InstanceView, instanceViews } from "../../../core/scheduler/current.js";

export class DowntimeTracker {
  /** The start of each ongoing outage in milliseconds, by service. */
  private readonly downSince = new Map<string, number>();
  /** The longest completed outage, by service. */
  private readonly longest: Record<string, Millis> = {};

  /** `available` holds the services that are up at `nowMs`, a time on any monotonic clock. */
  constructor(
    private readonly services: readonly string[],
    available: ReadonlySet<string>,
    nowMs: number,
  ) {
    this.observe(available, nowMs);
  }

  observe(available: ReadonlySet<string>, nowMs: number): void {
    for (const service of this.services) {
      const downSinceMs = this.downSince.get(service);
      if (!available.has(service)) this.downSince.set(service, downSinceMs ?? nowMs);
      else if (downSinceMs !== undefined) {
        this.downSince.delete(service);
        this.longest[service] = Math.max(this.longest[service] ?? 0, nowMs - downSinceMs);
      }
    }
  }

  /** The longest completed outage of each service that had one. */
  get outages(): readonly { readonly service: string; readonly downtimeMs: Millis }[] {
    return sortedKeys(this.longest).map((service) => ({ service, downtimeMs: this.longest[service] ?? 0 }));
  }

  /** The services that are still down. */
  get stillDown(): readonly string[] {
    return this.services.filter((service) => this.downSince.has(service));
  }
}

/** The resource IDs (`historyId`) of the primitives that are available on some node. One clone instance is enough. */
export function availableServices(view: ClusterView): ReadonlySet<string> {
  return new Set(
    serviceInstances(view)
      .filter(isAvailable)
      .map(({ historyId }) => historyId),
  );
}

/** The resource IDs (`historyId`) of the primitives that are active on `node`, sorted. Omits fence devices. */
export function servicesOn(view: ClusterView, node: NodeName): readonly string[] {
  const onNode = serviceInstances(view).filter(({ on }) => on.some((location) => location.node === node));
  return sortedNames(new Set(onNode.map(({ historyId }) => historyId)));
}

function serviceInstances({ resources }: ClusterView): readonly InstanceView[] {
  return resources.flatMap(instanceViews).filter(({ agent }) => agent.class !== "stonith");
}

/** An instance that is starting, stopping or migrating counts as unavailable. */
function isAvailable({ on }: InstanceView): boolean {
  return on.some(({ pending, unclean }) => !unclean && (pending === undefined || pending === "Monitoring"));
}
