/** The steps from which a set-up, a takeover and the way back are made. See docs/internals/takeover.md. */

import { isDeepStrictEqual } from "node:util";
import {
  allResources,
  type Configuration,
  EMPTY_CONFIGURATION,
  primitivesOf,
  type Resource,
} from "../../../core/cib/configuration.js";
import { obscureUrlPasswords } from "../../../core/cib/secrets/url-secrets.js";
import { addressesOf } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorMessage } from "../../../core/model/invariant.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../../core/model/names.js";
import { INFINITY } from "../../../core/model/score.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import type { HOST_CHANGES } from "../../../core/protocol/host-tasks.js";
import { activeNodeNames, currentView, instanceViews } from "../../../core/resources/scheduler/current.js";
import { describeDrain, listDrains } from "../../../status/resources/drains.js";
import { CommandError, commandFailed } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeActivity } from "../../operations/activity.js";
import { type DescribeWork, TimedOut, waitFor } from "../../operations/changes/wait.js";
import type { Session } from "../../operations/session.js";
import { THIS_MACHINE } from "./surroundings.js";

/** The ids of the constraints that exist only between two steps begin with this. */
const TEMPORARY = "takeover-step-";
/**
 * To avoid a node, a resource prefers all others by this much, which outweighs all imported scores. A negative score
 * would stop it if no other node can run it.
 */
const PREFERENCE = 0.9 * INFINITY;
const STEP_TIMEOUT_MS: Millis = 60_000;
/** A node's view lags behind the DC's, so an idle cluster counts only if it stays idle for this long. */
const QUIET_MS: Millis = 500;

/** Where resources must not run during a step. A banned resource is not even probed. */
export interface Restriction {
  readonly kind: "avoid" | "ban";
  readonly resources: readonly ResourceId[];
  readonly nodes: readonly NodeName[];
}

/** A change from one manager of the resources to another. */
interface Transfer {
  /** Runs the steps that can be undone. */
  readonly forward: () => Promise<void>;
  /** Runs if `forward` fails or the user interrupts it. Returns a clause that names the manager in charge. */
  readonly backward: () => Promise<string>;
  /** Follows `forward`, and is neither interrupted nor undone. */
  readonly finish: () => Promise<void>;
  /** Says who is in charge, or what to do, if `finish` fails. */
  readonly unfinished: string;
  /** The command to run if `backward` fails. */
  readonly repair: string;
}

export class Steps {
  /** `send` comes from `Session.approveSteps`. */
  constructor(
    readonly session: Session,
    private readonly send: (request: Request) => Promise<string>,
    readonly comment: string,
    readonly surroundings = THIS_MACHINE,
  ) {}

  /**
   * Throws CommandError unless the transfer is complete. A hangup is ignored, because the administrator's connection may
   * use one of the addresses. An interruption of the rollback ends the command.
   */
  async transfer({ forward, backward, finish, unfinished, repair }: Transfer): Promise<void> {
    const { interruption } = this.session;
    const rollBack = async (error: unknown) => {
      const reason = errorMessage(error);
      this.session.warn(`${reason.split("\n")[0]}; rolling back`);
      const outcome = await backward().catch((second: unknown) => {
        const advice = `check \`crm status\`, and then run: ${repair}`;
        throw commandFailed(`${reason}\nthe rollback failed too: ${errorMessage(second)}\n${advice}`);
      });
      throw commandFailed(`${reason}; ${outcome}`);
    };
    await interruption.ignoringHangup(async () => {
      await interruption.catching(forward).catch(rollBack);
      await interruption.deferring(finish).catch((error: unknown) => {
        throw commandFailed(`${errorMessage(error)}; ${unfinished}`);
      });
    });
  }

  /** Commits a change of the current configuration. `restrictions` replace those of the previous step. */
  async configure(change: (current: Configuration) => Configuration, ...restrictions: readonly Restriction[]) {
    const { revision, membership } = await this.session.state();
    const configuration = withRestrictions(change(revision.configuration), restrictions, sortedKeys(membership.nodes));
    if (isDeepStrictEqual(configuration, revision.configuration)) return;
    await this.send({ kind: "replace-configuration", configuration, base: revision.version, comment: this.comment });
  }

