/** The part of `crm configure import` that deals with the running resources in a CIB that Pacemaker has saved. */
import type { Configuration, Values } from "../../../core/cib/configuration.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { findTicket } from "../../../core/cib/tickets.js";
import {
  forecastTakeover,
  type KeptPlacement,
  keepPlacement,
  lastingAttributes,
  stateAfterProbes,
} from "../../../core/impact/imported-placement.js";
import { parseBoolean } from "../../../core/model/boolean.js";
import type { NodeName } from "../../../core/model/names.js";
import { formatScore } from "../../../core/model/score.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { transitionSummary } from "../../../core/scheduler/explain/summary.js";
import { readCib } from "../../../formats/cib-xml/reader.js";
import { unsafe, usageError } from "../../common/command-error.js";
import { documentState } from "../../operations/backends/file-state.js";
import { reportDeclined, type Session } from "../../operations/session.js";
import { stageChange } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { loadText } from "./load.js";
import { type ReadOptions, readConfiguration } from "./reader.js";

const NOTHING_RUNS = "the CIB shows no running resource";
const CHOICES = "add --keep-placement to leave running resources where they are, or --allow-moves to accept this";

/** The cluster that the CIB describes, with the configuration that was read from it. Undefined if nothing runs there. */
export function savedCluster(xml: string, configuration: Configuration): ClusterState | undefined {
  const saved = documentState(readCib(xml, ""));
  return stateAfterProbes({ ...saved, revision: { ...saved.revision, configuration } }, Date.now());
}

/** Returns the configuration to print. */
export async function previewCib(call: Invocation, xml: string, configuration: Configuration): Promise<Configuration> {
  const saved = savedCluster(xml, configuration);
  if (!saved) refusePlacementOptions(call, NOTHING_RUNS);
  return (saved && (await choosePlacement(call, saved))) ?? configuration;
}

/** Loads the CIB, and takes over the resources that it shows as running. */
export async function applyCib(call: Invocation, xml: string, readOptions: ReadOptions): Promise<number> {
  const { session } = call;
  const live = await session.pendingChanges.state();
  const { configuration, warnings } = await readConfiguration(xml, live, readOptions);
  const known = new Set(live.revision.configuration.resources.map(({ id }) => id));
  // The saved status is then out of date, and the change is predicted from the live one like any other.
  const isManaged = !isInMaintenance(live) && configuration.resources.some(({ id }) => known.has(id));
  const saved = isManaged ? undefined : savedCluster(xml, configuration);
  if (!saved) {
    refusePlacementOptions(call, isManaged ? "this cluster already manages the resources" : NOTHING_RUNS);
    return loadText(call, xml, readOptions);
  }
  for (const warning of warnings) session.warn(warning);
  const chosen = await choosePlacement(call, saved);
  if (!chosen) return reportDeclined(session);
  if (session.isLive && !(await restoreStatus(session, saved, live))) return reportDeclined(session);
  return stageChange(call, live, chosen, [], true);
}

function refusePlacementOptions({ options }: Invocation, reason: string): void {
  if (options.keepPlacement || options.allowMoves)
    throw usageError(`omit --keep-placement and --allow-moves, because ${reason}`);
}

/** Returns false if a part cannot be restored and the user declines to continue. */
async function restoreStatus(session: Session, saved: ClusterState, live: ClusterState): Promise<boolean> {
  const { restorable, lost } = missingStatus(saved, live);
  for (const line of lost) session.warn(line);
  if (lost.length > 0 && !(await session.confirm("Do you want to continue, although resources may stop or move")))
    return false;
  // A dry run would end at the first request, before it has shown the configuration.
  for (const { node, set } of session.options.dryRun ? [] : restorable) {
    await session.request({ kind: "set-status-attributes", node, set, remove: [] });
    session.info(`restored the transient attributes of ${node}: ${Object.keys(set).join(", ")}`);
  }
  return true;
}

/**
 * Shows what Quorate would change in the saved cluster, and offers to prevent it. Returns the configuration to use, or
 * undefined if the user declines. With --apply, throws CommandError if consent is needed and cannot be asked for.
 */
