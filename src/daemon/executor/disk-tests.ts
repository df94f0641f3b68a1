/**
 * The host's part of the readiness tests of mounts and of DRBD (core/cib/health/disk-tests.ts).
 *
 * A read from a dead SAN may never return, and its process cannot be killed. Other programs therefore read the disk, and
 * a resource gets no further ones until they have ended.
 *
 * Never: a test mounts a disk, opens one for writing, or opens a DRBD device.
 */
import type { Stats } from "node:fs";
import { stat } from "node:fs/promises";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { type AgentResult, runAgent } from "../../agents/agent-process.js";
import { parseContent } from "../../agents/storage/block-device.js";
import { drbdStateCommand } from "../../agents/storage/drbd.js";
import { NOT_FOUND, TOOL_TIMEOUT_MS } from "../../agents/storage/tools.js";
import type { Values } from "../../core/cib/configuration.js";
import { type DiskTest, type DrbdTest, filesystemAttribute, type MountTest } from "../../core/cib/health/disk-tests.js";
import type { ResourceId } from "../../core/model/names.js";
import { type ExitCode, OcfRc } from "../../core/model/ocf.js";
import type { ReadinessResult } from "../../core/protocol/host-io.js";
import { findDrbdDefect } from "../../core/storage/drbd-facts.js";
import type { DeviceContent } from "../../core/storage/facts.js";
import { parseDrbdState } from "../../formats/drbd.js";
import { exitReason, oneLine } from "./exit-reason.js";
import { toOutcome } from "./outcome.js";

const DRBD_MAJOR = 147;
/** The types that blkid is certain to recognize. The driver of ext4 also mounts its predecessors. */
const KNOWN_TYPE = /^(ext(?=[234]$)|xfs$|btrfs$|gfs2$|ocfs2$)/;
const MAX_OUTPUT_BYTES = 2 ** 20;
const PASSED = verdict(OcfRc.ok, "");

export interface DiskHost {
  /** Resolves when the program has ended, which may be long after its timeout. Never rejects. */
  readonly run: (...command: string[]) => Promise<AgentResult>;
  /** Resolves with undefined if the path leads nowhere. */
  readonly stat: (path: string) => Promise<Pick<Stats, "rdev" | "isBlockDevice" | "isDirectory"> | undefined>;
}

const REAL_HOST: DiskHost = {
  run: (...args) =>
    runAgent({
      path: "/usr/bin/env",
      args,
      environment: { PATH: SEARCH_PATH, LC_ALL: "C" },
      input: "",
      timeoutMs: TOOL_TIMEOUT_MS,
      keptBytes: MAX_OUTPUT_BYTES,
      reportsShortage: true,
    }),
  stat: (path) => stat(path).catch(() => undefined),
};

export class DiskTests {
  /** The results of the tests whose programs have not ended, by device or DRBD resource. Each settles in time. */
  private readonly running = new Map<string, Promise<ReadinessResult>>();
  /** The mounts whose agent has found its programs. It is a shell script, and too costly to ask at every test. */
  private readonly validated = new Set<ResourceId>();

  constructor(
    private readonly publish: (attributes: Values) => void,
    private readonly host = REAL_HOST,
  ) {}

  /** Resolves within the timeout of a program, plus that of `askAgent`. Never rejects. */
  async run(resource: ResourceId, test: DiskTest, askAgent: () => Promise<ReadinessResult>): Promise<ReadinessResult> {
    if (test.kind === "drbd") {
      const overdue = { ...verdict(OcfRc.error, "drbdsetup does not answer"), kind: "timed-out" } as const;
      return this.once(`${resource} ${test.name}`, overdue, () => this.testDrbd(test));
    }
    const result = await this.once(`${resource} ${test.path}`, silent(test), () => this.testMount(test));
    const { filesystem } = result;
    if (filesystem && filesystem !== test.published) this.publish({ [filesystemAttribute(resource)]: filesystem });
    if (this.validated.has(resource)) return result;
    const own = await askAgent();
    if (own.kind !== "exited" || own.rc !== OcfRc.ok)
      return result.rc === OcfRc.ok || own.rc === OcfRc.notInstalled ? own : result;
    this.validated.add(resource);
    return result;
  }

  private once(key: string, overdue: ReadinessResult, test: () => Promise<ReadinessResult>): Promise<ReadinessResult> {
    return this.running.getOrInsertComputed(key, () => {
      const { promise, resolve } = Promise.withResolvers<ReadinessResult>();
      const timer = setTimeout(resolve, TOOL_TIMEOUT_MS, overdue).unref();
      void test().then((result) => {
        clearTimeout(timer);
        this.running.delete(key);
        resolve(result);
      });
      return promise;
    });
  }

