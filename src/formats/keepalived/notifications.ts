/**
 * Translates notify scripts to promotable clones of ocf:quorate:notify, and e-mail notifications to alerts.
 *
 * Scripts become resources because alerts are cluster-wide, and cannot tell BACKUP from FAULT.
 */
import type { Primitive, Values } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { INFINITY } from "../../core/model/score.js";
import { defined } from "../common/defined.js";
import type { ImportBuilder } from "./builder.js";
import { noteCommandDifferences } from "./commands.js";
import { definitionsByNode, type FailoverUnit } from "./failover-units.js";
import type { Placement, PlacementContext } from "./placement.js";
import { monitorOperation } from "./rules.js";
import { shellCommand } from "./script-analysis.js";
import { type Instance, isEnabled, type NotifyScript, type SyncGroup } from "./settings.js";

const NOTIFY_AGENT = { class: "ocf", provider: "quorate", type: "notify" } as const;

/** An instance or a sync group, as each node defines it. */
type Subject = ReadonlyMap<NodeName, Instance | SyncGroup>;

/** Adds a clone for each instance and sync group that has scripts. It is promoted where `resource` runs. */
export function addNotifiers(
  unit: FailoverUnit,
  resource: ResourceId,
  placement: Placement,
  context: PlacementContext,
): void {
  const subjects: readonly Subject[] = [
    ...unit.routers.map((router) => new Map(router.map(({ settings, instance }) => [settings.node, instance]))),
    new Map(unit.routers.flat().flatMap(({ settings, group }) => (group ? [[settings.node, group]] : []))),
  ];
  for (const subject of subjects) {
    const owners = [...subject.values()];
    const owner = owners.find(({ notify }) => notify.length > 0);
    const from = owner?.notify[0]?.from;
    if (!owner || !from) continue;
    const { builder } = context;
    const id = builder.uniqueId(`${owner.name}-notify`);
    const params = new Map(
      [...subject].map(([node, each]) => [node, notifyParams(each, faultConditions(unit, placement, node))]),
    );
    const child: Primitive = {
      kind: "primitive",
      id,
      agent: NOTIFY_AGENT,
      ...builder.paramsByNode(id, params),
      meta: optionsOf({ requires: "quorum" }),
      operations: [monitorOperation("2", { role: "Unpromoted" }), monitorOperation("10", { role: "Promoted" })],
    };
    const clone = builder.addClone(child, { promotable: "true" }, from);
    if (!context.isSingleFile) builder.restrictToNodes(clone, [...subject.keys()], from);
    followResource(clone, resource, from, builder);
    for (const script of owners.flatMap(({ notify }) => notify)) noteDifferences(script, placement, context);
  }
}

function followResource(
  clone: ResourceId,
  resource: ResourceId,
  from: NotifyScript["from"],
  builder: ImportBuilder,
): void {
  const id = builder.uniqueId(`${clone}-with-${resource}`);
  builder.addConstraint(
    { kind: "colocation", id, resource: clone, role: "Promoted", with: resource, score: INFINITY, influence: false },
    from,
  );
  builder.addStartOrder(`${clone}-after-${resource}`, resource, clone, "promote", from);
}

/** Returns the value of the agent's parameter `checks`. */
function faultConditions(unit: FailoverUnit, placement: Placement, node: NodeName): string {
  const addresses =
    definitionsByNode(unit)
      .get(node)
      ?.flatMap(({ instance }) => instance.addresses) ?? [];
  const checks = placement.mandatoryChecks(node).map(({ attribute, value }) => `${attribute}=${value}`);
  return [...checks, ...new Set(addresses.map(({ nic }) => `link:${nic}`))].join(" ");
}

function notifyParams(owner: Instance | SyncGroup, checks: string): Values {
  const commands = owner.notify.flatMap(({ event, command, user }) => [
    [event, shellCommand(command)],
    [`${event}_user`, user],
  ]);
  const argumentParams =
    "priority" in owner
      ? { subject: `INSTANCE ${owner.name}`, priority: String(owner.priority) }
      : { subject: `GROUP ${owner.name}` };
  return {
    ...Object.fromEntries(commands),
    ...(owner.notify.some(({ event }) => event === "any") && argumentParams),
    ...(checks !== "" && { checks }),
  };
}

function noteDifferences(
  { event, command, user, from }: NotifyScript,
  { hasWeights }: Placement,
  { builder, readScript }: PlacementContext,
): void {
  noteCommandDifferences(command, from, builder, readScript);
  if (event === "any" && hasWeights)
    builder.addDifference(from, "passes the priority with the weights of checks", "passes it without");
  if (event === "any" || event === "backup")
    builder.addDifference(from, "reports only STOP when it stops on the master", "reports BACKUP first");
  if (/(^| )root(:|$)/.test(user)) {
    const message = "assuming that only root can modify the program and its folders; Quorate runs no other as root";
    builder.addNote("assumed", from, message);
  }
}

/**
 * Adds an alert that sends mail in place of `smtp_alert`, if the unit uses that. `address` is the resource whose start
 * corresponds to becoming MASTER. `alertAgents` is the directory of the agents.
 */
export function addMailAlert(
  unit: FailoverUnit,
  address: ResourceId,
  builder: ImportBuilder,
  alertAgents: string,
): void {
  const senders = unit.routers
    .flat()
    .flatMap(({ settings: { mail }, instance, group }) =>
      [instance.smtpAlert ?? mail.alert, group?.smtpAlert].flatMap((from) =>
        from && isEnabled(from) ? [{ mail, from }] : [],
      ),
    );
  for (const { mail, from } of senders)
    if (mail.to.length === 0) builder.addNote("ineffective", from, "has no effect: notification_email is not set");
  const first = senders.find(({ mail }) => mail.to.length > 0);
  if (!first) return;
  const { to, sender, server } = first.mail;
  const attributes: Values = defined({ service: address, email_sender: sender, smtp_server: server });
  const recipients = to.map(({ keyword: value }) => ({ value, attributes: {}, meta: {} }));
  const id = builder.uniqueId(`${unit.name}-mail`);
  // keepalived sends its mail as root, whatever `script_user` says.
  builder.addAlert(
    { id, path: `${alertAgents}/mail`, select: ["resources"], attributes, meta: { user: "root" }, recipients },
    first.from,
  );
  builder.addDifference(
    first.from,
    "mails every change of state, with each node's own mail settings",
    "mails a different text when the address starts, stops or fails, with this file's recipients, sender and server",
  );
}
