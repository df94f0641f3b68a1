/**
 * Translates notify scripts and e-mail notifications to alerts.
 *
 * A script that starts or stops keepalived, or a program that the cluster now manages, is dropped.
 */
import type { Values } from "../../core/cib/configuration.js";
import type { ResourceId } from "../../core/model/names.js";
import { defined } from "../common/defined.js";
import type { ImportBuilder } from "./builder.js";
import type { FailoverUnit } from "./failover-units.js";
import type { Program, ReadScript } from "./programs.js";
import { startsProgram, stopsProgram } from "./script-analysis.js";
import { isEnabled } from "./settings.js";
import type { Statement } from "./statements.js";

/** Maps each keepalived keyword to the corresponding attribute of alert-agents/notify. */
const NOTIFY_ATTRIBUTES: ReadonlyMap<string, string> = new Map([
  ["notify_master", "master"],
  ["notify_backup", "backup"],
  ["notify_fault", "fault"],
  ["notify", "any"],
]);

export interface AlertContext {
  readonly readScript: ReadScript;
  /** The directory of Quorate's alert agents. */
  readonly alertAgents: string;
}

/** `address` is the resource whose start corresponds to becoming MASTER. `programs` are the services that it tracks. */
export function addAlerts(
  unit: FailoverUnit,
  address: ResourceId,
  programs: readonly Program[],
  builder: ImportBuilder,
  { readScript, alertAgents }: AlertContext,
): void {
  const commands = new Map<string, Statement>();
  for (const statement of groupsAndInstances(unit).flatMap(({ notify }) => notify)) {
    const script = readScript(statement.values.join(" "), statement.at.file);
    if (statement.keyword === "notify_stop")
      builder.addNote("unneeded", statement, "not needed: a node that stops sends a BACKUP notification");
    else if (script !== undefined && isDoneByCluster(script, programs)) {
      builder.addNote(
        "unneeded",
        statement,
        "not needed: the script starts or stops a service that the cluster now manages",
      );
    } else keepFirstCommand(commands, statement, builder);
  }
  const [firstCommand] = commands.values();
  if (firstCommand) {
    const stateCommands = [...commands].map(([keyword, { values }]) => [
      NOTIFY_ATTRIBUTES.get(keyword) ?? keyword,
      values.join(" "),
    ]);
    const attributes = { service: address, ...Object.fromEntries(stateCommands) };
    const id = builder.uniqueId(`${unit.name}-notify`);
    builder.addAlert(
      { id, path: `${alertAgents}/notify`, select: ["resources"], attributes, meta: {}, recipients: [] },
      firstCommand,
    );
    for (const [keyword, source] of commands)
      builder.recordSource(["alerts", id, "attributes", NOTIFY_ATTRIBUTES.get(keyword) ?? keyword], source);
    builder.addNote(
      "unneeded",
      firstCommand,
      "the script now runs as user hacluster; grant that user any privileges that it needs",
    );
  }
  addMailAlert(unit, address, builder, alertAgents);
}

/** The sync groups and instances of a unit. Both can have notify scripts. */
function groupsAndInstances({ definitions, groups }: FailoverUnit) {
  return [...groups.map(([, group]) => group), ...definitions.map(({ instance }) => instance)];
}

function isDoneByCluster(script: string, programs: readonly Program[]): boolean {
  const isManagedByScript = ({ name }: Program) => startsProgram(script, name) || stopsProgram(script, name);
  return stopsProgram(script, "keepalived") || programs.some(isManagedByScript);
}

/** Alerts are cluster-wide, so the first node's command is used for all nodes. */
function keepFirstCommand(commands: Map<string, Statement>, statement: Statement, builder: ImportBuilder): void {
  const existing = commands.get(statement.keyword);
  if (!existing) commands.set(statement.keyword, statement);
  else if (existing.values.join(" ") !== statement.values.join(" "))
    builder.addNote(
      "unsupported",
      statement,
      `ignored: alerts are cluster-wide, so all nodes run \`${existing.values.join(" ")}\``,
    );
}

function addMailAlert(unit: FailoverUnit, address: ResourceId, builder: ImportBuilder, alertAgents: string): void {
  const definition = unit.definitions.find(({ settings }) => settings.mail.to.length > 0);
  const smtpAlerts = groupsAndInstances(unit).flatMap(({ smtpAlert }) => smtpAlert ?? []);
  const smtpAlert =
    smtpAlerts.find(isEnabled) ?? (smtpAlerts.length === 0 ? definition?.settings.mail.alert : undefined);
  if (!smtpAlert) return;
  if (!definition) {
    builder.addNote("ineffective", smtpAlert, "has no effect: notification_email is not set");
    return;
  }
  const { to, sender, server } = definition.settings.mail;
  const attributes: Values = defined({ service: address, email_sender: sender, smtp_server: server });
  const recipients = to.map(({ keyword: value }) => ({ value, attributes: {}, meta: {} }));
  const id = builder.uniqueId(`${unit.name}-mail`);
  builder.addAlert(
    { id, path: `${alertAgents}/mail`, select: ["resources"], attributes, meta: {}, recipients },
    smtpAlert,
  );
}
