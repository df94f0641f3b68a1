/**
 * Fencing topologies: which devices are tried for a node, and in which order.
 *
 * Levels are tried by ascending index until one succeeds. All devices of a level must succeed. A reboot with several
 * devices turns all of them off and then all of them on, because either of two power supplies keeps a machine running.
 * A level matches a node by name, by pattern or by attribute, in that order of precedence. Among patterns or
 * attributes, the first match in the configuration wins.
 * Rules: Pacemaker Explained, "Fencing Topologies".
 */
import { type Configuration, type FencingLevel, formatLevelTarget } from "../../cib/configuration.js";
import { effectiveValues } from "../../cib/options/attribute-sets.js";
import type { FencingAction } from "../../cib/status.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { compilePattern } from "../../model/pattern.js";
import { type FenceDevice, leavesRunning, rebootsAsOff, reportsPower, runsOnTarget } from "./device.js";

/** One action on one device. */
export interface LevelStep {
  readonly device: ResourceId;
  readonly action: FencingAction;
}

export interface PlannedLevel {
  /** The remaining steps, in order. */
  readonly steps: readonly LevelStep[];
  /** The devices neither restart the node nor power it on again. */
  readonly staysOff: boolean;
  /** See `FencingRecord`. */
  readonly leavesRunning: boolean;
  readonly followsMetadata: boolean;
}

/** Returns the levels for `target` in the order they are tried, or undefined if no level matches it. */
export function findTopologyLevels(
  configuration: Configuration,
  target: NodeName,
): readonly FencingLevel[] | undefined {
  const levels = configuration.fencingTopology;
  const matchingLevel =
    levels.find((level) => level.target === target) ??
    levels.find((level) => level.targetPattern !== undefined && compilePattern(level.targetPattern)?.test(target)) ??
    levels.find((level) => hasAttribute(configuration, target, level));
  if (!matchingLevel) return undefined;
  const targetLevels = levels.filter((level) => formatLevelTarget(level) === formatLevelTarget(matchingLevel));
  return targetLevels.sort((a, b) => a.index - b.index);
}

function hasAttribute(configuration: Configuration, node: NodeName, { targetAttribute }: FencingLevel): boolean {
  if (!targetAttribute) return false;
  return effectiveValues(configuration.nodes[node]?.attributes)[targetAttribute.name] === targetAttribute.value;
}

/** Expands a level into steps. A reboot with several devices becomes `off` on each, then `on` on each. */
export function planLevel(
  ids: readonly ResourceId[],
  action: FencingAction,
  devices: readonly FenceDevice[],
): PlannedLevel {
  const members = devices.filter(({ id }) => ids.includes(id));
  // A node that is off cannot run anything.
  const stayOff = members.filter((each) => rebootsAsOff(each) || (ids.length > 1 && runsOnTarget(each, "on")));
  const stepsFor = (stepAction: FencingAction, each: readonly ResourceId[]) =>
    each.map((device) => ({ device, action: stepAction }));
  const poweredOn = ids.filter((id) => !stayOff.some((device) => device.id === id));
  return {
    steps:
      ids.length > 1 && action === "reboot"
        ? [...stepsFor("off", ids), ...stepsFor("on", poweredOn)]
        : stepsFor(action, ids),
    staysOff: poweredOn.length === 0,
    leavesRunning: members.some(leavesRunning) && !members.some(reportsPower),
    followsMetadata: members.every(({ profile }) => profile !== undefined),
  };
}
