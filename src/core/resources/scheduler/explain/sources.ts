/** The wording of scores, bans and node states, each with the command that changes it. */

import type { AttributeCondition, Rule } from "../../../cib/configuration.js";
import { isCliConstraint } from "../../../cib/constraints/cli-constraints.js";
import { isDrbdBan } from "../../../cib/constraints/drbd-bans.js";
import { faultsOfKind } from "../../../cib/health/node-faults.js";
import { stoppingMembers } from "../../../cib/node-stops.js";
import { setupOfConstraint } from "../../../cib/setups/constraint-owner.js";
import { cleanupCommand, clearCommand, nameInCommand } from "../../../cib/setups/resource-names.js";
import { alternativeToDevice } from "../../../cib/validation/fencing.js";
import { at } from "../../../model/collections.js";
import { formatRoundedDuration } from "../../../model/duration.js";
import { type Name, primitiveId } from "../../../model/names.js";
import { describeExitCode, OcfRc } from "../../../model/ocf.js";
import { joinPublic, type PublicText, publicText } from "../../../model/public-text.js";
import { getOwn } from "../../../model/records.js";
import { formatScore, INFINITY } from "../../../model/score.js";
import { shellLine, shellQuote } from "../../../model/shell.js";
import { describeSubject } from "../../../model/subject.js";
import { causeCode } from "../../../model/trace.js";
import { describeLackOfDevices } from "../../fencing/plan.js";
import { findHolder } from "../compile/lost-addresses.js";
import type { ReplicaProblem, Source, Term, Unavailability } from "../compile/source.js";
import { ticketState } from "../input.js";
import { nodeReports, type OperationHistory } from "../node-reports.js";
import { describeUnclean } from "../observe/nodes.js";
import { classifyResult as classify } from "../observe/results.js";
import { pairRemedies } from "../protection.js";
import { type Assignment, type ExplainContext, type ExplanationPoint, formatList, withSuffix } from "./context.js";

/** Returns a short name for a source, such as `constraint c-web` or `group g-web`. */
export function describeSource(source: Source): PublicText {
  if (source.kind === "clone") return publicText`${source.option} of ${source.id}`;
  if (source.kind === "deleted-order") return publicText`the former order of ${source.id}`;
  if (source.kind === "capacity") return publicText`${source.attribute} capacity`;
  if (source.kind === "node") return publicText`${source.state}`;
  return "id" in source ? publicText`${source.kind} ${source.id}` : publicText`${source.kind}`;
}

/** Returns the id of the constraint, group or clone, if the source is one. */
export function sourceId(source: Source): string | undefined {
  return "id" in source ? source.id : undefined;
}

/**
 * Returns the command that removes a constraint. Undefined for other sources, and for a constraint that a set-up needs:
 * without it, the address could run where the service does not work. Without a ban of DRBD, old data could be promoted.
 */
export function removalCommand(context: ExplainContext, source: Source): string | undefined {
  const constraint = context.constraint(source);
  if (isDrbdBan(constraint)) return undefined;
  if (constraint?.kind === "location" && isCliConstraint(constraint))
    return clearCommand(context.model.input.configuration, constraint.resource);
  const setup = constraint && setupOfConstraint(context.model.input.configuration, constraint);
  if (setup)
    return constraint.id === setup.preference?.id
      ? `crm setup ${shellQuote(setup.kind)} --name ${shellQuote(setup.name)} --unset prefer`
      : undefined;
  return source.kind === "constraint" ? `crm configure delete ${shellQuote(source.id)}` : undefined;
}

/**
 * Adds the values of the node attributes that the rules of a location constraint read, as in ` (pingd=0)`. Only
 * numbers are public, because a rule can also test an attribute that holds an agent's output.
 */
