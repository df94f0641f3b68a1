/** Describes the change of a set-up in the words of its options, without the resources that implement it. */
import { isDeepStrictEqual } from "node:util";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../core/cib/configuration.js";
import { constraintReferences } from "../../../core/cib/editing/references.js";
import { CHECK_USER } from "../../../core/cib/health/check-users.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { findSetup } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { initialConfiguration } from "../../../core/joining/initial-configuration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { outageLines } from "../../../core/scheduler/explain/outages.js";
import { runScheduler } from "../../../core/scheduler/pipeline.js";
import { splitCommandOption } from "../../../formats/setups/command-option.js";
import type { SetupOption } from "../../../formats/setups/options.js";
import { readSetup } from "../../../formats/setups/stored.js";
import { section } from "./steps.js";

/** An option without a phrase is shown as it was typed. */
const PHRASES: Partial<Record<SetupOption, (value: string) => string>> = {
  vip: (address) => `serve ${address} from one node`,
  nic: (name) => `use the interface ${name}`,
  prefer: (node) => `return to ${node} whenever it can serve`,
  proxy: (program) => `run ${program} on every node, and keep the address where it works`,
  config: (path) => `configure the proxy from ${path}`,
  expect: (entry) => `judge a backend by the expectation ${entry}`,
  unit: (unit) => `run the unit ${unit} on the node that has the address`,
  "may-run-twice": () => "accept that the unit may run twice when a node is lost",
  check: (target) => `check ${withDefaultUser(target)}`,
  "primary-check": (target) => `follow the one node that passes ${withDefaultUser(target)}`,
};

function withDefaultUser(option: string): string {
  if (!option.startsWith("command:")) return option;
  const hasUser = splitCommandOption(option).words.some((word) => word.startsWith("user="));
  return hasUser ? option : `${option} (as ${CHECK_USER})`;
}

/** `+` marks what the cluster will do from now on, and `-` what it will no longer do. */
export function describeSetupChange(name: string, before: Configuration, after: Configuration): string[] {
  const earlier = describeSetup(name, before);
  const later = describeSetup(name, after);
  const changes = [
    ...earlier.filter((phrase) => !later.includes(phrase)).map((phrase) => `- ${phrase}`),
    ...later.filter((phrase) => !earlier.includes(phrase)).map((phrase) => `+ ${phrase}`),
    ...releasedResources(name, before, after).map((id) => `- tie ${id} to ${name}`),
    ...describeProperties(before, after),
    ...describeReleasedProxy(name, before, after),
  ];
  const verb = findSetup(before, name) ? "change" : "create";
  return section(
    `Plan: ${findSetup(after, name) ? verb : "remove"} ${name} (for details, add --show-resources)`,
    changes.length > 0 ? changes : ["update its resources; the options stay the same"],
  );
}

/** The live moves and the downtime that the configuration of `proposed` causes. */
export function describeEffects(proposed: ClusterState): string[] {
  const run = runScheduler(inputWithSecrets(proposed, Date.now()));
  const moves = run.graph.actions.flatMap((action) =>
    action.kind === "resource" && action.operation === "migrate_from"
      ? `${action.resource} moves to ${action.node}.`
      : [],
  );
  const lines = [...moves, ...outageLines(run).filter(Boolean)];
  return lines.length > 0 ? [...lines, ""] : [];
}

function describeSetup(name: string, configuration: Configuration): string[] {
  const setup = findSetup(configuration, name);
  if (!setup) return [];
  const { name: _, ...options } = readSetup(setup).values;
  return Object.entries(options).flatMap(([option, values]) =>
    values.map((value) => PHRASES[option as SetupOption]?.(value) ?? `--${option} ${value}`),
  );
}

function describeReleasedProxy(name: string, before: Configuration, after: Configuration): string[] {
  const agent = findSetup(before, name)?.server?.agent;
  if (findSetup(after, name) || agent?.class !== "ocf" || agent.type === "lvs") return [];
  return [`${agent.type} keeps running where the cluster found its systemd unit running, and stops elsewhere`];
}

/** The resources outside the set-up that lose a constraint along with one of its parts. */
function releasedResources(name: string, before: Configuration, after: Configuration): string[] {
  const own = findSetup(before, name)?.resources.map(({ id }) => id) ?? [];
  const removed = before.constraints.filter(({ id }) => !after.constraints.some((each) => each.id === id));
  return [...new Set(removed.flatMap(constraintReferences))].filter((id) => !own.includes(id));
}

function describeProperties(before: Configuration, after: Configuration): string[] {
  if (isDeepStrictEqual(before, EMPTY_CONFIGURATION))
    return [
      "+ adopt the defaults of `crm cluster init`",
      ...describeProperties(initialConfiguration(undefined), after),
    ];
  const earlier = effectiveValues(before.properties);
  // The section on the mode explains `two-node-mode`.
  return Object.entries(effectiveValues(after.properties))
    .filter(([name, value]) => earlier[name] !== value && name !== "two-node-mode")
    .map(([name, value]) => `+ set ${name} to ${value} for the whole cluster`);
}
