/**
 * Turns an event into alert agent invocations: one for each recipient of each alert that selects the event.
 *
 * The environment follows Pacemaker Administration, "Writing an Alert Agent". Quorate adds `QUORATE_ALERT_ONCE`: when
 * several nodes run an alert for the same event, it is `yes` on one of them, so that an agent can avoid duplicates.
 */
import { findLeadingPrimitive, ownAgentOf, subjectsOf } from "../cib/alert-agents.js";
import type { Alert, AlertRecipient, AlertSubject, Configuration, Values } from "../cib/configuration.js";
import { readOption } from "../cib/options/option.js";
import { ALERT_META } from "../cib/options/registry.js";
import { executionStatus, type FencingRecord, type OperationRecord } from "../cib/status.js";
import type { JournalEvent } from "../journal/event.js";
import { describeProbeState } from "../journal/serving-text.js";
import type { Receipt } from "../journal/verdict-message.js";
import type { Millis } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import { describeExitCode } from "../model/ocf.js";

export type AlertEvent =
  | {
      readonly kind: "node";
      readonly node: NodeName;
      readonly nodeId: number | undefined;
      readonly state: "member" | "lost";
    }
  | { readonly kind: "fencing"; readonly record: FencingRecord }
  | { readonly kind: "resource"; readonly node: NodeName; readonly record: OperationRecord }
  | Extract<JournalEvent, { kind: "check" | "address-probe" }>
  /** The backends of the proxy `resource` that fail their clients on `node` have changed. Each of `failures` is a clause. */
  | {
      readonly kind: "backends";
      readonly node: NodeName;
      readonly resource: string;
      readonly failures: readonly string[];
    }
  | { readonly kind: "attribute"; readonly node: NodeName; readonly name: string; readonly value: string };

export interface AlertRun {
  readonly alert: string;
  /** A secret, because it can be the URL of a webhook. Messages use `label`. */
  readonly recipient: string;
  /** The alert's id and the recipient's position, as in "pager to recipient 2". */
  readonly label: string;
  readonly user: string;
  /** The same for events that an agent can be expected to treat alike. */
  readonly topic: string;
  readonly path: string;
  readonly timeoutMs: Millis;
  /** Wall-clock time of the event in milliseconds. `timestampFormat` is a date(1) format. */
  readonly time: number;
  readonly timestampFormat: string;
  readonly environment: Values;
  /** Present if the run delivers a message about the verdict. */
  readonly receipt?: Receipt;
}

export interface AlertContext {
  readonly cluster: string;
  readonly configuration: Configuration;
  /** The time of the event, in milliseconds since 1970. */
  readonly time: number;
  /** The Quorate version. */
  readonly version: string;
  /** The sequence number of the previous alert on this node. */
  readonly sequence: number;
  /** The value of `QUORATE_ALERT_ONCE`. */
  readonly once: boolean;
}

export const TEST_TOPIC = "test";
export const VERDICT_TOPIC = "verdict";

const SUBJECTS: Readonly<Record<AlertEvent["kind"], AlertSubject>> = {
  node: "nodes",
  fencing: "fencing",
  resource: "resources",
  check: "resources",
  backends: "resources",
  "address-probe": "resources",
  attribute: "attributes",
};
/** Agents that were written for Pacemaker know no other kind, so checks, backends and address probes appear as operations. */
const AS_OPERATION: Values = { kind: "resource", interval: "0", status: "0", target_rc: "0" };
const NO_RECIPIENT: AlertRecipient = { value: "", attributes: {}, meta: {} };

/** Returns one agent invocation for each recipient of each enabled alert that selects the event. */
export function alertRuns(alerts: readonly Alert[], event: AlertEvent, context: AlertContext): readonly AlertRun[] {
  const fields = eventFields(event);
  const topic = [fields.kind, fields.rsc, fields.task, fields.rc ?? fields.desc, context.once].join(" ");
  const recipients = alerts.filter((alert) => selectsEvent(alert, event)).flatMap(enabledRecipients);
  return buildRuns(recipients, fields, topic, context);
}

/**
 * Returns the runs of `crm alert test`, whatever the alerts select. A test is a node event, because agents ignore
 * unknown kinds.
 */
export function testAlertRuns(alerts: readonly Alert[], node: NodeName, context: AlertContext): readonly AlertRun[] {
  const fields = { kind: "node", node, desc: "sending a test alert" };
  return buildRuns(alerts.flatMap(enabledRecipients), fields, TEST_TOPIC, context);
}

/**
 * Returns the enabled recipients of an alert, each with its position (from 1) and its effective meta-attributes. An
 * alert without recipients has one whose value is empty.
 */
export function enabledRecipients(alert: Alert) {
  return (alert.recipients.length > 0 ? alert.recipients : [NO_RECIPIENT])
    .map((recipient, index) => ({ alert, recipient, position: index + 1, meta: { ...alert.meta, ...recipient.meta } }))
    .filter(({ meta }) => readOption(ALERT_META, meta, "enabled"));
}

export type EnabledRecipient = ReturnType<typeof enabledRecipients>[number];

