/** The words for each kind of problem. The screens show the problems in the order of this table, critical ones first. */

import { findCheck } from "../../core/cib/health/checks.js";
import { confirmedOffNodes } from "../../core/cib/membership/membership-config.js";
import { isDegraded } from "../../core/cib/operations/operation-result.js";
import { clearCommand, nameInCommand, nameInStatement } from "../../core/cib/setups/resource-names.js";
import { describeMissingVotes, isKeptApart } from "../../core/client/missing-votes.js";
import { backendCommand } from "../../core/health/forecast/backend-command.js";
import { adviseRenewal, describeExpiry } from "../../core/health/forecast/certificates.js";
import { describeFaults, FAULT_TEXTS, subjectOf, textOf } from "../../core/health/forecast/fault-texts.js";
import { type LocatedFault, listNames } from "../../core/health/forecast/faults.js";
import { comparisonOf } from "../../core/health/forecast/standbys.js";
import { at } from "../../core/model/collections.js";
import { formatRoundedDuration } from "../../core/model/duration.js";
import { describeExitCode } from "../../core/model/ocf.js";
import { shellLine, shellQuote } from "../../core/model/shell.js";
import type { Mismatch } from "../../core/protocol/client-api.js";
import { ADD_WITNESS } from "../cluster/two-node.js";
import { describeResult } from "../health/checks.js";
import { describeReadinessFault } from "../health/readiness.js";
import type { StatusModel } from "../model.js";
import { pluralize } from "../text/lines.js";
import { timingCommand } from "../text/stall-lines.js";
import * as phrases from "./phrases.js";
import { keyOf, type LineFacts, type Problem, type ProblemKind, type ProblemOf } from "./problem.js";

/** The headings of `crm cluster health`. */
export type Topic =
  | "cluster"
  | "nodes"
  | "links"
  | "clocks"
  | "fencing"
  | "readiness"
  | "standbys"
  | "services"
  | "checks"
  | "files"
  | "etcd"
  | "token timeout"
  | "key"
  | "quorate.yaml";

/** Each function gets the first problem of a line. */
export interface ProblemText<P> {
  readonly topic: Topic | ((problem: P) => Topic);
  /** The screens link a line to its subject, if that is a node or a resource. This links it to its node, or to nothing. */
  readonly link?: "node" | "none";
  /** Problems with the same key share a line. Without a key, each has its own. */
  key?(problem: P, model: StatusModel): unknown;
  text(problem: P, line: LineFacts<P>): string;
  /** The cause and the next step, unless `text` has them: a clause, or complete sentences. `crm_mon -s` omits it. */
  advice?(problem: P, line: LineFacts<P>): string | undefined;
  /** Replaces `text` in an alert that concerns only some problems of a line. */
  title?(problem: P, line: LineFacts<P>): string;
  /** Lines about different resources are repetitions if they have the same nodes and the same pattern. */
  pattern?(problem: P, line: LineFacts<P>): unknown;
  /** The longer form for `crm why`, as the words before and after the nodes. */
  finding?(problem: P, line: LineFacts<P>): readonly [statement: string, reason: string];
}

type FaultProblem = Extract<Problem, { readonly fault: LocatedFault }>;

const MISMATCH_TOPICS: Partial<Record<Mismatch["setting"], Topic>> = {
  token: "token timeout",
  key: "key",
  "key-file": "key",
  file: "quorate.yaml",
  firewall: "links",
};
const PROGRESS = {
  start: "still starting",
  stop: "still stopping",
  "stop-after-failure": "being stopped after its failure",
};
const CONFIRMED_LATE = "addresses have been silent because it confirmed their leases too late";
const SLOW = FAULT_TEXTS["slow-holder"];

const sameSubject = ({ subject, scope }: Problem) => `${keyOf(subject)} ${scope}`;
const sameKind = () => "";
const QUOTED = {
  text: ({ message }: { readonly message: string }) => message,
  advice: ({ remedy }: { readonly remedy?: string }) => remedy,
};

/** Returns a row whose text is `LABEL: SUBJECT on NODES`. */
function located(label: string) {
  const text = (_: unknown, { name, nodes }: LineFacts<Problem>) => `${label}: ${name} on ${nodes}`;
  return { topic: "services", text } as const;
}

/** Returns the row of a fault that has one line for all its nodes. */
function faultRow(label: string) {
  return { ...located(label), key: sameSubject, advice: phrases.adviseOnFault, finding: faultFinding };
}

function backendRow(label: string) {
  const text = ({ scope }: Problem, { name, nodes }: LineFacts<Problem>) => `${label}: ${scope}.${name} on ${nodes}`;
  return { ...faultRow(label), link: "node", text } as const;
}