  async restrict(...restrictions: readonly Restriction[]): Promise<void> {
    await this.configure((current) => current, ...restrictions);
  }

  /** Runs the task on all nodes at once, and waits for all of them even if one fails. */
  async changeHosts(nodes: readonly NodeName[], task: (typeof HOST_CHANGES)[number], subject: string): Promise<void> {
    await completeAll(nodes.map((node) => this.send({ kind: "change-host", node, task, subject })));
  }

  async request(request: Request): Promise<void> {
    await this.send(request);
  }

  /** Waits until the check passes. Throws CommandError after a minute, or if the user has interrupted the command. */
  async waitFor(check: DescribeWork, { holdMs = 0, isInterruptible = true } = {}): Promise<ClusterState> {
    const wait = () => waitFor(this.session, check, { holdMs, softTimeoutMs: STEP_TIMEOUT_MS });
    try {
      return await (isInterruptible ? wait() : this.session.interruption.deferring(wait));
    } catch (error) {
      throw error instanceof TimedOut ? commandFailed(error.work) : error;
    }
  }

  /** Returns the state once `check` reports no more work, as `waitFor` does, and the cluster is also idle. */
  settle(check: DescribeWork = () => undefined): Promise<ClusterState> {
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
      if (left)
        return `no other node takes ${left} from ${nodes.join(", ")}: one must have its instance and pass its checks`;
      const drain = listDrains(state).find(({ node }) => nodes.includes(node));
      if (drain && !reported.has(drain.node + drain.address)) {
        reported.add(drain.node + drain.address);
        this.session.info(describeDrain(drain));
        this.session.info(
          `to close them sooner, run: crm resource param ${shellQuote(drain.address)} set drain_timeout SECONDS`,
        );
      }
      return drain && describeDrain(drain);
    });
  }
}

/** Returns the nodes on which any part of a top-level resource is or may be active. */
export function runningNodes(state: ClusterState, id: ResourceId): NodeName[] {
  return viewsOf(state, id).flatMap(activeNodeNames);
}

/** Returns whether all primitives of a top-level resource run without a failure: on `node`, or else anywhere. */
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

/** Returns the ids of the resources and of everything inside them. */
export function idsIn(resources: readonly Resource[]): string[] {
  return allResources({ ...EMPTY_CONFIGURATION, resources }).map(({ id }) => id);
}

export function addressesIn(resources: readonly Resource[]): string[] {
  return [...new Set(resources.flatMap(primitivesOf).flatMap(addressesOf))];
}

export function section(title: string, lines: readonly string[]): string[] {
  return [title, ...lines.map((line) => `  ${obscureUrlPasswords(line)}`), ""];
}

function viewsOf(state: ClusterState, id: ResourceId) {
  return currentView(inputWithSecrets(state, Date.now())).resources.filter((each) => each.id === id);
}

function withRestrictions(
  configuration: Configuration,
  restrictions: readonly Restriction[],
  allNodes: readonly NodeName[],
): Configuration {
  const temporary = restrictions
    .flatMap(({ kind, resources, nodes }) => {
      const scored = kind === "ban" ? nodes : allNodes.filter((node) => !nodes.includes(node));
      return resources.flatMap((resource) => scored.map((node) => ({ kind, resource, node })));
    })
    .filter(({ resource }) => configuration.resources.some(({ id }) => id === resource))
    .map(({ kind, resource, node }, index) => ({
      kind: "location" as const,
      id: `${TEMPORARY}${index + 1}`,
      resource,
      node,
      ...(kind === "ban" ? { score: -INFINITY, discovery: "never" as const } : { score: PREFERENCE }),
    }));
  const lasting = configuration.constraints.filter(({ id }) => !id.startsWith(TEMPORARY));
  return { ...configuration, constraints: [...lasting, ...temporary] };
}

/** Waits for all tasks. Unlike `Promise.all`, it rejects only after every task has ended. */
export async function completeAll(tasks: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(tasks)) if (result.status === "rejected") throw result.reason;
}