/** Returns one run for each recipient. Each of `fields` becomes a variable `CRM_alert_NAME`. */
export function buildRuns(
  recipients: readonly EnabledRecipient[],
  fields: Values,
  topic: string,
  context: AlertContext,
): AlertRun[] {
  return recipients.map(({ alert, recipient, position, meta }, index) => ({
    alert: alert.id,
    recipient: recipient.value,
    label: recipient === NO_RECIPIENT ? alert.id : `${alert.id} to recipient ${position}`,
    user: readOption(ALERT_META, alert.meta, "user"),
    topic,
    path: alert.path,
    timeoutMs: readOption(ALERT_META, meta, "timeout"),
    time: context.time,
    timestampFormat: readOption(ALERT_META, meta, "timestamp-format"),
    environment: {
      ...alert.attributes,
      ...recipient.attributes,
      ...serviceVariables(context.configuration, alert, recipient),
      QUORATE_ALERT_CLUSTER: context.cluster,
      ...(topic === TEST_TOPIC && { QUORATE_ALERT_TEST: "yes" }),
      QUORATE_ALERT_ONCE: context.once ? "yes" : "no",
      ...alertVariables({
        version: context.version,
        node_sequence: String(context.sequence + index + 1),
        ...(recipient === NO_RECIPIENT ? {} : { recipient: recipient.value }),
        ...fields,
      }),
    },
  }));
}

/** Tells our agents which resource stands for their attribute `service`, because operations name only primitives. */
function serviceVariables(configuration: Configuration, alert: Alert, recipient: AlertRecipient): Values {
  const service = recipient.attributes.service ?? alert.attributes.service;
  const primitive = service && ownAgentOf(alert) && findLeadingPrimitive(configuration, service);
  return primitive ? { QUORATE_ALERT_RESOURCE: primitive } : {};
}

/** Exports each field as both `CRM_alert_NAME` and the legacy `CRM_notify_NAME`. */
export function alertVariables(fields: Values): Values {
  const withPrefix = (prefix: string) =>
    Object.entries(fields).map(([name, value]) => [`${prefix}${name}`, value] as const);
  return Object.fromEntries([...withPrefix("CRM_alert_"), ...withPrefix("CRM_notify_")]);
}

/** Returns a one-line summary of the event. */
export function describeEvent(event: AlertEvent): string {
  const { node = "", desc = "", task, rsc } = eventFields(event);
  switch (event.kind) {
    case "node":
      return `${node} is now ${desc}`;
    case "fencing":
      return desc;
    case "resource":
    case "check":
    case "backends":
    case "address-probe":
      return `${task} of ${rsc} on ${node}: ${desc}`;
    case "attribute":
      return `${event.name} of ${node} is now ${JSON.stringify(event.value)}`;
  }
}

function selectsEvent(alert: Alert, event: AlertEvent): boolean {
  if (!subjectsOf(alert).includes(SUBJECTS[event.kind])) return false;
  return event.kind !== "attribute" || (alert.selectAttributes?.includes(event.name) ?? true);
}

function eventFields(event: AlertEvent): Values {
  const { kind } = event;
  switch (kind) {
    case "node": {
      const { node, nodeId, state } = event;
      return { kind, node, desc: state, ...(nodeId === undefined ? {} : { nodeid: String(nodeId) }) };
    }
    case "fencing": {
      const { target, action, state } = event.record;
      const rc = state === "succeeded" ? "0" : "1";
      return { kind, node: target, task: action, rc, desc: describeFencing(event.record) };
    }
    case "resource":
      return { kind, node: event.node, ...operationFields(event.record) };
    case "check": {
      const { node, check, isPassing, hasStopped, reason } = event;
      const result = isPassing
        ? { rc: "0", desc: hasStopped ? "stopped" : "passing" }
        : { rc: "1", desc: `failing: ${reason}` };
      return { ...AS_OPERATION, node, rsc: check, task: kind, ...result };
    }
    case "backends": {
      const { node, resource, failures } = event;
      const result =
        failures.length > 0 ? { rc: "1", desc: `failing: ${failures.join("; ")}` } : { rc: "0", desc: "passing" };
      return { ...AS_OPERATION, node, rsc: resource, task: kind, ...result };
    }
    case "address-probe": {
      const rc = event.failures.length > 0 ? "1" : "0";
      return { ...AS_OPERATION, node: event.node, rsc: event.service, task: kind, rc, desc: describeProbeState(event) };
    }
    case "attribute":
      return { kind, node: event.node, attribute_name: event.name, attribute_value: event.value };
  }
}

function describeFencing({ target, action, origin, delegate, state, progress }: FencingRecord): string {
  const delegateClause = delegate === "" ? "" : ` by ${delegate}`;
  const result = state === "succeeded" ? "OK" : progress || "failed";
  return `Operation ${action} of ${target}${delegateClause} for ${origin}: ${result}`;
}

function operationFields(record: OperationRecord): Values {
  const { resource, operation, interval, outcome, rc, expectedRc, execMs } = record;
  const descriptions = {
    complete: describeExitCode(rc),
    "timed-out": "Timed Out",
    "not-run": "Error",
    pending: "pending",
  };
  return {
    rsc: resource,
    task: operation,
    interval: String(interval),
    desc: descriptions[outcome],
    status: String(executionStatus(record)),
    rc: String(rc),
    target_rc: String(expectedRc),
    exec_time: String(execMs),
  };
}
