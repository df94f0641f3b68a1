/** Keeps a check that may have brought down the executor from doing so again while the node recovers. */
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";

const FIRST_SUSPENSION_MS: Millis = 5000;
const MAX_SUSPENSION_MS: Millis = 300_000;
/** A suspension that begins within this time of the previous one lasts twice as long. */
const REMEMBERED_MS: Millis = 2 * MAX_SUSPENSION_MS;

export class CheckSuspensions {
  private readonly timers = new Map<ResourceId, NodeJS.Timeout>();
  private readonly latest = new Map<ResourceId, { readonly startedAt: Millis; readonly durationMs: Millis }>();

  /** A suspension also lasts until `whenStopsEnd` resolves, because an interrupted stop can get the node fenced. */
  constructor(
    private readonly whenStopsEnd: () => Promise<unknown>,
    private readonly resume: (resource: ResourceId) => void,
  ) {}

  has(resource: ResourceId): boolean {
    return this.timers.has(resource);
  }

  /** Returns the least duration. */
  begin(resource: ResourceId): Millis {
    const startedAt = performance.now();
    const previous = this.latest.get(resource);
    const isRepeated = previous && startedAt - previous.startedAt < REMEMBERED_MS;
    const durationMs = isRepeated ? Math.min(2 * previous.durationMs, MAX_SUSPENSION_MS) : FIRST_SUSPENSION_MS;
    this.latest.set(resource, { startedAt, durationMs });
    const timer = setTimeout(async () => {
      await this.whenStopsEnd();
      if (this.timers.get(resource) !== timer) return;
      this.timers.delete(resource);
      this.resume(resource);
    }, durationMs).unref();
    this.timers.set(resource, timer);
    return durationMs;
  }

  /** Ends a suspension without resuming the check. */
  cancel(resource: ResourceId): void {
    clearTimeout(this.timers.get(resource));
    this.timers.delete(resource);
  }
}