function withRuleInputs(context: ExplainContext, text: PublicText, source: Source, node: number): ExplanationPoint {
  const constraint = context.constraint(source);
  if (constraint?.kind !== "location-rule") return { text };
  const { attributes } = at(context.model.settings.nodes, node);
  const names = ruleAttributes(context, source);
  const references = constraint.rules.flatMap(attributeConditions).flatMap(describeValueSource);
  const comparison = references.length > 0 ? [publicText`compared with ${formatList(references)}`] : [];
  if (names.length + comparison.length === 0) return { text };
  const publicValues = names.map((name) => {
    const value = attributes[name];
    if (value === undefined) return publicText`${name} is not set`;
    return /^-?\d{1,7}$/.test(value) ? publicText`${name}=${Number(value)}` : publicText`${name} is set`;
  });
  const values = names.map((name, index) =>
    attributes[name] === undefined ? publicValues[index] : `${name}=${attributes[name]}`,
  );
  return {
    text: publicText`${text} (${joinPublic([...publicValues, ...comparison], ", ")})`,
    privateText: `${text} (${[...values, ...comparison].join(", ")})`,
  };
}

function attributeConditions({ conditions }: Rule): AttributeCondition[] {
  return conditions.flatMap((each) =>
    each.kind === "rule" ? attributeConditions(each) : each.kind === "attribute" ? [each] : [],
  );
}

/** Names what `value-source` refers to. The value is left out, because a parameter may be a secret. */
function describeValueSource({ value, valueSource }: AttributeCondition): PublicText[] {
  if (valueSource === "param") return [publicText`parameter ${value}`];
  return valueSource === "meta" ? [publicText`meta-attribute ${value}`] : [];
}

function attributesIn(rule: Rule): Name[] {
  const tested = attributeConditions(rule).map(({ attribute }) => attribute);
  return rule.scoreAttribute === undefined ? tested : [...tested, rule.scoreAttribute];
}

/** Returns the attributes that the rules of a location constraint read. Empty for other sources. */
export function ruleAttributes(context: ExplainContext, source: Source): readonly Name[] {
  const constraint = context.constraint(source);
  if (constraint?.kind !== "location-rule") return [];
  return [...new Set(constraint.rules.flatMap(attributesIn))].filter(
    (name) => name !== "#uname" && !name.includes("%"),
  );
}

/** Describes a term of an assignment. `subject.promoted` says that the term applies to the promotion only. */
export function describeTerm(context: ExplainContext, subject: Assignment, term: Term): ExplanationPoint {
  const { source, score } = term;
  const code = causeCode(source.kind, sourceId(source), `${context.nodeName(subject.node)}=${formatScore(score)}`);
  return { code, ...termText(context, subject, term) };
}

