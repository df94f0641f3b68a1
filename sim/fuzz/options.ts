/** The options of a fuzzer run. Everything else about a cluster follows from the seed. */

export interface FuzzOptions {
  readonly seed: number;
  /** The number of nodes. By default the seed draws 1 to 7, or each site has 3. */
  readonly nodes?: number;
  /** Simulated minutes in which faults begin. By default a third of a minute, or 2 with `sites`. */
  readonly minutes?: number;
  /** Check several clusters that share an automatic ticket instead (sites.ts). */
  readonly sites?: boolean;
  /** Draw only clusters whose address a provider moves (providers.ts). */
  readonly providers?: boolean;
}

export type SiteFuzzOptions = Required<Omit<FuzzOptions, "sites" | "providers">>;

export function siteOptions({ seed, nodes = 3, minutes = 2 }: FuzzOptions): SiteFuzzOptions {
  return { seed, nodes, minutes };
}
