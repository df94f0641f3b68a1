/**
 * Prepares and interprets the tests of mounts and of DRBD (cib/health/disk-tests.ts). Unlike other tests, they continue
 * while the resource runs.
 *
 * Never: the absence of a device that an earlier resource would create is reported as a problem.
 */
import {
  type DiskTest,
  drbdResourceOf,
  filesystemAttribute,
  hasDiskTest,
  isPromotable,
  mountedDevice,
} from "../../cib/health/disk-tests.js";
import { mayProvideFor, type ReadinessProblem } from "../../cib/health/readiness.js";
import { latestRecords, showsRunning } from "../../cib/operations/latest-records.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { setupContaining } from "../../cib/setups/setups.js";
import { isMountAgent } from "../../cib/setups/storage.js";
import type { NodeStatus } from "../../cib/status.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn, memoize } from "../../model/records.js";
import type { ReadinessResult } from "../../protocol/host-io.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState, ReadinessTest } from "./state.js";
import { activeResources, dependenciesOf } from "./verdict.js";

function specOf({ readiness }: NodeState, resource: ResourceId): OperationSpec | undefined {
  return getOwn(readiness.plan?.targets, resource)?.spec;
}

export function isDisk(state: NodeState, resource: ResourceId): boolean {
  return hasDiskTest(specOf(state, resource));
}

export function isDrbd(state: NodeState, resource: ResourceId): boolean {
  const spec = specOf(state, resource);
  return spec !== undefined && drbdResourceOf(spec) !== undefined;
}

/** Returns the test for the host. There is none for DRBD that does not run here, because it then has no state. */
export function diskTestOf(state: NodeState, resource: ResourceId): DiskTest | undefined {
  const spec = specOf(state, resource);
  if (!spec) return undefined;
  const name = drbdResourceOf(spec);
  if (name !== undefined && activeResources(state).has(resource)) {
    if (otherHolder(state, resource, true)) return { kind: "drbd", name, peer: "promoted" };
    return { kind: "drbd", name, peer: otherHolder(state, resource, false) ? "running" : "stopped" };
  }
  const device = mountedDevice(spec);
  if (!device) return undefined;
  const published = getOwn(state.status.nodes[state.settings.self]?.attributes, filesystemAttribute(resource));
  return {
    kind: "mount",
    ...device,
    type: spec.params.fstype ?? "",
    expected: expectedFilesystem(state, resource),
    published,
  };
}

const recordsOf = memoize(latestRecords);

function otherHolder(state: NodeState, resource: ResourceId, mustBePromoted: boolean): NodeStatus | undefined {
  const others = Object.entries(state.status.nodes).filter(([name]) => name !== state.settings.self);
  return others
    .map(([, node]) => node)
    .find((node) => {
      const record = node.state === "member" ? recordsOf(node).get(resource) : undefined;
      return record !== undefined && !isFailedOperation(record) && showsRunning(record, mustBePromoted);
    });
}

/** Returns the UUID of the file system that another node has mounted. The instances of a clone may each have their own. */
function holdersFilesystem(state: NodeState, resource: ResourceId): string | undefined {
  if (specOf(state, resource)?.params.CRM_meta_clone !== undefined) return undefined;
  return getOwn(otherHolder(state, resource, false)?.attributes, filesystemAttribute(resource));
}

/**
 * Returns the UUID that this node should see. Outside a set-up, each node may have its own disk by design, so the
 * holder's counts only once this node has seen the same.
 */
function expectedFilesystem(state: NodeState, resource: ResourceId): string | undefined {
  const { mounted, shared } = getOwn(state.readiness.tests, resource) ?? {};
  if (activeResources(state).has(resource)) return mounted;
  const isShared = shared !== undefined || setupContaining(newestRevision(state).configuration, resource) !== undefined;
  return isShared ? (holdersFilesystem(state, resource) ?? shared) : undefined;
}

/** Each operation asks for the providers of every disk. A new plan has new specs. */
const providersBySpec = new WeakMap<OperationSpec, readonly ResourceId[]>();

/** Returns the resources that start earlier, and may create the device of a mount. */
export function deviceProviders(state: NodeState, resource: ResourceId): readonly ResourceId[] {
  const spec = specOf(state, resource);
  if (!spec) return [];
  const providers =
    providersBySpec.get(spec) ??
    dependenciesOf(state, resource)
      .filter(({ agent, dependent }) => mayProvideFor(agent, dependent) && !isMountAgent(agent))
      .map(({ id }) => id);
  providersBySpec.set(spec, providers);
  return providers;
}

/** Returns the problem that the result of a `DiskTest` shows. See `interpretResult` for `hasJustFailed`. */
export function interpretDiskResult(
  state: NodeState,
  resource: ResourceId,
  { kind, rc, exitReason: reason }: ReadinessResult,
  hasJustFailed: boolean,
): Omit<ReadinessProblem, "since"> | undefined {
  if (kind === "exited" && rc === OcfRc.ok) return undefined;
  if (kind !== "exited") return { state: "warning", reason: `the readiness test did not finish: ${reason}` };
  if (rc === OcfRc.degraded) return { state: "warning", reason };
  if (hasJustFailed || isDrbd(state, resource)) return { state: "unready", reason };
  const active = activeResources(state);
  if (active.has(resource)) return { state: "warning", reason };
  const isStandalone = getOwn(state.readiness.tests, resource)?.isStandalone;
  const mayCreateIt = (id: ResourceId) =>
    isPromotable(specOf(state, id)?.params ?? {}) || (!active.has(id) && !isStandalone);
  return deviceProviders(state, resource).some(mayCreateIt) ? undefined : { state: "unready", reason };
}

/** Returns what the result of a `DiskTest` adds to the knowledge about a mount. */
export function learnFromResult(
  state: NodeState,
  resource: ResourceId,
  test: ReadinessTest,
  { filesystem: seen }: ReadinessResult,
): Pick<ReadinessTest, "mounted" | "shared" | "isStandalone"> {
  // The test is to be repeated, because an operation has ended since it began.
  if (test.due !== Infinity) return {};
  const active = activeResources(state);
  const isAlone = seen !== undefined && ![resource, ...deviceProviders(state, resource)].some((id) => active.has(id));
  const isStandalone = test.isStandalone || isAlone;
  if (active.has(resource)) return { mounted: test.mounted ?? seen, isStandalone };
  const isSame = seen === holdersFilesystem(state, resource);
  return { shared: expectedFilesystem(state, resource) ?? (isSame ? seen : undefined), isStandalone };
}
