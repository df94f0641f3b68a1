/**
 * Translates notify scripts and e-mail notifications to alerts.
 *
 * A script that starts or stops keepalived, or a program that the cluster now manages, is dropped.
 */
import type { Values } from "../../core/cib/configuration.js";
import type { ResourceId } from "../../core/model/names.js";
import { defined } from "../common/defined.js";
import type { Draft } from "./builder.js";
import type { Unit } from "./failover-units.js";
import type { Program, ReadScript } from "./programs.js";
import { startsProgram, stops } from "./script-analysis.js";
import { isOn } from "./settings.js";
import type { Statement } from "./statements.js";

/** Maps each keyword to the corresponding attribute of alert-agents/notify. */
const STATES: ReadonlyMap<string, string> = new Map([
  ["notify_master", "master"],
  ["notify_backup", "backup"],
  ["notify_fault", "fault"],
  ["notify", "any"],
]);

export interface Notifying {
  readonly readScript: ReadScript;
  /** The directory of Quorate's alert agents. */
  readonly alertAgents: string;
}

/** `address` is the resource whose start corresponds to becoming MASTER. `programs` are the services that it tracks. */
export function addAlerts(
  unit: Unit,
  address: ResourceId,
  programs: readonly Program[],
  draft: Draft,
  { readScript, alertAgents }: Notifying,
): void {
  const commands = new Map<string, Statement>();
  for (const each of notifyingParts(unit).flatMap(({ notify }) => notify)) {
    const script = readScript(each.values.join(" "), each.at.file);
    if (each.keyword === "notify_stop")
      draft.remark("needless", each, "a node that is stopped tells that it is BACKUP");
    else if (script !== undefined && isDoneByCluster(script, programs)) {
      draft.remark("needless", each, "was read: it starts or stops what the cluster starts and stops itself now");
    } else takeFirst(commands, each, draft);
  }
  const [first] = commands.values();
  if (first) {
    const told = [...commands].map(([keyword, { values }]) => [STATES.get(keyword) ?? keyword, values.join(" ")]);
    const attributes = { service: address, ...Object.fromEntries(told) };
    const id = draft.id(`${unit.name}-notify`);
    draft.alert(
      { id, path: `${alertAgents}/notify`, select: ["resources"], attributes, meta: {}, recipients: [] },
      first,
    );
    for (const [keyword, from] of commands)
      draft.from(["alerts", id, "attributes", STATES.get(keyword) ?? keyword], from);
    draft.remark("needless", first, "runs as hacluster, the user of alerts: what needs root must be allowed to it");
  }
  addMail(unit, address, draft, alertAgents);
}

/** The sync groups and instances of a unit. Both can have notify scripts. */
function notifyingParts({ parts, groups }: Unit) {
  return [...groups.map(([, group]) => group), ...parts.map(({ instance }) => instance)];
}

function isDoneByCluster(script: string, programs: readonly Program[]): boolean {
  const manages = ({ name }: Program) => startsProgram(script, name) || stops(script, name);
  return stops(script, "keepalived") || programs.some(manages);
}

/** Alerts are cluster-wide, so the first node's command is used for all nodes. */
function takeFirst(commands: Map<string, Statement>, each: Statement, draft: Draft): void {
  const before = commands.get(each.keyword);
  if (!before) commands.set(each.keyword, each);
  else if (before.values.join(" ") !== each.values.join(" "))
    draft.remark("lost", each, `all nodes run the same: \`${before.values.join(" ")}\``);
}

function addMail(unit: Unit, address: ResourceId, draft: Draft, alertAgents: string): void {
  const part = unit.parts.find(({ machine }) => machine.mail.to.length > 0);
  const asking = notifyingParts(unit).flatMap(({ smtpAlert }) => smtpAlert ?? []);
  const from = asking.find(isOn) ?? (asking.length === 0 ? part?.machine.mail.alert : undefined);
  if (!from) return;
  if (!part) {
    draft.remark("mistake", from, "has nobody to write to: notification_email is missing");
    return;
  }
  const { to, sender, server } = part.machine.mail;
  const attributes: Values = defined({ service: address, email_sender: sender, smtp_server: server });
  const recipients = to.map(({ keyword: value }) => ({ value, attributes: {}, meta: {} }));
  const id = draft.id(`${unit.name}-mail`);
  draft.alert({ id, path: `${alertAgents}/mail`, select: ["resources"], attributes, meta: {}, recipients }, from);
}
