/** Decides which checks count for a failover unit on one node, and with which weight, as keepalived 2.2.7 does. */

import type { ImportBuilder } from "./builder.js";
import { commandText } from "./commands.js";
import type { Definition } from "./failover-units.js";
import { watchedProgram } from "./programs.js";
import { findTestedProgram, type ReadScript, usesKeepalived } from "./script-analysis.js";
import { linkCheck, OWNER_PRIORITY, type TrackedCheck } from "./settings.js";

/**
 * Returns the checks that affect a failover unit on one node. `definitions` are the unit's instances on one node. A
 * check may be returned more than once.
 */
export function effectiveChecks(
  definitions: readonly Definition[],
  builder: ImportBuilder,
  readScript: ReadScript,
): readonly TrackedCheck[] {
  const groups = new Set(definitions.flatMap(({ group }) => group ?? []));
  const isOwner = definitions[0]?.instance.priority === OWNER_PRIORITY;
  const tracked = [
    ...definitions.flatMap((definition) => memberChecks(definition, definitions.length, builder)),
    ...[...groups].flatMap((group) => group.tracked),
  ].filter(({ check, weight, from }) => {
    if (watchedProgram(check) === "keepalived") {
      builder.addDifference(
        check.probe.from,
        "checks that it runs itself",
        "leaves out the check, which would always fail",
      );
      return false;
    }
    if (!isOwner || weight === 0) return true;
    builder.addNote("ineffective", from, "ignored, as in keepalived: a weight does not apply to priority 255");
    return false;
  });
  return [
    ...tracked,
    ...tracked.flatMap((each) => replacementForStop(each, builder, readScript)),
    ...primaryInterfaceChecks(definitions, builder),
  ];
}

function memberChecks(
  { instance, group }: Definition,
  memberCount: number,
  builder: ImportBuilder,
): readonly TrackedCheck[] {
  return instance.tracked.filter(({ check, weight, from }) => {
    // keepalived ignores this entry and its weight, because it tracks its own interface anyway.
    if (check.probe.kind === "interface" && check.probe.target === instance.trackedInterface?.values[0]) return false;
    if (!group || weight === 0) return true;
    if (check.probe.kind === "command" && !group.allowsWeights) {
      const message = "ignored, as in keepalived: the script has a weight and the instance is in a sync group";
      builder.addNote("ineffective", from, `${message}; track it in the group instead`);
      return false;
    }
    if (memberCount > 1)
      builder.addDifference(
        from,
        "applies the weight to this member of the sync group",
        "applies it once to the whole group",
      );
    return true;
  });
}

/**
 * Returns a link check for each tracked VRRP interface that has none of the addresses. The vip agent watches the
 * interfaces that have an address. keepalived also watches the one that VRRP uses.
 */
function primaryInterfaceChecks(definitions: readonly Definition[], builder: ImportBuilder): readonly TrackedCheck[] {
  const watched = definitions.flatMap(({ instance }) => instance.addresses.map(({ nic }) => nic));
  return definitions.flatMap(({ instance: { trackedInterface: from, dontTrackPrimary, addresses } }) => {
    if (dontTrackPrimary && addresses.some(({ nicFrom }) => nicFrom))
      builder.addDifference(dontTrackPrimary, "keeps the address on an interface without a carrier", "moves it");
    const nic = from?.values[0];
    if (!from || nic === undefined || watched.includes(nic)) return [];
    return [{ check: linkCheck(nic, from), weight: 0, reverse: false, from }];
  });
}

/** Leaves a script the time to restart the program before the address moves. */
const RESTART_ATTEMPTS = 3;

/**
 * Returns a process check for a script that stops keepalived, or nothing for any other check. Many scripts move the
 * address by stopping keepalived when a program is missing, and exit with 0. That no longer has an effect, so the
 * program gets a check of its own.
 */
function replacementForStop(
  { check, from }: TrackedCheck,
  builder: ImportBuilder,
  readScript: ReadScript,
): readonly TrackedCheck[] {
  const { probe } = check;
  const script = (probe.kind === "command" && commandText(probe.target, probe.from, readScript)) || "";
  const program = findTestedProgram(script);
  if (!usesKeepalived(script) || program === undefined || program === "keepalived") return [];
  builder.addDifference(
    probe.from,
    `seems to be stopped by this script when ${program} is missing`,
    `moves the address once ${program} has been missing for ${RESTART_ATTEMPTS} intervals`,
  );
  const { user: _user, isSecure: _isSecure, ...settings } = check;
  const processCheck = {
    ...settings,
    name: `${program}-runs`,
    probe: {
      kind: "program",
      target: program,
      from: { ...probe.from, values: probe.from.values.slice(0, 1) },
    } as const,
    rise: 1,
    fall: RESTART_ATTEMPTS,
  };
  return [{ check: processCheck, weight: 0, reverse: false, from }];
}
