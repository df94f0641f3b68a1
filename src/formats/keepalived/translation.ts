/**
 * Translates the keepalived.conf files of all nodes to one equivalent cluster configuration.
 *
 * Each instance or sync group becomes a group of addresses. Priorities become scores (election.ts), tracked checks
 * become resources and rules (checks.ts, placement.ts), and notify scripts become resources (notifications.ts). Virtual
 * servers stay as they are (lvs.ts). Whatever would behave differently gets a note.
 */

import type { Configuration, Values } from "../../core/cib/configuration.js";
import { DEFAULT_QUORUM, type MembershipConfig } from "../../core/cib/membership/membership-config.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import type { NodeName } from "../../core/model/names.js";
import { shellLine } from "../../core/model/shell.js";
import { defined } from "../common/defined.js";
import type { ImportNote } from "../common/import-notes.js";
import type { Problem } from "../common/problem.js";
import type { ImportSources } from "../common/source-comments.js";
import { checkId, vipId } from "../setups/objects.js";
import { DEFAULT_NAMES } from "../setups/options.js";
import { addressMembers } from "./addresses.js";
import { type GroupMember, ImportBuilder } from "./builder.js";
import { CheckResources } from "./checks.js";
import { DisabledScripts, type InspectScript } from "./disabled-scripts.js";
import { type FailoverUnit, findFailoverUnits } from "./failover-units.js";
import { checkKeywords } from "./keywords.js";
import { addLvs, type ImportedFile, LVS_FILE, type NodeStatements, TAKEOVER_LVS_FILE } from "./lvs.js";
import { addMailAlert, addNotifiers } from "./notifications.js";
import { Placement, type PlacementContext } from "./placement.js";
import { addManagedProxy, trackedProxy } from "./programs.js";
import { routeMembers } from "./routes.js";
import { monitorOperation } from "./rules.js";
import { RunningProxy } from "./running-proxy.js";
import type { ReadScript } from "./script-analysis.js";
import { type NodeSettings, readSettings } from "./settings.js";
import { type ReadingContext, readStatements, type Statement, type TextFile } from "./statements.js";

export interface NodeFile extends TextFile {
  readonly node: NodeName;
  /** keepalived runs with `--vrrp`, and so ignores the virtual servers. */
  readonly isVrrpOnly?: boolean;
}

export interface ImportContext {
  readonly readScript: ReadScript;
  /** Absent if the nodes cannot be asked, in which case every script is imported. */
  readonly inspectScript?: InspectScript;
  /** The directory of Quorate's alert agents. */
  readonly alertAgents: string;
  /** The cluster is known to have a witness or more than two nodes. */
  readonly needsMajority?: boolean;
  readonly include: ReadingContext["include"];
  /**
   * For a takeover: the proxy that the caller adds to the configuration, or `none` if it stays outside the cluster. If
   * absent, the import adds HAProxy where that is safe.
   */
  readonly proxy?: string;
  /** The user has named `proxy`. If no unit tracks it, all of them then use it. */
  readonly isProxyChosen?: boolean;
}

export interface ImportedCluster {
  readonly configuration: Configuration;
  /** Present if every file names its node's address. */
  readonly membership?: MembershipConfig;
  /** The managed files that the configuration needs. */
  readonly files: readonly ImportedFile[];
  readonly sources: ImportSources;
  readonly notes: readonly ImportNote[];
  /** Syntax errors, and scripts that the cluster would not run. If there are any, the configuration is incomplete. */
  readonly problems: readonly Problem[];
  /** The resource of each instance or sync group, and whether it needs `ImportContext.proxy`. */
  readonly units: readonly { readonly id: string; readonly usesProxy: boolean }[];
  /** A notify script that controls `ImportContext.proxy`. */
  readonly proxyScript?: Statement;
  /** The entries of all `unicast_peer` blocks. */
  readonly peers: readonly Statement[];
}

