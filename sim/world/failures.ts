/** The failures of one machine's resources that have not been recovered from. The checks decide their exemptions by these. */
import type { OperationSpec } from "../../src/core/cib/operations/operation-spec.js";
import type { ResourceId } from "../../src/core/model/names.js";

const NONE: ReadonlySet<string> = new Set();

export class Failures {
  /** Per resource, the names of the operations that have failed since its last stop or probe. */
  readonly #failed = new Map<ResourceId, Set<string>>();
  /** The resources that have begun to migrate from this machine, and have not stopped here since. */
  readonly #departing = new Set<ResourceId>();
  /** The resources whose last operation was a reload. */
  readonly #reloaded = new Set<ResourceId>();

  /** Returns the resources that have a failure. */
  get resources(): readonly ResourceId[] {
    return [...this.#failed.keys()];
  }

  operationsOf(resource: ResourceId): ReadonlySet<string> {
    return this.#failed.get(resource) ?? NONE;
  }

  /** Returns whether a migration from or to this machine has begun, and has not been completed or undone. */
  isMigrating(resource: ResourceId): boolean {
    return this.#departing.has(resource) || this.operationsOf(resource).has("migrate_from");
  }

  /** Records a failure. One that no agent reports, such as the death of a process, counts as that of a monitor. */
  add(resource: ResourceId, operation = "monitor"): void {
    this.#failed.getOrInsert(resource, new Set()).add(operation);
  }

  began({ resource, operation }: OperationSpec): void {
    if (operation === "migrate_to") this.#departing.add(resource);
  }

  /** A probe ends a failure, because it follows a cleanup or a restart of the daemon. The monitor after a reload does not. */
  succeeded({ resource, operation, interval }: OperationSpec): void {
    const followsReload = this.#reloaded.delete(resource);
    if (operation.startsWith("reload")) this.#reloaded.add(resource);
    if (operation === "stop") this.#departing.delete(resource);
    if (operation === "stop" || (operation === "monitor" && interval === 0 && !followsReload))
      this.#failed.delete(resource);
  }

  powerCut(): void {
    this.#failed.clear();
    this.#departing.clear();
  }
}
