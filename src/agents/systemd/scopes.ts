/**
 * Moves programs out of the daemon's unit, into transient scopes (systemd.scope(5)). A scope has its own task limit and
 * log rate limit, and ends with its last process.
 *
 * The caller holds the process until it has been moved, because a child that it forked earlier would stay behind. If systemd
 * is slow, the process continues in a cgroup within the daemon's unit, whose members are moved once systemd answers.
 *
 * Never: a missing scope fails an operation.
 * Never: systemd stops a scope by itself. A scope has no dependencies, so at shutdown it stays until the cluster stops the
 * resource. An ordering before quorate-resources.target would make a start during shutdown wait for the daemon's exit.
 */
import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import { primitiveId } from "../../core/model/names.js";
import { ChildCgroup } from "../../linux/child-cgroup.js";
import { BusFailure, SystemdBus, withDeadline } from "./systemd-bus.js";

/** Enough for a `daemon-reload`, during which systemd does not answer. */
const MAX_WAIT_MS: Millis = 2000;
const MAX_SHARE_OF_TIMEOUT = 0.1;
const REPLY_TIMEOUT_MS: Millis = 90_000;
/** The pause between the attempts of a late move doubles from the first value to the second. */
const MIN_RETRY_MS: Millis = 100;
const MAX_RETRY_MS: Millis = 60_000;
/** A unit's name has at most 255 characters. */
const MAX_OWNER_LENGTH = 200;
const UNKNOWN_PROPERTY = "org.freedesktop.DBus.Error.PropertyReadOnly";

export interface Scope {
  /**
   * `resource` is for a program that may leave a service running. `monitor` is for the recurring monitors and checks of a
   * resource, which must work even if the service has reached its limit.
   */
  readonly kind: "resource" | "monitor" | "alert";
  /** The id of the resource or alert. */
  readonly owner: string;
}

export interface ScopeMover {
  /**
   * Resolves when the process may continue: once it is in a new scope, or after a small share of `timeoutMs`, the timeout
   * of its operation. Never rejects.
   */
  move(pid: number, scope: Scope, timeoutMs: Millis): Promise<void>;
}

let mover: ScopeMover | undefined;

/** Returns the mover of this process, or undefined if its programs get no scopes. */
export function scopeMover(): ScopeMover | undefined {
  return mover;
}

export function setScopeMover(next: ScopeMover | undefined): void {
  mover = next;
}

/** Returns the start of the scope's unit name. Dashes in the id are escaped, so that a drop-in applies to one owner. */
export function scopePrefix({ kind, owner }: Scope): string {
  const escaped = primitiveId(owner).replace(/[^\w.]/gu, (character) =>
    Buffer.from(character).toString("hex").replace(/../g, "\\x$&"),
  );
  return `quorate-${kind}-${escaped.slice(0, MAX_OWNER_LENGTH)}-`;
}

export class SystemdScopes implements ScopeMover {
  /** By unit: receives the result of its start job. */
  private readonly jobs = new Map<string, (result: string | BusFailure) => void>();
  private readonly bus = new SystemdBus({
    jobRemoved: (unit, result) => this.jobs.get(unit)?.(result),
    lost: () => {
      for (const finish of this.jobs.values()) finish(new BusFailure("unreachable", "systemd closed the connection"));
    },
  });
  /** When each unfinished move began, oldest first. */
  private readonly pending = new Set<{ readonly since: Millis }>();
  /** Scopes have had `OOMPolicy` since systemd 253. */
  private hasOomPolicy = true;

  constructor(private readonly warn: (message: string) => void) {
    // Connect now, so that the first start of a failover does not have to.
    const ping = { member: "Ping", interface: "org.freedesktop.DBus.Peer" };
    this.bus.call(ping, performance.now() + REPLY_TIMEOUT_MS).catch(() => undefined);
  }

  async move(pid: number, scope: Scope, timeoutMs: Millis): Promise<void> {
    const move = { since: performance.now() };
    this.pending.add(move);
    const moved = this.startScope([pid], scope).finally(() => this.pending.delete(move));
    // Count from the oldest move, so that a silent systemd delays a series of starts only once.
    const [oldest = move] = this.pending;
    try {
      await withDeadline(moved, Math.min(oldest.since + MAX_WAIT_MS, move.since + timeoutMs * MAX_SHARE_OF_TIMEOUT));
    } catch (error) {
      this.warn(`${scope.owner}: a program starts before it has a scope of its own: ${errorSummary(error)}`);
      const giveUp = (cause: unknown) =>
        this.warn(
          `${scope.owner}: a program may stay in the daemon's unit until its next start: ${errorSummary(cause)}`,
        );
      const cgroup = await ChildCgroup.create("awaiting-scope-", pid).catch(giveUp);
      if (cgroup)
        Promise.allSettled([moved])
          .then(() => this.moveMembers(cgroup, scope))
          .catch(giveUp);
    }
  }

  close(): void {
    this.bus.close();
  }

  /**
   * Moves the processes of the cgroup into a scope, and removes the cgroup. An attempt misses the processes that are
   * forked during it, and fails if one exits, so it is repeated.
   */
  private async moveMembers(cgroup: ChildCgroup, scope: Scope): Promise<void> {
    for (let pauseMs = MIN_RETRY_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_RETRY_MS)) {
      const pids = await cgroup.listProcesses();
      if (pids.length === 0) return cgroup.remove();
      await this.startScope(pids, scope).catch((error: BusFailure) => {
        if (error.kind === "refused" && pauseMs === MAX_RETRY_MS) throw error;
      });
      await delay(pauseMs, undefined, { ref: false });
    }
  }

  /** Rejects only with a BusFailure. */
  private async startScope(pids: readonly number[], scope: Scope): Promise<void> {
    const deadline = performance.now() + REPLY_TIMEOUT_MS;
    const setsOomPolicy = this.hasOomPolicy;
    // The scope of an earlier start may still have processes.
    const unit = `${scopePrefix(scope)}${randomBytes(4).toString("hex")}.scope`;
    const properties = [
      ["Description", ["s", `Quorate ${scope.kind} ${scope.owner}`]],
      ["PIDs", ["au", pids]],
      ["DefaultDependencies", ["b", false]],
      ["CollectMode", ["s", "inactive-or-failed"]],
      // The monitor decides whether a service has survived the loss of one process.
      ...(setsOomPolicy ? [["OOMPolicy", ["s", "continue"]]] : []),
    ];
    const finished = new Promise<string | BusFailure>((resolve) => this.jobs.set(unit, resolve));
    try {
      const body = [unit, "fail", properties, []];
      await this.bus.call({ member: "StartTransientUnit", signature: "ssa(sv)a(sa(sv))", body }, deadline);
      // The reply only means that the job is queued.
      const result = await withDeadline(finished, deadline);
      if (result instanceof BusFailure) throw result;
      if (result !== "done") throw new BusFailure("refused", `the start of ${unit} ended with the result '${result}'`);
    } catch (error) {
      if (!(setsOomPolicy && error instanceof BusFailure && error.errorName === UNKNOWN_PROPERTY)) throw error;
      this.hasOomPolicy = false;
      await this.startScope(pids, scope);
    } finally {
      this.jobs.delete(unit);
    }
  }
}
