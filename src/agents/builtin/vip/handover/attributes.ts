/** Reads and writes the node attributes of all drains, with one request each. See core/addresses/handover/reports.ts. */

import { rmSync, writeFileSync } from "node:fs";
import type { Observation } from "../../../../core/addresses/handover/drain.js";
import {
  FAILED_FLAG,
  FALLBACK_ATTRIBUTE,
  fallbackMessage,
  reportAttribute,
} from "../../../../core/addresses/handover/reports.js";
import { DRAIN_DEADLINE_ATTRIBUTE, HELD_CONNECTIONS_ATTRIBUTE } from "../../../../core/addresses/handover/settings.js";
import type { Values } from "../../../../core/cib/configuration.js";
import { standbyDrainMs } from "../../../../core/cib/standby.js";
import type { Millis } from "../../../../core/model/duration.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import type { NodeName, ResourceId } from "../../../../core/model/names.js";
import type { DrainFiles } from "./files.js";

/** Each change of a connection count goes to all nodes and into the journal. */
const COUNT_INTERVAL_MS: Millis = 5000;

/** The cluster's transient node attributes. Neither method rejects. */
export interface AttributeStore {
  read(): Promise<AttributeReading>;
  /** Resolves with true if the cluster has made the change. */
  write(node: NodeName, set: Values, remove: readonly string[]): Promise<boolean>;
}

export type AttributeReading =
  | {
      readonly kind: "read";
      readonly self: NodeName;
      readonly own: Values;
      readonly others: readonly Values[];
      /** This node's attributes in the configuration. */
      readonly permanent?: Values;
    }
  /** The daemon is running, but does not answer or has no DC. */
  | { readonly kind: "unavailable" }
  | { readonly kind: "no-daemon" };

export type ReceivedFlags = Pick<Observation, "reports" | "hasServiceFailed" | "standbyDrainMs">;

export interface DrainReport {
  readonly flags: readonly string[];
  readonly heldConnections: number;
  /** When the last hold ends, in milliseconds since 1970. */
  readonly deadline: number;
  /** The reasons why connections were reset since the last report. */
  readonly fallbacks: readonly string[];
}

const ENDED: DrainReport = { flags: [], heldConnections: 0, deadline: 0, fallbacks: [] };

export function receivedFlags(reading: AttributeReading, resource: ResourceId): ReceivedFlags {
  if (reading.kind !== "read") return { reports: undefined };
  const flagsIn = (attributes: Values) => attributes[reportAttribute(resource)]?.split(",") ?? [];
  return {
    reports: reading.others.flatMap(flagsIn),
    hasServiceFailed: flagsIn(reading.own).includes(FAILED_FLAG),
    standbyDrainMs: standbyDrainMs({ ...reading.permanent, ...reading.own }),
  };
}

export class DrainAttributes {
  private countsDueAt: Millis = 0;

  constructor(
    private readonly store: AttributeStore,
    private readonly files: DrainFiles,
  ) {}

  /**
   * Sends the values that differ from `reading`. A resource whose report is undefined keeps its attributes, and one that is
   * not in `reports` loses them, even if an earlier process has set them.
   */
  async publish(reading: AttributeReading, reports: ReadonlyMap<ResourceId, DrainReport | undefined>, now: Millis) {
    if (reading.kind !== "read") return;
    const { self, own } = reading;
    const areCountsDue = now >= this.countsDueAt;
    if (areCountsDue) this.countsDueAt = now + COUNT_INTERVAL_MS;
    const ended = this.files.list("handover-reported").filter((resource) => !reports.has(resource));
    // These are removed even if the reading lacks them, as it may while the daemon joins.
    const changes = ended.flatMap((resource) => wantedValues(resource, ENDED, own, true));
    for (const [resource, report] of reports) {
      const wanted = report ? wantedValues(resource, report, own, areCountsDue) : [];
      const changed = wanted.filter(([name, value]) => value !== (own[name] ?? ""));
      if (changed.length > 0) unlessThrown(() => writeFileSync(this.markerOf(resource), "", { mode: 0o600 }));
      changes.push(...changed);
    }
    if (changes.length === 0) return;
    const set = Object.fromEntries(changes.filter(([, value]) => value !== ""));
    const remove = changes.filter(([, value]) => value === "").map(([name]) => name);
    if (!(await this.store.write(self, set, remove))) return;
    for (const resource of ended) rmSync(this.markerOf(resource), { force: true });
  }

  private markerOf(resource: ResourceId): string {
    return this.files.path(resource, "handover-reported");
  }
}

/** Returns the resource's attributes. An empty value stands for an attribute that should not exist. */
function wantedValues(resource: ResourceId, report: DrainReport, own: Values, isCountDue: boolean) {
  const countName = HELD_CONNECTIONS_ATTRIBUTE + resource;
  const deadlineName = DRAIN_DEADLINE_ATTRIBUTE + resource;
  const isHolding = report.heldConnections > 0;
  const count = isCountDue ? report.heldConnections : (own[countName] ?? report.heldConnections);
  const seconds = Math.round(report.deadline / 1000);
  // Rounding must not change the attribute.
  const deadline = Math.abs(seconds - Number(own[deadlineName])) <= 1 ? own[deadlineName] : seconds;
  const fallbacks = report.fallbacks.map((reason) => `${resource} ${fallbackMessage(reason)}`);
  return Object.entries({
    [reportAttribute(resource)]: report.flags.join(","),
    [countName]: isHolding ? String(count) : "",
    [deadlineName]: isHolding ? String(deadline) : "",
    // The journal records the change, so the next report removes the attribute.
    [FALLBACK_ATTRIBUTE + resource]: fallbacks.join("; "),
  });
}