function faultFinding({ fault }: FaultProblem, { configuration }: LineFacts<Problem>) {
  const { kind, resource } = fault;
  const name = kind === "check" ? `${resource} (${findCheck(configuration, resource)?.description})` : subjectOf(fault);
  const reason = "reason" in fault && !("backend" in fault) ? describeResult(fault) : "";
  return [textOf(fault).statement(name, "", fault), reason] as const;
}

function operationFinding({ record }: ProblemOf<"failed-action" | "degraded-resource">) {
  const { resource, operation, exitReason, outcome, rc } = record;
  const failure = operation === "monitor" ? "failed" : `failed to ${operation.replace(/[_-].*/, "")}`;
  const reason = exitReason || (outcome === "timed-out" ? "timed out" : describeExitCode(rc));
  return [`${resource} ${isDegraded(record) ? "is degraded" : failure}`, reason] as const;
}

function instanceRow(label: string): ProblemText<ProblemOf<"failed-resource" | "blocked-resource">> {
  return {
    topic: "services",
    text: ({ instances }) => `${label}: ${at(instances, 0).id}`,
    advice: (_, line) => line.failureOf([line.name]) ?? phrases.referToWhy(line),
  };
}

function constraintRow(label: string): ProblemText<Problem> {
  const advice = (_: Problem, { configuration, name }: LineFacts<Problem>) =>
    `to end that, run \`${clearCommand(configuration, name)}\``;
  return { ...located(label), advice };
}

