/** The steps from which a set-up, a takeover and the way back are made. See docs/internals/takeover.md. */
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { buildSchedulerInput } from "../../../client/scheduler-input.js";
import type { Configuration, Resource } from "../../../core/cib/configuration.js";
import { allResources, EMPTY_CONFIGURATION, primitivesOf } from "../../../core/cib/configuration.js";
import type { Millis } from "../../../core/model/duration.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import { INFINITY } from "../../../core/model/score.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import type { HOST_CHANGES } from "../../../core/protocol/host-tasks.js";
import { activeNodeNames, currentView, instanceViews } from "../../../core/scheduler/current.js";
import { addressesOf } from "../../../formats/setups/configuration.js";
import { describeDrain, listDrains } from "../../../status/drains.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import { describeActivity } from "../../operations/wait-idle.js";

/** The tag of all resources that a takeover has added. */
export const TAG = "from-keepalived";
/** The ids of the constraints that exist only between two steps begin with this. */
const TEMPORARY = "takeover-step-";
/** Outweighs all imported scores, but leaves a resource where it is if no other node can run it. */
const AVOID = -0.9 * INFINITY;
const STEP_TIMEOUT_MS: Millis = 60_000;
const POLL_MS: Millis = 100;
/** A node's view lags behind the DC's, so an idle cluster counts only if it stays idle for this long. */
const QUIET_MS: Millis = 500;

/** Where resources must not run during a step. A banned resource is not even probed. */
export interface Restriction {
  readonly kind: "avoid" | "ban";
  readonly resources: readonly ResourceId[];
  readonly nodes: readonly NodeName[];
}

/** Returns what is still missing, or undefined when the step is complete. Throws CommandError if it has failed. */
type Check = (state: ClusterState) => string | undefined | Promise<string | undefined>;

export class Steps {
  private isInterrupted = false;

  /** `send` comes from `Session.approveSteps`. */
  constructor(
    readonly session: Session,
    private readonly send: (request: Request) => Promise<string>,
    readonly comment: string,
  ) {}

  /**
   * Runs `forward`, and `backward` if that fails or the user interrupts it. Throws CommandError in both cases. A
   * hangup is ignored, because the administrator's connection may use one of the addresses. `outcome` describes the
   * result of `backward`, unless that returns another. `repair` is the command to run if it fails too.
   */
  async runOrRollBack(forward: () => Promise<void>, backward: () => Promise<unknown>, outcome: string, repair: string) {
    const ignore = () => undefined;
    const interrupt = () => {
      this.isInterrupted = true;
    };
    process.on("SIGHUP", ignore).on("SIGINT", interrupt).on("SIGTERM", interrupt);
    try {
      await forward();
    } catch (error) {
      process.off("SIGINT", interrupt).off("SIGTERM", interrupt);
      this.isInterrupted = false;
      const reason = messageOf(error);
      this.session.warn(`${reason.split("\n")[0]}; rolling back`);
      const result = await backward().catch((second: unknown) => {
        const advice = `check \`crm status\`, and then run: ${repair}`;
        throw new CommandError(ExitCode.error, `${reason}\nthe rollback failed too: ${messageOf(second)}\n${advice}`);
      });
      throw new CommandError(ExitCode.error, `${reason}; ${typeof result === "string" ? result : outcome}`);
    } finally {
      process.off("SIGHUP", ignore).off("SIGINT", interrupt).off("SIGTERM", interrupt);
    }
  }

  /** Commits a change of the current configuration. `restrictions` replace those of the previous step. */
  async configure(change: (current: Configuration) => Configuration, ...restrictions: readonly Restriction[]) {
    const { revision } = await this.session.state();
    const configuration = withRestrictions(change(revision.configuration), restrictions);
    if (isDeepStrictEqual(configuration, revision.configuration)) return;
    await this.send({ kind: "replace-configuration", configuration, base: revision.version, comment: this.comment });
  }

  async restrict(...restrictions: readonly Restriction[]): Promise<void> {
    await this.configure((current) => current, ...restrictions);
  }