  private async testMount(test: MountTest): Promise<ReadinessResult> {
    const { path, isTag, published } = test;
    const node = await this.host.stat(path);
    if (!node) return isTag && published === undefined ? PASSED : lost(`${path} does not exist`);
    // The agent accepts both in place of a disk.
    if (node.isDirectory() || path === "/dev/null") return PASSED;
    if (!node.isBlockDevice()) return lost(`${path} is not a block device`);
    if (((node.rdev >> 8) & 0xfff) === DRBD_MAJOR) return PASSED;
    // blkid may read from the page cache, and does not tell an error from an empty disk.
    const read = await this.host.run("dd", `if=${path}`, "of=/dev/null", "iflag=direct", "bs=4096", "count=1");
    if (read.kind !== "exited" || read.rc === NOT_FOUND) return unfinished(test, read);
    const error = /^dd: .*: (.+)$/m.exec(read.stderr)?.[1];
    // EBADE is a SCSI reservation conflict: the disk answers, but only the holder may read it.
    if (error === "Invalid exchange") return PASSED;
    if (read.rc !== 0) return lost(`${path} cannot be read (${error ?? `dd exits with ${read.rc}`})`);
    if (/^0\+0 records in/m.test(read.stderr)) return lost(`${path} has the size 0`);
    const probe = await this.host.run("blkid", "--probe", "--output", "export", path);
    if (probe.kind !== "exited" || probe.rc === NOT_FOUND) return unfinished(test, probe);
    return judgeContent(test, parseContent({ ...probe, timedOut: false }));
  }

  private async testDrbd({ name, peer }: DrbdTest): Promise<ReadinessResult> {
    const result = await this.host.run(...drbdStateCommand(name));
    if (result.kind !== "exited" || result.rc === NOT_FOUND) return notTested(result);
    const state = parseDrbdState(result.stdout, name);
    const defect = findDrbdDefect(name, state);
    // The status already shows that the cluster does not run the peer.
    if (!defect || (defect.kind === "connection" && peer === "stopped")) return PASSED;
    const isStale = defect.kind === "disk" || (defect.kind === "connection" && peer === "promoted");
    return verdict(isStale && !state?.isPrimary ? OcfRc.error : OcfRc.degraded, `${defect.problem}: ${defect.cure}`);
  }
}

function judgeContent({ path, type, expected }: MountTest, content: DeviceContent): ReadinessResult {
  if (content.kind === "unreadable") return lost(`${path} cannot be read (${content.reason})`);
  const family = KNOWN_TYPE.exec(type)?.[0];
  if (content.kind !== "file-system") {
    // With a type, mount(8) needs no signature, and ignores a second one.
    const needsSignature = type === "" || type === "auto" || (content.kind !== "other" && family !== undefined);
    return needsSignature || expected ? lost(`${path} has no file system`) : PASSED;
  }
  const found = content.type;
  const uuid = content.tags.UUID;
  if (family && family !== KNOWN_TYPE.exec(found)?.[0])
    return lost(`${path} has a file system of type ${found}, not ${type}`);
  if (expected && uuid !== expected)
    return lost(`${path} has another file system than the service's, whose UUID is ${expected}`);
  return { ...PASSED, ...(uuid && { filesystem: uuid }) };
}

function verdict(rc: ExitCode, reason: string): ReadinessResult {
  return { method: "ready", kind: "exited", rc, exitReason: oneLine(reason) };
}

function lost(problem: string): ReadinessResult {
  return verdict(OcfRc.error, `${problem}: check this node's connection to the disk`);
}

export function misled({ path }: MountTest): ReadinessResult {
  return lost(`${path} leads to another disk than the one that is mounted`);
}

function silent({ path }: MountTest): ReadinessResult {
  return lost(`${path} does not answer within ${TOOL_TIMEOUT_MS / 1000} s`);
}

function unfinished(test: MountTest, result: AgentResult): ReadinessResult {
  return result.kind === "timed-out" ? silent(test) : notTested(result);
}

/** Returns the result for a program that could not say anything about the disk. */
function notTested(result: AgentResult): ReadinessResult {
  return { ...toOutcome(result), method: "ready", kind: "not-run", exitReason: exitReason(result, TOOL_TIMEOUT_MS) };
}
