/** Describes a change to the configuration. Set-ups appear in the words of their options, not as resources. */

import { isDeepStrictEqual } from "node:util";
import type { Configuration, Resource } from "../../../core/cib/configuration.js";
import { constraintReferences } from "../../../core/cib/editing/references.js";
import { CHECK_USER } from "../../../core/cib/health/check-users.js";
import { differingObjects } from "../../../core/cib/objects.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { formatPath } from "../../../core/cib/path.js";
import { obscureUrlPasswords } from "../../../core/cib/secrets/url-secrets.js";
import { findSetup, listSetups, setupContaining } from "../../../core/cib/setups/setups.js";
import { formatDuration, parseDuration } from "../../../core/model/duration.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { splitCommandOption } from "../../../formats/setups/command-option.js";
import type { SetupOption } from "../../../formats/setups/option-values.js";
import { SetupSeries } from "../../../formats/setups/series.js";
import { readSetup, withoutEdits } from "../../../formats/setups/stored.js";
import { formatChanges } from "../change-lines.js";
import type { CommonOptions } from "../session-services.js";

/** An option without a phrase is shown as it was typed. */
const PHRASES: Partial<Record<SetupOption, (value: string) => string>> = {
  vip: (address) => `serve ${address} from one node`,
  nic: (name) => `use the interface ${name}`,
  port: (port) => (port === "none" ? "probe no port" : `probe port ${port} from another node`),
  prefer: (node) => `return to ${node} whenever it can serve`,
  provider: (driver) => `have the provider move the address, through the experimental driver ${driver}`,
  endpoint: (url) => `call the provider at ${url}`,
  proxy: (program) => `run ${program} on every node, and keep the address where it works`,
  config: (path) => `configure the proxy from ${path}`,
  expect: (entry) => `judge a backend by the expectation ${entry}`,
  unit: (unit) => `run the unit ${unit} on the node that has the address`,
  "drain-timeout": (time) =>
    `keep connections on the old node for up to ${formatDuration(parseDuration(time) ?? 0)} after a move`,
  mount: (mount) => `mount ${mount.replace(/:(?=\/\S*( |$))/, " on ")}`,
  drbd: (resource) => `promote the DRBD resource ${resource} on the node that has the address`,
  needs: (resource) => `start ${resource} first, on the same node`,
  nodes: (node) => `allow it on ${node}`,
  "address-last": () => "start the address after the unit",
  "may-run-twice": () => "accept that the unit may run twice when a node is lost",
  check: (target) => `check ${withDefaultUser(target)}`,
  "primary-check": (target) => `follow the one node that passes ${withDefaultUser(target)}`,
};

function withDefaultUser(option: string): string {
  if (!option.startsWith("command:")) return option;
  const hasUser = splitCommandOption(option).words.some((word) => word.startsWith("user="));
  return hasUser ? option : `${option} (as ${CHECK_USER})`;
}

/** Returns a title, its indented lines and a blank line, or nothing if there are no lines. */
export function optionalSection(title: string, lines: readonly string[]): string[] {
  return lines.length > 0 ? [title, ...lines.map((line) => `  ${obscureUrlPasswords(line)}`), ""] : [];
}

/** Returns one line for each difference. Spellings and the order of constraints are none. */
export function listChanges(before: Configuration, after: Configuration): readonly string[] {
  const lines = formatChanges(before, after);
  return lines.length > 0 ? lines : differingObjects(before, after).map((path) => `~ ${formatPath(path)}`);
}

/** Returns a section for each set-up whose options change, and one for all that those options do not explain. */
export function describeChanges(
  before: Configuration,
  after: Configuration,
  { showResources }: Pick<CommonOptions, "showResources">,
): string[] {
  const title = "Changes to the configuration:";
  const names = showResources ? [] : changedSetups(before, after);
  if (names.length === 0) return optionalSection(title, listChanges(before, after));
  const unexplained = formatChanges(withOptionsOf(after, names, before), after);
  const released = findReleasedResources(before, after);
  return [
    ...names.flatMap((name) => describeSetupChange(name, before, after, released.get(name) ?? [])),
    ...optionalSection(title, [...new Set([...listUndoneEdits(before, after, names), ...unexplained])]),
  ];
}

