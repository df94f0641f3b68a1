/** The contenders of the comparison. A contender is a stack with a configuration profile, such as `pacemaker-tuned`. */
import { Keepalived } from "./keepalived.js";
import { Pacemaker } from "./pacemaker.js";
import { Quorate } from "./quorate.js";
import { SCENARIOS, type Scenario } from "./scenarios.js";
import type { Profile, Stack, StackSettings } from "./stack.js";

export interface Contender {
  readonly name: string;
  readonly profile: Profile;
  readonly isClusterManager: boolean;
  create(settings: StackSettings): Stack;
}

/** Profiles that both cluster managers support. Corosync's link timers rule out anything faster than `tuned`. */
const COMMON_PROFILES: readonly Profile[] = ["default", "tuned", "unfenced"];

export const CONTENDERS: readonly Contender[] = [
  ...createContenders("quorate", [...COMMON_PROFILES, "quick", "limit"], true, (settings) => new Quorate(settings)),
  ...createContenders("pacemaker", COMMON_PROFILES, true, (settings) => new Pacemaker(settings)),
  ...createContenders("keepalived", ["default", "tuned", "limit"], false, (settings) => new Keepalived(settings)),
];

export function scenariosFor({ isClusterManager }: Contender, letters: readonly string[]): readonly Scenario[] {
  return SCENARIOS.filter(({ letter, needsClusterManager }) => {
    return letters.includes(letter) && (isClusterManager || !needsClusterManager);
  });
}

function createContenders(
  stack: string,
  profiles: readonly Profile[],
  isClusterManager: boolean,
  create: Contender["create"],
): readonly Contender[] {
  return profiles.map((profile) => ({ name: `${stack}-${profile}`, profile, isClusterManager, create }));
}