export function importKeepalived(files: readonly NodeFile[], context: ImportContext): ImportedCluster {
  const problems: Problem[] = [];
  const builder = new ImportBuilder(
    new Map(files.map(({ file, node }) => [file, files.length > 1 ? node : baseName(file)])),
  );
  const parsed: NodeStatements[] = [];
  const proxy =
    context.proxy && context.proxy !== "none"
      ? new RunningProxy(context.proxy, builder, context.readScript)
      : undefined;
  const scripts = context.inspectScript && new DisabledScripts(context.inspectScript, builder);
  const nodes = files.map((file) => {
    const statements = readStatements(file, {
      node: file.node,
      allNodes: files.map(({ node }) => node),
      include: context.include,
      isInUse: context.proxy !== undefined,
      onNote: (note) => builder.notes.push(note),
      reportError: (at, message, hint) => problems.push({ ...at, message, ...defined({ hint }) }),
    });
    if (!file.isVrrpOnly) parsed.push({ node: file.node, statements });
    builder.notes.push(...checkKeywords(statements));
    const written = readSettings(statements, file.node, (note) => builder.notes.push(note));
    const effective = scripts?.remove(written) ?? written;
    const settings = proxy?.removeChecks(effective) ?? effective;
    problems.push(...(scripts?.findUnprotected(settings) ?? []));
    return settings;
  });
  const { readScript, alertAgents, needsMajority } = context;
  const units = findFailoverUnits(nodes, builder);
  const addressOwners = new Map<string, string>();
  const tracking = proxy?.trackingUnits(units) ?? [];
  const served = proxy && context.isProxyChosen && tracking.length === 0 ? units : tracking;
  // A takeover gives the resources the ids that `crm setup` uses. The checks of several units may be shared.
  const isOneAddressSetup = context.proxy === "none" && units.length === 1;
  const named = (unit: FailoverUnit) => {
    if (unit === served[0]) return asSetup(unit, DEFAULT_NAMES["load-balancer"]);
    if (context.proxy === undefined || served.includes(unit)) return unit;
    return asSetup(unit, isOneAddressSetup ? DEFAULT_NAMES.address : unit.name);
  };
  const checks = new CheckResources(builder, readScript, (name, index) =>
    isOneAddressSetup ? checkId(DEFAULT_NAMES.address, index) : name,
  );
  // A single file of an import stands for all nodes, whereas a takeover knows where keepalived runs.
  const isSingleFile = nodes.length === 1 && context.proxy === undefined;
  const placementContext = { builder, checks, readScript, isSingleFile };
  const unitsById = new Map(
    units.map((unit) => [addUnit(named(unit), addressOwners, placementContext, alertAgents), unit]),
  );
  for (const unit of units.filter(hasNoAddress))
    suggestProvider(unit, served.includes(unit) ? context.proxy : trackedProxy(unit), builder);
  if (!isSingleFile) checks.restrictToTrackingNodes();
  if (context.proxy === undefined) addManagedProxy(nodes, unitsById, builder, readScript);
  const managedFiles = addLvs(parsed, [...unitsById.keys()], builder, context.proxy ? TAKEOVER_LVS_FILE : LVS_FILE);
  if (units[0]) noteQuorum(units[0], needsMajority || nodes.length > 2, builder);
  const configuration = builder.build(nodes.length);
  return {
    configuration,
    files: managedFiles,
    sources: builder.sources,
    notes: builder.notes,
    problems,
    units: [...unitsById].map(([id, unit]) => ({ id, usesProxy: served.includes(unit) })),
    peers: nodes.flatMap(({ peers }) => peers),
    ...defined({ membership: inferMembership(nodes), proxyScript: proxy?.findControllingScript(nodes) }),
  };
}

/** Names the unit like the address of the set-up `name`. */
function asSetup(unit: FailoverUnit, name: string): FailoverUnit {
  return { ...unit, name: vipId(name, unit.routers[0]?.[0].instance.addresses[0]?.ip.includes(":") ? 6 : 4) };
}

/** Returns the id of the unit's resource. */
function addUnit(
  unit: FailoverUnit,
  addressOwners: Map<string, string>,
  context: PlacementContext,
  alertAgents: string,
): string {
  const { builder } = context;
  const placement = new Placement(unit, context);
  const members = [
    ...unit.routers.flatMap((router) => addressMembers(router, addressOwners, builder)),
    ...unit.routers.flatMap((router) => routeMembers(router, builder)),
  ];
  const meta: Values = placement.stickiness > 0 ? { "resource-stickiness": String(placement.stickiness) } : {};
  const [id, address] = builder.addGroup(
    unit.name,
    members.length > 0 ? members : [placeholder(unit)],
    meta,
    unit.from,
  );
  placement.addConstraints(id);
  addNotifiers(unit, id, placement, context);
  addMailAlert(unit, address, builder, alertAgents);
  return id;
}

/**
 * Returns a Dummy resource for a failover unit that has no addresses. An instance without addresses still elects a
 * master, whose notify script may move a cloud address.
 */
function placeholder({ name, from }: FailoverUnit): GroupMember {
  const agent = { class: "ocf", provider: "quorate", type: "Dummy" } as const;
  const operations = [monitorOperation("10")];
  return {
    name,
    from,
    primitive: { kind: "primitive", agent, params: [], meta: optionsOf({ requires: "quorum" }), operations },
  };
}

function hasNoAddress({ routers }: FailoverUnit): boolean {
  return routers.flat().every(({ instance }) => instance.addresses.length === 0);
}

/** Names the set-up that can replace a unit whose notify script calls a provider. `proxy` is the one that it tracks. */
function suggestProvider({ from }: FailoverUnit, proxy: string | undefined, builder: ImportBuilder): void {
  const setup = proxy ? ["load-balancer", "--vip", "ADDRESS", "--proxy", proxy] : ["address", "--vip", "ADDRESS"];
  builder.addNote(
    "unneeded",
    from,
    "has no address; if a notify script moves one through a provider's API, nothing repairs a call that fails or comes late. " +
      `To let the cluster make these calls, replace this instance's resources with \`crm setup ${shellLine(setup)} --provider hetzner\`, ` +
      'or name your own driver; see "Replace the script" in docs/how-to/migrate-from-keepalived.md',
  );
}

function noteQuorum({ from }: FailoverUnit, needsMajority: boolean, builder: ImportBuilder): void {
  const majority = "stops all addresses on a node without quorum, such as the last of three";
  if (needsMajority) builder.addDifference(from, "serves as long as any one node is up", majority);
  else
    builder.addNote(
      "unneeded",
      from,
      `one of two nodes serves alone, as in keepalived; with a witness or a third node, Quorate ${majority}`,
    );
}

/** Returns undefined unless there are several nodes and the addresses of all are known. */
function inferMembership(allSettings: readonly NodeSettings[]): MembershipConfig | undefined {
  const nodes = allSettings.flatMap(({ node, address }, index) =>
    address === undefined ? [] : [[node, { id: index + 1, addresses: [address], votes: 1 }] as const],
  );
  const twoNode = nodes.length === 2;
  const quorum = { ...DEFAULT_QUORUM, twoNode, waitForAll: twoNode };
  return nodes.length > 1 && nodes.length === allSettings.length
    ? { nodes: Object.fromEntries(nodes), quorum }
    : undefined;
}

function baseName(file: string): string {
  return file.replace(/^.*\//, "");
}