function termText(context: ExplainContext, subject: Assignment, { source, score }: Term): ExplanationPoint {
  const { instance } = subject;
  const name = context.name(instance);
  const node = context.nodeName(subject.node);
  const amount = formatScore(score);
  const banned = score <= -INFINITY;
  switch (source.kind) {
    case "constraint":
    case "group":
    case "clone": {
      const ban = subject.promoted ? publicText`forbids promoting ${name} on` : publicText`bans ${name} from`;
      const preference = publicText`gives ${name} a ${subject.promoted ? "promotion " : ""}score of ${amount} on`;
      const text = publicText`${describeSource(source)} ${banned ? ban : preference} ${node}`;
      if (isDrbdBan(context.constraint(source)))
        return {
          text: publicText`${text}: DRBD lifts this ban by itself when its peer is up to date`,
        };
      return {
        ...withRuleInputs(context, text, source, subject.node),
        command: removalCommand(context, source),
      };
    }
    case "node":
      return describeNode(context, subject.node, source.state);
    case "negative-score":
      return { text: publicText`a negative total score (${source.total}) keeps ${name} off ${node}` };
    case "health":
      return { text: publicText`${node} has a health score of ${amount}` };
    case "not-ready": {
      const text = publicText`${node} cannot take over ${topLevelId(context, instance)}`;
      return { text: publicText`${text}: it is not ready`, privateText: `${text}: ${source.reason}` };
    }
    case "replica":
      return describeReplica(context, subject, source);
    case "unsound":
      return describeUnsoundness(context, subject.node, source);
    case "difference":
      return {
        text: publicText`${node} does not serve ${describeSubject(source.difference.subject)}: ${source.difference.reason}`,
      };
    case "unproven":
      return { text: publicText`${node} has not shown that clients would reach it` };
    case "slow":
      return { text: publicText`${node} has recently been too slow to renew a lease reliably` };
    case "hung-executor":
      return { text: publicText`the executor on ${node} does not respond` };
    case "no-provider":
      return { text: publicText`${node} cannot have the provider deliver the address, because its calls fail` };
    case "no-progress":
      return { text: publicText`the provider has not switched to ${node} in time, so another node tries` };
    case "undelivered":
      return { text: publicText`the provider delivers the address to ${context.nodeName(source.owner)}` };
    case "opt-in": {
      const id = topLevelId(context, instance);
      const text = publicText`symmetric-cluster is false and no location constraint allows ${name} on ${node}`;
      return {
        text,
        command: `crm configure location ${shellQuote(id)}-on-${shellQuote(node)} ${shellQuote(id)} 0: ${shellQuote(node)}`,
      };
    }
    case "exclusive-discovery":
      return {
        text: publicText`constraint ${source.id} limits ${name} to nodes other than ${node} (resource-discovery=exclusive)`,
      };
    case "awaited-score":
      return { text: publicText`moving ${name} would restart a clone that is still waiting for a promotion score` };
    case "way-back":
      return {
        text: publicText`a drill did not finish, so ${name} prefers ${node} to the standby that it was left on`,
      };
    case "rebalance":
      return { text: publicText`${node} runs fewer instances of the clone, which has no stickiness` };
    case "stickiness":
      return {
        text: publicText`${name} is already ${subject.promoted ? "promoted" : "running"} on ${node} (stickiness ${amount})`,
        yieldsToMove: score < INFINITY,
      };
    case "promotion-score":
      if (banned) return { text: publicText`the promotion score of ${name} on ${node} is missing or negative` };
      return { text: publicText`the agent of ${name} set a promotion score of ${amount} on ${node}` };
    case "fail-count":
      return describeFailCount(context, subject, source);
    case "move":
      return {
        text: publicText`an administrator asked to move ${source.resource} ${score > 0 ? "to" : "away from"} ${node}`,
      };
    default:
      return describeRestriction(context, instance, source);
  }
}

function describeReplica(context: ExplainContext, subject: Assignment, problem: ReplicaProblem): ExplanationPoint {
  const address = context.name(subject.instance);
  const server = context.name(problem.instance);
  const node = context.nodeName(subject.node);
  const code = causeCode(`replica-${problem.state}`, publicText`${server}@${node}`);
  if (problem.state === "untested" || problem.state === "worse") {
    const state = problem.state === "worse" ? publicText`is worse` : publicText`has not been tested`;
    return { code, text: publicText`${server} ${state} on ${node} after its restart, so ${address} avoids that node` };
  }
  if (problem.state !== "held-down") {
    const state = ({ failed: "has failed", stopped: "is not running", restarting: "restarts" } as const)[problem.state];
    return { code, text: publicText`${server} ${state} on ${node}, and ${address} prefers a node where it is running` };
  }
  const remaining = formatRoundedDuration(problem.until - context.model.input.now);
  return {
    code,
    text: publicText`${server} failed on ${node} recently, so ${address} avoids that node for another ${remaining}`,
    command: cleanupCommand(context.model.input.configuration, server, node),
    needsRepair: true,
  };
}

/** Describes a source that restricts an instance regardless of the node. */
export function describeRestriction(context: ExplainContext, instance: number, source: Source): ExplanationPoint {
  const detail = "policy" in source ? source.policy : "role" in source ? source.role : sourceId(source);
  return { code: causeCode(source.kind, detail), ...restrictionText(context, instance, source) };
}

