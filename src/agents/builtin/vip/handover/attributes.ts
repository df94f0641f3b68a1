/** Reads and writes the node attributes of a drain, with `attrd_updater`. See core/handover/reports.ts. */
import { spawnSync } from "node:child_process";
import {
  FAILED_FLAG,
  FALLBACK_ATTRIBUTE,
  fallbackMessage,
  reportAttribute,
} from "../../../../core/handover/reports.js";
import { DRAIN_DEADLINE_ATTRIBUTE, HELD_CONNECTIONS_ATTRIBUTE } from "../../../../core/handover/settings.js";
import type { Millis } from "../../../../core/model/duration.js";
import type { NodeName, ResourceId } from "../../../../core/model/names.js";

const EXIT_NO_SUCH_ATTRIBUTE = 105;
const TIMEOUT_MS: Millis = 10_000;
/** Each change of the connection count runs the scheduler. */
const COUNT_INTERVAL_MS: Millis = 5000;

export class DrainAttributes {
  /** This node's report as the cluster has it, or undefined if the last query failed. */
  private ownReport: string | undefined;
  private published: { readonly count: number; readonly at: Millis } | undefined;
  /** In seconds since the epoch. */
  private deadline = 0;

  constructor(
    private readonly resource: ResourceId,
    private readonly self: NodeName,
  ) {}

  /** Returns the other nodes' flags, or undefined if the cluster cannot be queried. */
  query(): readonly string[] | undefined {
    const { status, stdout } = attrdUpdater(reportAttribute(this.resource), "--query", "--all");
    this.ownReport = undefined;
    if (status !== 0 && status !== EXIT_NO_SUCH_ATTRIBUTE) return undefined;
    const reports = [...stdout.matchAll(/host="([^"]*)" value="([^"]*)"/g)];
    this.ownReport = reports.find(([, host]) => host === this.self)?.[2] ?? "";
    return reports.flatMap(([, host, value = ""]) => (host === this.self ? [] : value.split(",")));
  }

  /** Call after `query`. */
  hasServiceFailed(): boolean {
    return this.ownReport?.split(",").includes(FAILED_FLAG) ?? false;
  }

  /** Call after `query`. Returns true if the cluster has the values. */
  publish(flags: readonly string[], count: number, remainingMs: Millis, now: Millis): boolean {
    if (this.ownReport === undefined) return false;
    const report = flags.join(",");
    const { published } = this;
    // An unchanged count is sent too, because a restarted daemon has lost it. The DC ignores a repeated value.
    const due = !published || now >= published.at + COUNT_INTERVAL_MS || (count === 0 && published.count > 0);
    if (report !== this.ownReport && !this.set(reportAttribute(""), report)) return false;
    if (!due) return true;
    const deadline = Math.round((Date.now() + remainingMs) / 1000);
    // Rounding must not change the attribute.
    if (Math.abs(deadline - this.deadline) > 1) this.deadline = deadline;
    const isSet =
      this.set(DRAIN_DEADLINE_ATTRIBUTE, count > 0 ? String(this.deadline) : "") &&
      this.set(HELD_CONNECTIONS_ATTRIBUTE, count > 0 ? String(count) : "");
    this.published = isSet ? { count, at: now } : undefined;
    return this.published !== undefined;
  }

  /** The journal records the change, so the attribute itself is not kept. */
  reportFallback(reason: string): void {
    if (this.set(FALLBACK_ATTRIBUTE, `${this.resource} ${fallbackMessage(reason)}`)) this.set(FALLBACK_ATTRIBUTE, "");
  }

  private set(prefix: string, value: string): boolean {
    const change = value === "" ? ["--delete"] : ["--update", value];
    return attrdUpdater(prefix + this.resource, ...change).status === 0;
  }
}

/** Blocks, because the drain process has nothing else to do meanwhile. */
function attrdUpdater(name: string, ...args: readonly string[]) {
  return spawnSync("attrd_updater", ["--name", name, ...args], { encoding: "utf8", timeout: TIMEOUT_MS });
}