/** Returns the changes that the named set-ups would undergo with their old options too, such as a restored constraint. */
function listUndoneEdits(before: Configuration, after: Configuration, names: readonly string[]): string[] {
  const kept = names.filter((name) => findSetup(before, name) && findSetup(after, name));
  const repairs = formatChanges(before, withOptionsOf(before, kept, before));
  const actual = new Set(repairs.length > 0 ? formatChanges(before, after) : []);
  return repairs.filter((line) => actual.has(line));
}

/** Returns the names of the set-ups that are created, removed or given other options. The removed ones come first. */
export function changedSetups(before: Configuration, after: Configuration): string[] {
  const removed = listSetups(before).filter(({ name }) => !findSetup(after, name));
  return [...removed, ...listSetups(after)]
    .map(({ name }) => name)
    .filter((name) => !isDeepStrictEqual(describeSetup(name, before), describeSetup(name, after)));
}

/**
 * Returns `base` as `crm setup` would leave it, given the options that the named set-ups have in `wanted`. What still
 * differs from `wanted` was written by hand, so a file cannot hide an object by calling it a part of a set-up.
 */
function withOptionsOf(wanted: Configuration, names: readonly string[], base: Configuration): Configuration {
  const series = new SetupSeries(base);
  for (const name of names) {
    const setup = findSetup(wanted, name);
    unlessThrown(() => (setup ? series.apply(withoutEdits(setup)) : series.remove(name)));
  }
  const updated = series.result();
  const positions = new Map(wanted.resources.map(({ id }, index) => [id, index]));
  const position = ({ id }: Resource) => positions.get(id) ?? -1;
  const hasDefaultMode = effectiveValues(wanted.properties)["two-node-mode"] === "auto";
  return {
    ...updated,
    properties: hasDefaultMode ? updated.properties : base.properties,
    resources: [...updated.resources].sort((a, b) => position(a) - position(b)),
  };
}

/**
 * Returns the plan's section for one set-up. `+` marks what the cluster will do from now on, and `-` what it will no
 * longer do.
 */
function describeSetupChange(
  name: string,
  before: Configuration,
  after: Configuration,
  released: Iterable<string>,
): string[] {
  const earlier = describeSetup(name, before);
  const later = describeSetup(name, after);
  const changes = [
    ...earlier.filter((phrase) => !later.includes(phrase)).map((phrase) => `- ${phrase}`),
    ...later.filter((phrase) => !earlier.includes(phrase)).map((phrase) => `+ ${phrase}`),
    ...Array.from(released, (id) => `- tie ${id} to ${name}`),
  ];
  const verb = findSetup(before, name) ? "change" : "create";
  return optionalSection(
    `Plan: ${findSetup(after, name) ? verb : "remove"} ${name} (for details, add --show-resources)`,
    changes.length > 0 ? changes : ["change the order of its options"],
  );
}

function describeSetup(name: string, configuration: Configuration): string[] {
  const setup = findSetup(configuration, name);
  if (!setup) return [];
  const {
    values: { name: _, ...options },
    hasToken,
  } = readSetup(setup);
  const phrases = Object.entries(options).flatMap(([option, values]) =>
    values.map((value) => PHRASES[option as SetupOption]?.(value) ?? `--${option} ${value}`),
  );
  return hasToken ? [...phrases, "keep the provider's token on every node"] : phrases;
}

/** Returns, by set-up, the resources outside it that lose a constraint along with one of its parts. */
function findReleasedResources(before: Configuration, after: Configuration): Map<string, Set<string>> {
  const kept = new Set(after.constraints.map(({ id }) => id));
  const released = new Map<string, Set<string>>();
  for (const constraint of before.constraints.filter(({ id }) => !kept.has(id))) {
    const ids = constraintReferences(constraint);
    for (const setup of ids.flatMap((id) => setupContaining(before, id) ?? [])) {
      if (setup.ties.includes(constraint)) continue;
      for (const id of ids.filter((each) => setupContaining(before, each) !== setup))
        released.getOrInsertComputed(setup.name, () => new Set()).add(id);
    }
  }
  return released;
}