function restrictionText(context: ExplainContext, instance: number, source: Source): ExplanationPoint {
  const name = context.name(instance);
  const { active, resource, node } = context.observed(instance);
  switch (source.kind) {
    case "ticket": {
      const standby = ticketState(context.model.input, source.ticket)?.standby;
      const state = standby ? "in standby" : "not granted";
      return { text: publicText`${name} needs ticket ${source.ticket} (constraint ${source.id}), which is ${state}` };
    }
    case "failure":
      return describeFailure(context, instance, source.node);
    case "target-role":
      return describeMeta(
        context,
        instance,
        "target-role",
        source.role,
        source.role === "Stopped" ? "start" : "promote",
      );
    case "stop-all-resources":
      return describeProperty("stop-all-resources");
    case "no-quorum":
      return { text: publicText`the partition has no quorum (no-quorum-policy=${source.policy})` };
    case "losing-quorum": {
      const nodes = formatList(stoppingMembers(context.model.input.status));
      return { text: publicText`the cluster will lose quorum with the stop of ${nodes}` };
    }
    case "no-fence-device": {
      const { text: lack, disabled } = describeLackOfDevices(context.model.input.configuration);
      if (disabled[0] !== undefined)
        return {
          text: publicText`${name} needs fencing, but ${lack}`,
          command: `crm resource start ${shellQuote(disabled[0])}`,
        };
      const remedies = pairRemedies(context.model, resource);
      if (remedies)
        return {
          text: publicText`two nodes have no majority when one fails, and ${lack}; ${remedies}`,
        };
      return {
        text: publicText`${name} needs fencing, but ${lack}`,
        command: `crm fence add AGENT ...  # ${alternativeToDevice(context.model.input.configuration, resource)}`,
      };
    }
    case "left-running": {
      const holder = context.nodeName(source.node);
      return {
        text: publicText`${name} was left running when the daemon on ${holder} stopped, and waits for it to return`,
        command: `crm cluster start  # on ${holder}; or, after making sure that it is powered off: crm node clearstate ${shellQuote(holder)}`,
      };
    }
    case "shutdown-lock": {
      const holder = context.nodeName(source.node);
      const command = `crm resource refresh ${shellQuote(resource.id)} ${shellQuote(holder)}`;
      return { text: publicText`${name} is locked to ${holder}, which was shut down cleanly (shutdown-lock)`, command };
    }
    case "immovable": {
      const other = source.waitsFor === undefined ? "another resource" : context.name(source.waitsFor);
      return {
        text: publicText`${name} cannot move: ${describeSource(source.order)} makes it wait for ${other}, which is blocked`,
      };
    }
    case "multiple-active": {
      const nodes = formatList(active.map((each) => context.nodeName(each.node)));
      return { text: publicText`${name} is active on ${nodes} at the same time (multiple-active=${source.policy})` };
    }
    case "unmanaged":
      return describeUnmanaged(context, instance);
    case "migrating":
      return { text: publicText`a live migration of ${name} is in progress` };
    case "draining":
      return { text: publicText`${name} stays until an earlier drain or stop has finished` };
    case "orphan":
      return {
        text: context.model.settings.resourcesById.has(primitiveId(name))
          ? publicText`${name} is a surplus instance from an earlier clone configuration`
          : publicText`${name} is no longer in the configuration`,
      };
    case "node":
      return describeNode(context, node ?? active[0]?.node ?? 0, source.state);
    default:
      return { text: publicText`${describeSource(source)} restricts ${name}` };
  }
}

export function topLevelId(context: ExplainContext, instance: number): Name {
  const { resource } = context.observed(instance);
  return (resource.clone ?? resource.group ?? resource).id;
}

