/**
 * Fencing topologies: which devices are tried for a node, and in which order.
 *
 * Levels are tried by ascending index until one succeeds. All devices of a level must succeed. A reboot with several
 * devices turns all of them off and then all of them on, because either of two power supplies keeps a machine running.
 * A level matches a node by name, by pattern or by attribute, in that order of precedence. Among patterns or
 * attributes, the first match in the configuration wins.
 * Rules: Pacemaker Explained, "Fencing Topologies".
 */
import { type Configuration, type FencingLevel, formatLevelTarget } from "../cib/configuration.js";
import { effectiveValues } from "../cib/options/attribute-sets.js";
import type { FencingAction } from "../cib/status.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { compilePattern } from "../model/pattern.js";
import { type FenceDevice, rebootsAsOff } from "./device.js";

/** One action on one device. */
export interface LevelStep {
  readonly device: ResourceId;
  readonly action: FencingAction;
}

export interface PlannedLevel {
  readonly index: number;
  /** The remaining steps, in order. */
  readonly steps: readonly LevelStep[];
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
  index: number,
  ids: readonly ResourceId[],
  action: FencingAction,
  devices: readonly FenceDevice[],
): PlannedLevel {
  if (ids.length === 1 || action !== "reboot") return { index, steps: ids.map((device) => ({ device, action })) };
  const staysOff = (id: ResourceId) => devices.some((device) => device.id === id && rebootsAsOff(device));
  const devicesToPowerOn = ids.filter((id) => !staysOff(id));
  return {
    index,
    steps: [
      ...ids.map((device) => ({ device, action: "off" as const })),
      ...devicesToPowerOn.map((device) => ({ device, action: "on" as const })),
    ],
  };
}