async function choosePlacement(call: Invocation, saved: ClusterState): Promise<Configuration | undefined> {
  const { session, options } = call;
  if (options.keepPlacement && options.allowMoves)
    throw usageError("--keep-placement and --allow-moves cannot be combined");
  const { configuration } = saved.revision;
  if (
    !showChanges(session, saved, configuration, "once it manages the resources, Quorate would change the placement")
  ) {
    session.info("Quorate would leave every resource as it is");
    return configuration;
  }
  if (options.allowMoves) return configuration;
  const { yes, no, force, dryRun } = session.options;
  if (!options.keepPlacement && !options.apply) {
    session.info(CHOICES);
    return configuration;
  }
  if (!options.keepPlacement && !(yes || no || force || dryRun || session.terminal.isTty))
    throw unsafe(`nothing was changed: ${CHOICES}`);
  const kept = keepPlacement(saved, configuration, Date.now());
  if (kept.pins.length > 0) {
    for (const pin of kept.pins) session.info(`to keep the placement: ${formatPin(pin)}`);
    if (options.keepPlacement || (await session.confirm("Do you want to add these settings"))) {
      if (!showChanges(session, saved, kept.configuration, "these changes remain")) return kept.configuration;
      return (await acceptsChanges(call)) ? kept.configuration : undefined;
    }
  } else session.info("these changes only start resources, or follow from mandatory constraints, so they remain");
  return (await acceptsChanges(call)) ? configuration : undefined;
}

async function acceptsChanges({ session, options }: Invocation): Promise<boolean> {
  return !options.apply || session.confirm("Do you want to apply the configuration despite these changes");
}

/** Returns false, and prints nothing, if there are none. */
function showChanges(session: Session, saved: ClusterState, configuration: Configuration, heading: string): boolean {
  const { runs, changes } = forecastTakeover(saved, configuration, Date.now());
  if (changes.length === 0) return false;
  session.warn(`${heading}:`);
  for (const line of runs.flatMap((run) => transitionSummary(run, { why: true }))) session.terminal.printError(line);
  return true;
}

function formatPin(pin: KeptPlacement["pins"][number]): string {
  if (pin.kind === "meta") return `meta ${pin.name}=${pin.value} on ${pin.resource}`;
  return `location ${pin.id} ${pin.resource}${pin.role ? ` role=${pin.role}` : ""} ${formatScore(pin.score)}: ${pin.node}`;
}

/** The parts of the saved status that the placement depends on, and that the live cluster lacks. */
interface MissingStatus {
  readonly restorable: readonly { readonly node: NodeName; readonly set: Values }[];
  /** Describes each part that cannot be restored. */
  readonly lost: readonly string[];
}

/**
 * A promoted instance without its score would be demoted. The saved scores are current only if Pacemaker was in
 * maintenance mode, and so has changed no role since. Tickets are never restored: another site may hold them by now.
 */
function missingStatus(saved: ClusterState, live: ClusterState): MissingStatus {
  const restorable: { node: NodeName; set: Values }[] = [];
  const lost: string[] = [];
  for (const [node, status] of Object.entries(saved.status.nodes)) {
    const present = live.status.nodes[node];
    const missing = Object.entries(lastingAttributes(status)).filter(([name]) => !present?.attributes[name]);
    if (status.state !== "member") continue;
    if (present?.state !== "member")
      lost.push(`${node} is not online, but it was under Pacemaker: start Quorate there`);
    else if (missing.length === 0) continue;
    else if (isInMaintenance(saved)) restorable.push({ node, set: Object.fromEntries(missing) });
    else {
      const names = missing.map(([name]) => name).join(", ");
      lost.push(`the attributes of ${node} (${names}) are not restored: save the CIB in maintenance mode`);
    }
  }
  for (const [name, { granted }] of Object.entries(saved.status.tickets ?? {})) {
    if (granted && !findTicket(live.status.tickets, name)?.granted)
      lost.push(`the ticket ${name} is no longer granted: grant it again before maintenance mode ends`);
  }
  return { restorable, lost };
}

function isInMaintenance({ revision }: ClusterState): boolean {
  return parseBoolean(effectiveValues(revision.configuration.properties)["maintenance-mode"] ?? "") === true;
}