  /** Runs the task on all nodes at once, and waits for all of them even if one fails. */
  async changeHosts(nodes: readonly NodeName[], task: (typeof HOST_CHANGES)[number], subject: string): Promise<void> {
    const results = await Promise.allSettled(
      nodes.map((node) => this.send({ kind: "change-host", node, task, subject })),
    );
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  async request(request: Request): Promise<void> {
    await this.send(request);
  }

  /** Waits until the check passes. Throws CommandError after a minute, or if the user has interrupted the command. */
  async waitFor(check: Check, { holdMs = 0, isInterruptible = true } = {}): Promise<ClusterState> {
    let deadline = performance.now() + STEP_TIMEOUT_MS;
    for (let passingSince = Number.POSITIVE_INFINITY; ; await delay(POLL_MS)) {
      if (this.isInterrupted && isInterruptible) throw new CommandError(ExitCode.error, "interrupted");
      const state = await this.session.state();
      const missing = await check(state);
      passingSince = missing ? Number.POSITIVE_INFINITY : Math.min(passingSince, performance.now());
      if (performance.now() >= passingSince + holdMs) return state;
      // A drain has a deadline of its own.
      if (listDrains(state).some((drain) => drain.deadline > Date.now()))
        deadline = performance.now() + STEP_TIMEOUT_MS;
      if (missing && performance.now() > deadline) throw new CommandError(ExitCode.error, missing);
    }
  }

  /** Like `waitFor`, but the cluster must also be idle. */
  settle(check: Check = () => undefined): Promise<ClusterState> {
    return this.waitFor(
      async (state) => {
        const activity = describeActivity(state);
        return (await check(state)) ?? (activity && `the cluster is still busy: ${activity}`);
      },
      { holdMs: QUIET_MS },
    );
  }

  /** Moves the resources off the nodes, and waits until these serve no more connections. */
  async evacuate(resources: readonly ResourceId[], nodes: readonly NodeName[], ...others: readonly Restriction[]) {
    await this.restrict({ kind: "avoid", resources, nodes }, ...others);
    const reported = new Set<string>();
    await this.settle((state) => {
      const left = resources.find((id) => runningNodes(state, id).some((node) => nodes.includes(node)));
      if (left) return `no other node takes ${left} from ${nodes.join(", ")}`;
      const drain = listDrains(state).find(({ node }) => nodes.includes(node));
      if (drain && !reported.has(drain.node + drain.address)) {
        reported.add(drain.node + drain.address);
        this.session.info(describeDrain(drain));
        this.session.info(`to close them sooner, run: crm resource param ${drain.address} set drain_timeout SECONDS`);
      }
      return drain && describeDrain(drain);
    });
  }
}

/** The nodes on which any part of a top-level resource is or may be active. */
export function runningNodes(state: ClusterState, id: ResourceId): NodeName[] {
  return viewsOf(state, id).flatMap(activeNodeNames);
}

/** Whether all primitives of a top-level resource run without a failure: on `node`, or else anywhere. */
export function isHealthy(state: ClusterState, resource: Resource, node?: NodeName): boolean {
  const instances = viewsOf(state, resource.id).flatMap(instanceViews);
  return primitivesOf(resource).every(({ id }) =>
    instances.some(
      ({ historyId, on }) =>
        historyId === id && on.some((each) => !each.failed && !each.pending && each.node === (node ?? each.node)),
    ),
  );
}

/** Throws CommandError if one of the resources has failed to start. */
export function requireNoFailedStart({ status }: ClusterState, resources: readonly Resource[]): void {
  const ids = resources.flatMap(primitivesOf).map(({ id }) => id);
  for (const [node, { operations }] of Object.entries(status.nodes)) {
    for (const { resource, operation, outcome, rc, exitReason } of Object.values(operations)) {
      if (ids.includes(resource) && operation === "start" && outcome !== "pending" && rc !== 0)
        throw new CommandError(
          ExitCode.error,
          `${resource} did not start on ${node}: ${exitReason || `exit code ${rc}`}`,
        );
    }
  }
}

/** The ids of the resources and of everything inside them. */
export function idsIn(resources: readonly Resource[]): string[] {
  return allResources({ ...EMPTY_CONFIGURATION, resources }).map(({ id }) => id);
}

export function addressesIn(resources: readonly Resource[]): string[] {
  return [...new Set(resources.flatMap(primitivesOf).flatMap(addressesOf))];
}

export function section(title: string, lines: readonly string[]): string[] {
  return [title, ...lines.map((line) => `  ${line}`), ""];
}

function viewsOf(state: ClusterState, id: ResourceId) {
  return currentView(buildSchedulerInput(state, Date.now())).resources.filter((each) => each.id === id);
}

function withRestrictions(configuration: Configuration, restrictions: readonly Restriction[]): Configuration {
  const temporary = restrictions
    .flatMap(({ kind, resources, nodes }) =>
      resources.flatMap((resource) => nodes.map((node) => ({ kind, resource, node }))),
    )
    .filter(({ resource }) => configuration.resources.some(({ id }) => id === resource))
    .map(({ kind, resource, node }, index) => ({
      kind: "location" as const,
      id: `${TEMPORARY}${index + 1}`,
      resource,
      node,
      ...(kind === "ban" ? { score: -INFINITY, discovery: "never" as const } : { score: AVOID }),
    }));
  const lasting = configuration.constraints.filter(({ id }) => !id.startsWith(TEMPORARY));
  return { ...configuration, constraints: [...lasting, ...temporary] };
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
