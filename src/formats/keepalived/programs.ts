/**
 * Adds HAProxy as a resource if keepalived only watches its process. Its systemd unit restarts it after a crash, and so
 * does the cluster. The address does not wait for that restart or for the check, which otherwise still decides where it goes.
 */
import type { Primitive } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import type { ResourceId } from "../../core/model/names.js";
import { HOST_PROXIES } from "../../core/protocol/host-tasks.js";
import type { ImportBuilder } from "./builder.js";
import { commandText } from "./commands.js";
import type { FailoverUnit } from "./failover-units.js";
import { monitorOperation } from "./rules.js";
import { plainlyTestedProgram, type ReadScript } from "./script-analysis.js";
import type { Check, NodeSettings, TrackedCheck } from "./settings.js";

const PROGRAM = "haproxy";

/** Returns the program's name if the check does nothing but test whether that program is running. */
export function watchedProgram({ probe }: Check): string | undefined {
  if (probe.kind === "program") return probe.from.values.length === 1 ? probe.target : undefined;
  return probe.kind === "command" ? plainlyTestedProgram(probe.target) : undefined;
}

/** Returns whether the result of the check is the state of the proxy. */
function watchesProxy({ check, reverse }: TrackedCheck): boolean {
  return !reverse && watchedProgram(check) === PROGRAM;
}

function trackedChecks({ routers }: FailoverUnit): TrackedCheck[] {
  return routers.flat().flatMap(({ instance, group }) => [...instance.tracked, ...(group?.tracked ?? [])]);
}

/** Returns the name of a proxy whose process the unit tracks, or undefined if it tracks none. */
export function trackedProxy(unit: FailoverUnit): string | undefined {
  const programs = trackedChecks(unit).map(({ check }) => watchedProgram(check));
  return HOST_PROXIES.find((proxy) => programs.includes(proxy));
}

/**
 * Adds a clone that manages the proxy, if every node tracks it and no script may control it. `units` has the failover
 * units by the id of their resource.
 */
export function addManagedProxy(
  nodes: readonly NodeSettings[],
  units: ReadonlyMap<ResourceId, FailoverUnit>,
  builder: ImportBuilder,
  readScript: ReadScript,
): void {
  const owners = ({ instances, groups }: NodeSettings) => [...instances, ...groups];
  const trackedOn = (settings: NodeSettings) => owners(settings).flatMap(({ tracked }) => tracked);
  const watchers = nodes.map((settings) => trackedOn(settings).find(watchesProxy));
  const check = watchers[0]?.check;
  // A check of the systemd unit or its pid file would not see a proxy that the cluster has started.
  if (!check || watchers.some((watcher) => !watcher || /systemctl|\.pid/.test(watcher.check.probe.target))) return;
  // A script that may start or stop the proxy would compete with the cluster.
  const scripts = [
    ...nodes.flatMap(owners).flatMap(({ notify }) => notify),
    ...nodes
      .flatMap(trackedOn)
      .filter((other) => other.check.probe.kind === "command" && watchedProgram(other.check) === undefined)
      .map(({ check: { probe } }) => ({ command: probe.target, from: probe.from })),
  ];
  if (scripts.some(({ command, from }) => commandText(command, from, readScript)?.includes(PROGRAM) ?? true)) return;
  const child: Primitive = {
    kind: "primitive",
    id: builder.uniqueId(PROGRAM),
    agent: { class: "ocf", provider: "quorate", type: PROGRAM },
    params: [],
    meta: optionsOf({ requires: "quorum", "failure-timeout": "30s" }),
    operations: [monitorOperation("5")],
  };
  const id = builder.addClone(child, {}, check.probe.from);
  if (nodes.length > 1)
    builder.restrictToNodes(
      id,
      nodes.map(({ node }) => node),
      check.probe.from,
    );
  // The lowest score leaves the election to the priorities and weights, but lets an address leave a crashed proxy.
  for (const [resource] of [...units].filter(([, unit]) => trackedChecks(unit).some(watchesProxy)))
    builder.addConstraint(
      { kind: "colocation", id: builder.uniqueId(`${resource}-with-${id}`), resource, with: id, score: 1 },
      check.probe.from,
    );
  builder.addDifference(
    check.probe.from,
    `only watches ${PROGRAM}`,
    `also adopts or starts it, and restarts it after a crash, which moves the address at once: ` +
      `remove ${id} and its constraints to leave it to systemd`,
  );
}
