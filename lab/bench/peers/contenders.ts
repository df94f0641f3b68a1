/** The stacks and profiles that are compared, with their command-line names. */
import { Keepalived } from "./keepalived.js";
import { Pacemaker } from "./pacemaker.js";
import { Quorate } from "./quorate.js";
import { SCENARIOS, type Scenario } from "./scenarios.js";
import type { Manner, Stack, StackSettings } from "./stack.js";

export interface Contender {
  readonly name: string;
  readonly manner: Manner;
  readonly isClusterManager: boolean;
  make(settings: StackSettings): Stack;
}

/** Profiles that both cluster managers support. Corosync's link timers rule out anything faster than `tuned`. */
const SAFE: readonly Manner[] = ["default", "tuned", "unfenced"];

export const CONTENDERS: readonly Contender[] = [
  ...contenders("quorate", [...SAFE, "quick", "limit"], true, (settings) => new Quorate(settings)),
  ...contenders("pacemaker", SAFE, true, (settings) => new Pacemaker(settings)),
  ...contenders("keepalived", ["default", "tuned", "limit"], false, (settings) => new Keepalived(settings)),
];

export function scenariosFor({ isClusterManager }: Contender, letters: readonly string[]): readonly Scenario[] {
  return SCENARIOS.filter(({ letter, needsClusterManager }) => {
    return letters.includes(letter) && (isClusterManager || !needsClusterManager);
  });
}

function contenders(
  stack: string,
  manners: readonly Manner[],
  isClusterManager: boolean,
  make: Contender["make"],
): readonly Contender[] {
  return manners.map((manner) => ({ name: `${stack}-${manner}`, manner, isClusterManager, make }));
}
