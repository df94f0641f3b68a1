/** The dependencies of a unit, from its properties (systemd.unit(5), "Mapping of unit properties to their inverses"). */

export interface UnitRelations {
  /** The unit's name and its aliases. */
  readonly names: readonly string[];
  /** The units that systemd starts with this one. */
  readonly starts: readonly string[];
  /** The inverse of `starts`. Like every inverse, it lists only units that systemd has loaded. */
  readonly startedBy: readonly string[];
  /** The units without which this one does not start, and the inverse. */
  readonly requires: readonly string[];
  readonly requiredBy: readonly string[];
  /** The units that start this one again whenever it stops. */
  readonly upheldBy: readonly string[];
  /** The units that are declared to stop with this one. */
  readonly stops: readonly string[];
  /** The units that this socket, timer, path or automount activates. */
  readonly triggers: readonly string[];
  readonly triggeredBy: readonly string[];
  /** The unit is one of systemd.special(7), such as multi-user.target. */
  readonly isSpecial: boolean;
  /** False for the units of the early boot. */
  readonly hasDefaultDependencies: boolean;
  readonly stopsWhenUnneeded: boolean;
  readonly refusesManualStop: boolean;
}

/** Returns the relations in the `properties` of the interface org.freedesktop.systemd1.Unit. */
export function parseRelations(properties: Readonly<Record<string, unknown>>): UnitRelations {
  const list = (...names: string[]) => [...new Set(names.flatMap((name) => (properties[name] ?? []) as string[]))];
  return {
    names: list("Names"),
    starts: list("Wants", "Requires", "BindsTo", "Upholds"),
    startedBy: list("WantedBy", "RequiredBy", "BoundBy", "UpheldBy"),
    requires: list("Requires", "BindsTo"),
    requiredBy: list("RequiredBy", "BoundBy"),
    upheldBy: list("UpheldBy"),
    stops: list("ConsistsOf", "BoundBy", "PropagatesStopTo"),
    triggers: list("Triggers"),
    triggeredBy: list("TriggeredBy"),
    isSpecial: list("Documentation").includes("man:systemd.special(7)"),
    hasDefaultDependencies: properties.DefaultDependencies !== false,
    stopsWhenUnneeded: properties.StopWhenUnneeded === true,
    refusesManualStop: properties.RefuseManualStop === true,
  };
}