const NODE_STATES: Readonly<Record<Unavailability, readonly [state: PublicText, command?: string]>> = {
  offline: [publicText`is offline`],
  unclean: [publicText`is unclean`],
  pending: [publicText`has not finished joining the cluster`],
  awaited: [publicText`is waiting for its cluster daemon to restart`],
  standby: [publicText`is in standby`, "crm node online"],
  maintenance: [publicText`is in maintenance`, "crm node ready"],
  shutdown: [publicText`is shutting down`],
};

export function describeNode(context: ExplainContext, node: number, state: Unavailability): ExplanationPoint {
  const name = context.nodeName(node);
  const { standbyOnFail: failed, unclean } = at(context.model.observation.nodes, node);
  if (state === "standby" && failed !== undefined) {
    const text = publicText`${name} is in standby after a failure of ${failed} (on-fail=standby)`;
    return {
      code: causeCode("standby-on-fail", name, failed),
      text,
      command: cleanupCommand(context.model.input.configuration, failed, name),
      needsRepair: true,
    };
  }
  if (state === "unclean" && unclean && context.detailed)
    return { text: publicText`${name} is unclean (${describeUnclean(unclean)})` };
  const [description, command] = NODE_STATES[state];
  return {
    code: causeCode(state, name),
    text: publicText`${name} ${description}`,
    command: command && `${command} ${shellQuote(name)}`,
  };
}

function describeFailCount(
  context: ExplainContext,
  assignment: Assignment,
  source: Source & { kind: "fail-count" },
): ExplanationPoint {
  const name = context.name(assignment.instance);
  const { resource, failCounts, historyId } = context.observed(assignment.instance);
  const node = context.nodeName(assignment.node);
  const times = source.count === 1 ? "once" : publicText`${source.count} times`;
  const retry = retryClause(context, assignment.instance, assignment.node);
  const retriesEnabled = context.model.settings.options["failure-retry-max-delay"] > 0;
  const operations = nodeReports(context.model.input)
    .get(node)
    ?.histories.find((each) => each.resource === historyId)?.operations;
  const isConflict = operations?.some((record) => record.isAddressConflict);
  const text = isConflict
    ? publicText`${name} could not start on ${node}, because another machine answered for its address`
    : source.count >= INFINITY
      ? publicText`${name} failed on ${node} and is ${retriesEnabled ? "banned" : "not retried"} there`
      : publicText`${name} failed ${times} on ${node} (migration-threshold=${source.threshold})`;
  const expiresAt = context.detailed ? failCounts.find((each) => each.node === assignment.node)?.expiresAt : undefined;
  const expiry =
    expiresAt === undefined
      ? ""
      : publicText`; this expires in ${formatRoundedDuration(expiresAt - context.model.input.now)}`;
  return {
    code: causeCode("fail-count", node, source.count >= INFINITY ? "INFINITY" : `${source.count}/${source.threshold}`),
    text: publicText`${text}${retry || expiry}${isConflict ? "; remove the address from that machine" : ""}`,
    needsRepair: !isConflict,
    command: isConflict
      ? `crm resource param ${shellQuote(resource.id)} set conflict_wait 0  # only if that is a router with proxy ARP`
      : cleanupCommand(context.model.input.configuration, resource.id, node),
  };
}

/** Says when the next retry on the node is. Empty if none is planned. */
function retryClause({ run, model }: ExplainContext, instance: number, node: number): PublicText {
  const retry = run.plan.retries.find((each) => each.instance === instance && each.node === node);
  if (!retry) return publicText``;
  const waitMs = retry.dueAt - model.input.now;
  return publicText`; retry ${retry.attempt} is due ${waitMs > 0 ? publicText`in ${formatRoundedDuration(waitMs)}` : "now"}`;
}

const FAILURE_EFFECTS: Readonly<Record<string, PublicText>> = {
  "hard-error": publicText`, which rules out that node`,
  "fatal-error": publicText`, which rules out every node`,
  "on-fail-stop": publicText` and has on-fail=stop`,
  demote: publicText` and has on-fail=demote`,
  block: publicText`, which blocks the resource until it is cleaned up`,
};

