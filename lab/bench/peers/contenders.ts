/** The contenders of the comparison. A contender is a stack with a configuration profile. Plain data. */

export interface Profile {
  /** `witness` is two nodes and a witness; `pair` is two nodes and nothing else. */
  readonly topology: "three" | "witness" | "pair";
  /** An `instant` device responds within milliseconds, and a `slow` one takes 5 s. */
  readonly fenceDevice: "instant" | "slow" | "none";
  /** The address requires a lease instead of fencing, and the other resources require only quorum. Quorate only. */
  readonly isLeased: boolean;
  /**
   * - `tuned`: the shortest timeouts at which corosync is stable, or ten VRRP advertisements per second.
   * - `fast`: Quorate's timing profile of that name, and otherwise default settings.
   * - `limit`: the shortest possible timeouts, for dedicated hosts and links.
   */
  readonly timing: "default" | "tuned" | "fast" | "limit";
}

export interface Contender extends Profile {
  readonly name: string;
  readonly stack: "quorate" | "pacemaker" | "keepalived";
}

const FENCED: Profile = { topology: "three", fenceDevice: "instant", isLeased: false, timing: "default" };
export const UNFENCED: Profile = { ...FENCED, fenceDevice: "none" };
const LEASED: Profile = { ...UNFENCED, isLeased: true };

/** In the order of the reports. */
export const CONTENDERS: readonly Contender[] = [
  ...createContenders("quorate", {
    "lease-default": LEASED,
    "lease-fast": { ...LEASED, timing: "fast" },
    "lease-slow-fence": { ...LEASED, fenceDevice: "slow" },
    "witness-default": { ...LEASED, topology: "witness" },
    "witness-fast": { ...LEASED, topology: "witness", timing: "fast" },
    "pair-default": { ...LEASED, topology: "pair" },
    "pair-fast": { ...LEASED, topology: "pair", timing: "fast" },
    default: FENCED,
    tuned: { ...FENCED, timing: "tuned" },
    limit: { ...FENCED, timing: "limit" },
    "slow-fence": { ...FENCED, fenceDevice: "slow" },
  }),
  ...createContenders("pacemaker", {
    default: FENCED,
    tuned: { ...FENCED, timing: "tuned" },
    "slow-fence": { ...FENCED, fenceDevice: "slow" },
    unfenced: UNFENCED,
  }),
  ...createContenders("keepalived", {
    default: UNFENCED,
    tuned: { ...UNFENCED, timing: "tuned" },
    limit: { ...UNFENCED, timing: "limit" },
    "pair-default": { ...UNFENCED, topology: "pair" },
    "pair-tuned": { ...UNFENCED, topology: "pair", timing: "tuned" },
  }),
];

export function findContender(name: string): Contender | undefined {
  return CONTENDERS.find((each) => each.name === name);
}

/** Returns the name of the keepalived contender that this one is compared with. */
export function baselineOf({ topology, timing }: Profile): string {
  return `keepalived-${topology === "pair" ? "pair-" : ""}${timing === "fast" ? "tuned" : timing}`;
}

export function machineNames({ topology }: Profile): readonly string[] {
  return topology === "three" ? ["lb1", "lb2", "lb3"] : ["lb1", "lb2"];
}

/** True if monitors and checks run every second. */
export function isTuned({ timing }: Profile): boolean {
  return timing === "tuned" || timing === "limit";
}

function createContenders(stack: Contender["stack"], profiles: Record<string, Profile>): readonly Contender[] {
  return Object.entries(profiles).map(([name, profile]) => ({ name: `${stack}-${name}`, stack, ...profile }));
}
