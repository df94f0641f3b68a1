/**
 * Lets the agent of a mount find its disk after the configured link has vanished, or leads to another device.
 *
 * Debian 13's `Filesystem` compares the link with the source of the mount. If they differ, its probe finds nothing, and its
 * stop succeeds without an unmount. Another node would then mount the disk too. This node therefore remembers where each
 * link has led, and names that device to the agent for as long as it is mounted.
 *
 * Never: the agent is given a device that the link has not led to, because it would unmount another disk and kill its users.
 */
import { existsSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { type AgentResult, syntheticResult } from "../../agents/agent-process.js";
import { readIfPresent, replaceRunFile } from "../../agents/builtin/agent.js";
import { deviceNumber, resolveOutsideDev } from "../../agents/storage/block-device.js";
import { listMounted } from "../../agents/storage/mount-tables.js";
import { mountedDevice } from "../../core/cib/health/disk-tests.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import { errorSummary, unlessThrown } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { DeviceNumber, MountEntry } from "../../core/storage/facts.js";
import { toOutcome } from "./outcome.js";

export interface Device {
  readonly number: DeviceNumber;
  /** The path without links. The mount table has no number for btrfs. */
  readonly path: string;
}

interface Sighting extends Device {
  readonly link: string;
}

export interface DeviceHost {
  /** Resolves with undefined if the link leads to no block device. Never rejects. */
  readonly follow: (link: string) => Promise<Device | undefined>;
  readonly isAttached: (number: DeviceNumber) => boolean;
  readonly listMounted: () => Promise<readonly MountEntry[]>;
}

const REAL_HOST: DeviceHost = {
  follow: async (link) => {
    const name = await resolveOutsideDev(link).catch(() => link);
    const number = deviceNumber(name);
    return number === undefined ? undefined : unlessThrown(() => ({ number, path: realpathSync(name) }));
  },
  isAttached: (number) => existsSync(`/sys/dev/block/${number}`),
  listMounted,
};

export class MountedDevices {
  /** Has the same content as the files, unless /run is full. */
  private readonly sightings = new Map<ResourceId, Sighting>();

  /** The files in `directory` outlast a restart of the daemon. A reboot must clear them, as it ends the mounts. */
  constructor(
    private readonly directory: string,
    private readonly warn: (message: string) => void,
    private readonly host: DeviceHost = REAL_HOST,
  ) {}

  /** Runs an operation of any OCF agent. Rejects if the mount table is needed, but cannot be read. */
  async run<S extends OperationSpec>(spec: S, runAgent: (spec: S) => Promise<AgentResult>): Promise<AgentResult> {
    const device = mountedDevice(spec);
    // Given a UUID or a label, the agent looks only at the directory.
    if (!device || device.isTag) return runAgent(spec);
    const current = await this.host.follow(device.path);
    const earlier = this.recall(spec.resource, device.path);
    if (earlier && earlier.number !== current?.number) {
      const result = await this.runOnEarlierDevice(spec, earlier, runAgent);
      if (result) return result;
    }
    // This precedes the agent, because a start can fail after it has mounted the disk.
    if (current && current.number !== earlier?.number) this.remember(spec.resource, { ...current, link: device.path });
    const result = await runAgent(spec);
    // The link may have changed before the agent has looked at it.
    if (!current || current.number === (await this.host.follow(device.path))?.number) return result;
    return (await this.runOnEarlierDevice(spec, { ...current, link: device.path }, runAgent)) ?? result;
  }

  /** Returns whether the resource's link leads to another disk than the one that is mounted on its directory. */
  async leadsToAnotherDisk(spec: OperationSpec): Promise<boolean> {
    const link = mountedDevice(spec)?.path ?? "";
    const earlier = this.recall(spec.resource, link);
    const current = earlier && (await this.host.follow(link));
    if (!earlier || !current || earlier.number === current.number) return false;
    return (await this.mountsOf(earlier)).some(
      ({ directory }) => directory === resolve("/", spec.params.directory ?? ""),
    );
  }

  /** Resolves with undefined if the device is not, or no longer, mounted on the resource's directory. */
  private async runOnEarlierDevice<S extends OperationSpec>(
    spec: S,
    earlier: Sighting,
    runAgent: (spec: S) => Promise<AgentResult>,
  ): Promise<AgentResult | undefined> {
    if (spec.operation !== "monitor" && spec.operation !== "stop") return undefined;
    const [mount] = await this.mountsOf(earlier);
    if (!mount) return undefined;
    const result = await runAgent({ ...spec, params: { ...spec.params, device: mount.device } });
    const { kind, rc } = toOutcome(result);
    if (kind === "exited" && rc === (spec.operation === "stop" ? OcfRc.ok : OcfRc.notRunning)) return undefined;
    // The agent is content with an entry in the mount table, which outlasts the disk.
    if (kind === "exited" && rc === OcfRc.ok && !this.host.isAttached(earlier.number))
      return syntheticResult(OcfRc.error, `${earlier.link} was detached while it was mounted`);
    return result;
  }

  private async mountsOf({ number, path }: Device): Promise<MountEntry[]> {
    return (await this.host.listMounted()).filter((each) => each.number === number || each.device === path);
  }

  private recall(resource: ResourceId, link: string): Sighting | undefined {
    const sighting = this.sightings.get(resource) ?? parseSighting(readIfPresent(this.fileOf(resource)));
    if (sighting) this.sightings.set(resource, sighting);
    return sighting?.link === link ? sighting : undefined;
  }

  private remember(resource: ResourceId, sighting: Sighting): void {
    this.sightings.set(resource, sighting);
    try {
      replaceRunFile(this.fileOf(resource), JSON.stringify(sighting));
    } catch (error) {
      this.warn(`could not record the device of ${resource}: ${errorSummary(error)}`);
    }
  }

  private fileOf(resource: ResourceId): string {
    return join(this.directory, `mounted-${encodeURIComponent(resource)}.json`);
  }
}

function parseSighting(text: string): Sighting | undefined {
  return unlessThrown((): Sighting => JSON.parse(text));
}