/** Describes the failure that affects an instance on a node. A migration may have failed on its other node. */
export function describeFailure(context: ExplainContext, instance: number, node: number): ExplanationPoint {
  const { resource, active, bans } = context.observed(context.counterpart(instance, node));
  const name = context.nodeName(node);
  const command = cleanupCommand(context.model.input.configuration, resource.id, name);
  const failure = active.find((each) => each.node === node)?.failure;
  const [ban] = bans.flatMap((each) => (each.node === node && "record" in each ? [each] : []));
  const record = ban?.record ?? failure?.record;
  if (!record)
    return {
      code: causeCode("failed", name),
      text: publicText`${context.name(instance)} failed on ${name}`,
      command,
      needsRepair: true,
    };
  if (record.operation === "migrate_to" && (classify(record) !== "failure" || record.migrateTarget === name))
    return describeFailedMigration(context, instance, record);
  if (record.operation === "monitor" && record.rc === 0 && record.status === 0) {
    const state = record.expectedRc === OcfRc.notRunning ? "running" : "unpromoted";
    return {
      code: causeCode("unexpected-state", state, name),
      text: publicText`a monitor found ${context.name(instance)} ${state} on ${name} unexpectedly`,
      command,
    };
  }
  const consequence = (failure?.recovery === "block" ? "block" : (ban?.kind ?? failure?.recovery)) ?? "";
  const effect = FAILURE_EFFECTS[consequence];
  // Unless on-fail asks for it, a failed stop blocks only because fencing is disabled, or cannot repair a typo.
  const lacksFencing =
    failure?.recovery === "block" &&
    record.operation === "stop" &&
    resource.operation("stop", 0).meta["on-fail"] !== "block";
  const obstacle = context.model.settings.runsWithoutDevice ? "there is no fence device" : "stonith-enabled is false";
  const unfenced = record.neverStarted
    ? publicText` with a definition that has never run, which blocks the resource until it is corrected or cleaned up`
    : publicText` and ${obstacle}${effect}`;
  const point = describeFailedOperation(
    context,
    instance,
    name,
    record,
    lacksFencing ? unfenced : effect,
    effect && consequence,
  );
  return withSuffix(point, retryClause(context, context.counterpart(instance, node), node));
}

function describeFailedOperation(
  context: ExplainContext,
  instance: number,
  node: Name,
  record: OperationHistory,
  effect = publicText``,
  consequence?: string,
): ExplanationPoint {
  const operation: Name = record.operation === "monitor" && record.interval === 0 ? "probe" : record.operation;
  const result = EXECUTION_ERRORS[record.status] ?? describeExitCode(record.rc);
  const failed = publicText`the ${operation} of ${context.name(instance)} failed on ${node}`;
  return {
    code: causeCode(
      "failed",
      publicText`${operation}:${context.name(instance)}@${node}`,
      record.status === 0 ? publicText`rc=${record.rc}` : publicText`status=${record.status}`,
      consequence,
    ),
    text: publicText`${failed} (${result})${effect}`,
    privateText: record.exitReason ? `${failed} (${result}: ${record.exitReason})${effect}` : undefined,
    command: cleanupCommand(context.model.input.configuration, context.observed(instance).resource.id, node),
    needsRepair: true,
  };
}

/**
 * Finds what ended the migration that began with the `migrate_to` record `departure`. The observation attaches that
 * record to each node of the migration that has no failure of its own, whichever operation failed and wherever it ran.
 */