export const PROBLEM_TEXTS: { readonly [Kind in ProblemKind]: ProblemText<ProblemOf<Kind>> } = {
  "no-quorum": {
    topic: "nodes",
    text: (_, { state }) => `no quorum (${state.quorumNote})`,
    advice: (_, { state }) => describeMissingVotes(state).join(" "),
  },
  "scheduler-error": {
    topic: "cluster",
    text: (_, { state }) => `scheduler failed: ${state.status.schedulerError}`,
    advice: () => "run `crm configure verify`",
  },
  "no-dc": {
    topic: "cluster",
    text: () => "No DC",
    advice: () => "if the election does not end, run `crm cluster health`",
  },
  "forced-quorum": {
    topic: "cluster",
    text: (_, { state }) => `quorum was forced without ${confirmedOffNodes(state.membership).join(", ")}`,
    advice: (_, { state }) => phrases.adviseOnForcedQuorum(state),
  },
  "unclean-node": {
    topic: "nodes",
    text: (_, { name }) => `unclean node: ${name}`,
    advice: (_, { name, state }) =>
      !state.quorate && isKeptApart(state, name)
        ? undefined
        : `if fencing does not succeed, power it off and run \`crm node clearstate ${shellQuote(name)}\``,
  },
  "offline-node": {
    topic: "nodes",
    text: (_, { name, model }) => phrases.describeOfflineNode(name, model),
    advice: (_, { name, model }) => phrases.adviseOnOfflineNode(name, model),
  },
  "stopping-node": {
    topic: "nodes",
    text: ({ blocks }, { name }) => `stopping node: ${name}${blocks.length > 0 ? " (blocked)" : ""}`,
    advice: phrases.adviseOnStop,
  },
  "left-running": {
    topic: "cluster",
    text: ({ resources = [] }, { name }) =>
      `left running on ${name} and not recovered elsewhere: ${resources.join(" ")}; run crm cluster start there, ` +
      `or if it is powered off, confirm with: crm node clearstate ${shellQuote(name)}`,
  },
  mismatch: {
    topic: ({ mismatch }) => MISMATCH_TOPICS[mismatch.setting] ?? "nodes",
    key: ({ mismatch }) => mismatch.message,
    text: ({ mismatch }) => mismatch.message,
  },
  "node-fault": { topic: "nodes", ...QUOTED },
  clock: {
    topic: "clocks",
    text: ({ aheadMs }, { name, state }) =>
      `the clock of ${name} is ${formatRoundedDuration(Math.abs(aheadMs))} ${aheadMs > 0 ? "ahead of" : "behind"} ` +
      `${state.self}; run a time service such as chrony on both`,
  },
  etcd: {
    topic: "etcd",
    key: ({ message }) => message,
    text: ({ message }, { nodes }) => `etcd on ${nodes}: ${message}`,
  },
  "failed-link": {
    topic: "links",
    text: ({ scope }, { name }) => `failed link: ${scope} to ${name}`,
    advice: () => "check the cable, switch and firewall",
  },
  "multiply-active": {
    topic: "services",
    text: ({ instances }) => `active on ${at(instances, 0).on.length} nodes: ${at(instances, 0).id}`,
    advice: (_, line) => phrases.referToWhy(line),
  },
  service: {
    topic: "services",
    text: ({ service }, line) => {
      const cause = phrases.quotedCheck(service, line)?.text ?? service.cause;
      return `service ${service.state}: ${nameInStatement(line.configuration, service.id)} (${cause})`;
    },
    advice: phrases.adviseOnService,
    pattern: ({ service }, line) => {
      const [first] = service.faults;
      return [service.state, first?.kind, phrases.quotedCheck(service, line)?.nodes ?? first?.node];
    },
  },
  "failed-resource": instanceRow("failed resource"),
  "blocked-resource": instanceRow("blocked resource"),
  "stopped-resource": {
    topic: "services",
    // The lack of quorum is their common cause, and has the advice.
    key: (problem, model) => (phrases.isStoppedByQuorum(model) ? "" : sameSubject(problem)),
    text: (_, line) => `${phrases.labelOfStopped(line)}: ${listNames(line.names)}`,
    advice: phrases.adviseOnStopped,
    pattern: (problem, { model }) => phrases.bannedInstances(problem, model).length > 0,
  },
  "empty-backend": backendRow("no server up"),
  "backup-only": backendRow("only backup servers up"),
  "address-probe": { topic: "services", text: ({ fault }) => fault.reason, finding: faultFinding },
  check: { ...faultRow("failing check"), topic: "checks" },
  "several-primaries": {
    ...located("check passes on several nodes"),
    topic: "checks",
    key: sameSubject,
    advice: (_, line) => `${phrases.ONE_PRIMARY}; ${phrases.DEMOTE}; see \`${phrases.whyOf(line)}\``,
    finding: (_, { name, configuration }) => [
      `check ${name} (${findCheck(configuration, name)?.description}) passes`,
      phrases.ONE_PRIMARY,
    ],
  },
  "server-down": {
    ...faultRow("server down"),
    key: ({ scope }) => scope,
    text: (_, { names }) => `server down: ${listNames(names)}`,
  },
  "disabled-server": {
    ...located("disabled server"),
    finding: ({ server, isDrained }, { name }) => [
      `server ${name} is ${isDrained ? "drained" : "disabled"}`,
      server.override.state
        ? `to end that, run \`${backendCommand("enable", [name])}\``
        : "that was set in the proxy itself",
    ],
  },
  "no-provider": faultRow("no access to the provider"),
  contested: faultRow("address keeps being reassigned"),
  undelivered: {
    ...located("move waits for the provider"),
    advice: ({ fault }) => describeFaults([fault]),
    finding: faultFinding,
  },
  "failed-action": {
    topic: "services",
    link: "none",
    key: sameKind,
    text: (_, { all }) => pluralize(all.length, "failed resource action"),
    advice: (_, line) => line.failureOf(line.names) ?? "see `crm history events`",
    title: located("failed resource action").text,
    finding: operationFinding,
  },
  "degraded-resource": {
    ...located("degraded resource"),
    advice: ({ record, node }) => record.exitReason || `see the agent's log on ${node}`,
    finding: operationFinding,
  },
  "pending-operation": {
    ...located("pending operation"),
    finding: ({ operation }, { name }) => [`${name} is ${PROGRESS[operation]}`, ""],
  },
  "maintenance-mode": {
    topic: "services",
    text: () => "maintenance mode: resources are not recovered",
    advice: () => "to end it, run `crm maintenance off`",
  },
  "banned-resource": {
    ...located("banned resource"),
    key: sameSubject,
    advice: (_, line) => line.failureOf([line.name]) ?? `it has failed there; run \`${phrases.whyOf(line)}\``,
  },
  "address-conflict": { ...located("address conflict"), key: sameSubject, advice: phrases.adviseOnConflict },
  "ban-constraint": constraintRow("ban constraint"),
  "pinned-resource": constraintRow("pinned resource"),
  certificate: {
    topic: "files",
    text: ({ certificate }, { model }) => describeExpiry(certificate, certificate.expiresAt < model.now),
    advice: ({ certificate }) => adviseRenewal(certificate),
  },
  "worse-restart": {
    topic: "services",
    link: "node",
    text: ({ isReload, node, loss }, { name }) =>
      `worse after a ${isReload ? "reload" : "restart"}: ${name} on ${node} (${loss})`,
    advice: ({ isReload }, { configuration, name }) => {
      const target = nameInCommand(configuration, name, isReload ? "server" : "restart");
      const words = ["resource", isReload ? "reload" : "restart", target];
      return `repair that and run \`crm ${shellLine(words)}\`; if the loss is intended, run \`crm --no-undo ${shellLine(words)}\``;
    },
  },
  "halted-restart": {
    topic: "services",
    text: ({ nodes }, { name }) =>
      `${name} keeps its earlier parameters on ${nodes.join(" ") || "some nodes"}, because its restart has ended early`,
    advice: (_, { configuration, name }) =>
      "undo the change with `crm configure rollback`, or repair the cause and run " +
      `\`crm resource restart ${shellQuote(nameInCommand(configuration, name, "restart"))}\``,
  },
  "unknown-expectation": { topic: "services", ...QUOTED },
  readiness: {
    topic: "readiness",
    link: "node",
    text: ({ fault }, { model }) => describeReadinessFault(model.view, fault),
    pattern: ({ fault }) => fault.state,
    finding: faultFinding,
  },
  difference: {
    topic: "standbys",
    link: "node",
    // One cause has one line, however many services and ports it affects.
    key: ({ scope, node, difference }, { view }) =>
      `${node} ${difference.kind} ${difference.reason} ${comparisonOf(view, scope, node)?.isInherited === true}`,
    text: phrases.describeDifferences,
    advice: phrases.adviseOnDifferences,
  },
  fencing: {
    topic: "fencing",
    link: "none",
    key: sameKind,
    text: ({ message }) => `fencing: ${message}`,
    title: ({ ownMessage }) => `fencing: ${ownMessage}`,
  },
  "unsafe-option": { topic: "fencing", ...QUOTED },
  "unmerged-revision": {
    topic: "cluster",
    text: (_, { name }) =>
      `changes were discarded when a node rejoined, and not merged (revision ${name}): ` +
      `compare with \`crm configure diff ${shellQuote(name)}\`, restore with \`crm configure rollback ${shellQuote(name)}\`, ` +
      "or dismiss this with `crm_attribute --name unmerged-revisions --delete`",
  },
  "no-third-vote": {
    topic: "cluster",
    text: ({ nodes }) => `quorum is lost if ${nodes.join(" or ")} fails; ${ADD_WITNESS}`,
  },
  "unreachable-gateway": {
    topic: "cluster",
    link: "none",
    text: ({ node }, { name }) => `${node} cannot ping the gateway of ${name}`,
  },
  "address-in-use": {
    topic: "cluster",
    link: "none",
    text: ({ node }, { name }) => `${node} sees another host answer for ${name}`,
  },
  witness: { topic: "cluster", text: ({ message }) => `witness: ${message}` },
  "failing-alert": {
    topic: "cluster",
    key: sameSubject,
    text: (_, { name, nodes, all }) => `failing alert${name && `: ${name}`} on ${nodes}${phrases.describeBacklog(all)}`,
    advice: phrases.adviseOnAlert,
  },
  "vacant-ticket": { topic: "cluster", text: (_, { name }) => `no site is known to hold ticket ${name}` },
  ticket: { topic: "cluster", text: ({ message }, { name }) => `ticket ${name}: ${message}` },
  file: { topic: "files", link: "node", ...QUOTED },
  "slow-holder": {
    topic: "token timeout",
    text: (_, { name }) => `slow node: ${name} (${SLOW.statement("", "")})`,
    advice: (_, { name }) => SLOW.cure(` on ${name}`),
    finding: () => [SLOW.statement("", ""), SLOW.cure("")],
  },
  "slow-voter": {
    topic: "token timeout",
    key: sameSubject,
    text: (_, { name }) => `slow node: ${name} (${CONFIRMED_LATE})`,
    advice: (_, { name }) => SLOW.cure(` on ${name}`),
  },
  "slow-link": {
    topic: "token timeout",
    link: "none",
    text: ({ scope }, { name }) =>
      `slow link: ${scope} to ${name} (addresses have been silent because the confirmations of their leases arrived too late)`,
    advice: () => SLOW.cure(" between these nodes"),
  },
  "slow-witness": {
    topic: "token timeout",
    key: sameKind,
    text: () => `slow witness (${CONFIRMED_LATE})`,
    advice: () => SLOW.cure(" on the witness and on the way to it"),
  },
  stall: {
    topic: "token timeout",
    text: ({ stall }) => `stalled node: ${stall.node} (${stall.lateMs} ms, token timeout ${stall.tokenMs} ms)`,
    advice: ({ stall }) => `reduce its load, or run \`${timingCommand(stall.suggestedTokenMs)}\``,
  },
  "key-rotation": { topic: "key", text: (_, { state }) => phrases.describeKeyRotation(state) },
};

/** Returns the problem's row of the table. Its functions accept only problems of that kind. */
export function rowOf({ kind }: Problem): ProblemText<Problem> {
  return PROBLEM_TEXTS[kind] as ProblemText<Problem>;
}