function describeFailedMigration(
  context: ExplainContext,
  instance: number,
  departure: OperationHistory,
): ExplanationPoint {
  const { active, historyId } = context.observed(instance);
  const { migrateSource: source, migrateTarget: target } = departure;
  if (classify(departure) === "failure") {
    const origin = active.find(
      ({ node, failure }) => failure?.record === departure && context.nodeName(node) !== target,
    );
    if (origin) return describeFailure(context, instance, origin.node);
    if (source !== undefined) return describeFailedOperation(context, instance, source, departure);
  }
  const failedActivity = active.find(({ failure }) => failure && failure.record.operation !== "migrate_to");
  if (failedActivity) return describeFailure(context, instance, failedActivity.node);
  // Once the target has been stopped, only its history tells that migrate_from failed.
  const histories = nodeReports(context.model.input).get(target ?? "")?.histories;
  const arrival = histories
    ?.find(({ resource }) => resource === historyId)
    ?.operations.find(
      (each) =>
        each.operation === "migrate_from" && classify(each) === "failure" && each.changedAt >= departure.changedAt,
    );
  if (arrival && target !== undefined) return describeFailedOperation(context, instance, target, arrival);
  return {
    code: causeCode("migration-interrupted", target),
    text: publicText`the live migration of ${context.name(instance)} to ${target} was interrupted`,
  };
}

/** By `OperationHistory.status`: the cases in which the agent gave no exit code. */
const EXECUTION_ERRORS: Readonly<Record<number, PublicText>> = {
  [-1]: publicText`interrupted`,
  2: publicText`timed out`,
  7: publicText`not installed`,
};

function describeUnmanaged(context: ExplainContext, instance: number): ExplanationPoint {
  const { resource, active, node } = context.observed(instance);
  const { settings, observation } = context.model;
  const holder = findHolder(context.model, context.observed(instance))?.holder;
  if (holder?.isTakenDown && active.length === 0)
    return {
      text: publicText`${resource.id} was taken down on ${holder.node} or given to another host, and stays down during the maintenance`,
      command: `crm maintenance action ${shellQuote(resource.id)} start`,
    };
  if (settings.options["maintenance-mode"]) return describeProperty("maintenance-mode");
  if (resource.maintenance) return describeMeta(context, instance, "maintenance", "true", "maintenance", "off");
  if (resource.orphan)
    return { text: publicText`${resource.id} is no longer configured, but stop-orphan-resources is false` };
  const host = node ?? active.find((each) => observation.nodes[each.node]?.maintenance)?.node;
  if (resource.managed && host !== undefined) return describeNode(context, host, "maintenance");
  return describeMeta(context, instance, "is-managed", "false", "manage");
}

function describeProperty(name: Name): ExplanationPoint {
  return { text: publicText`${name} is true`, command: `crm configure property ${shellQuote(name)}=false` };
}

/** Names the place where a meta-attribute is set, which may be a parent, a template or the defaults. */
function describeMeta(
  context: ExplainContext,
  instance: number,
  name: Name,
  value: Name,
  verb: string,
  ...commandArguments: readonly string[]
): ExplanationPoint {
  const { resource } = context.observed(instance);
  const origin: Name = resource.originOf(name) ?? resource.id;
  const target = context.model.settings.resourcesById.has(origin) ? origin : topLevelId(context, instance);
  return {
    text: publicText`${origin} has ${name}=${value}`,
    command: `crm resource ${shellLine([verb, nameInCommand(context.model.input.configuration, target, "serving"), ...commandArguments])}`,
  };
}

function describeUnsoundness(
  { model }: ExplainContext,
  node: number,
  { id, problem }: Extract<Source, { kind: "unsound" }>,
): ExplanationPoint {
  const { name, conditions } = at(model.settings.nodes, node);
  switch (problem) {
    case "failing-check": {
      const result = getOwn(conditions.checks, id);
      const text = publicText`check ${id} fails on ${name}`;
      return { text: result ? publicText`${text} (${result.reason})` : text };
    }
    case "empty-backend": {
      const isEmpty = faultsOfKind(model.input.configuration, at(model.settings.nodes, node), problem, id).length > 0;
      const servers = isEmpty ? publicText`no server` : publicText`only backup servers`;
      return { text: publicText`${id} has a backend with ${servers} up on ${name}` };
    }
    case "unconfirmed":
      return { text: publicText`${id} has yet to confirm that ${name} would serve clients` };
  }
}
