/**
 * Prepares the settings for a takeover in which the cluster starts and monitors the proxy. Checks that test or restart the
 * proxy's process are left out: they would look for its systemd unit, or compete with the cluster.
 */
import type { ImportBuilder } from "./builder.js";
import { commandText } from "./commands.js";
import type { FailoverUnit } from "./failover-units.js";
import { watchedProgram } from "./programs.js";
import { controlsProgram, findTestedProgram, type ReadScript } from "./script-analysis.js";
import type { Instance, NodeSettings, SyncGroup, TrackedCheck } from "./settings.js";
import type { Statement } from "./statements.js";

export class RunningProxy {
  /** The instances and sync groups that tracked the proxy. */
  private readonly trackers = new Set<Instance | SyncGroup>();

  constructor(
    private readonly program: string,
    private readonly builder: ImportBuilder,
    private readonly readScript: ReadScript,
  ) {}

  removeChecks(settings: NodeSettings): NodeSettings {
    const remove = <Owner extends Instance | SyncGroup>(owner: Owner): Owner => {
      const changed = { ...owner, tracked: owner.tracked.filter((each) => !this.isReplaced(each)) };
      if (changed.tracked.length < owner.tracked.length) this.trackers.add(changed);
      return changed;
    };
    return { ...settings, instances: settings.instances.map(remove), groups: settings.groups.map(remove) };
  }

  /** Returns the units that tracked the proxy. Call `removeChecks` first. */
  trackingUnits(units: readonly FailoverUnit[]): readonly FailoverUnit[] {
    return units.filter(({ routers }) =>
      routers.flat().some(({ instance, group }) => this.trackers.has(instance) || (group && this.trackers.has(group))),
    );
  }

  /** Returns a notify script that starts, stops or reloads the proxy, so that the cluster cannot manage it. */
  findControllingScript(nodes: readonly NodeSettings[]): Statement | undefined {
    const scripts = nodes.flatMap(({ instances, groups }) => [...instances, ...groups]).flatMap(({ notify }) => notify);
    return scripts.find(({ command, from }) =>
      controlsProgram(commandText(command, from, this.readScript) ?? command, this.program),
    )?.from;
  }

  private isReplaced({ check, reverse }: TrackedCheck): boolean {
    if (reverse) return false;
    const { program, builder } = this;
    const { kind, target, from } = check.probe;
    if (watchedProgram(check) === program) {
      builder.addNote("unneeded", from, `the cluster monitors ${program}, and keeps the address with it`);
      return true;
    }
    const text = kind === "command" ? (commandText(target, from, this.readScript) ?? target) : "";
    if (findTestedProgram(text) !== program && !controlsProgram(text, program)) return false;
    builder.addDifference(
      from,
      `runs this script, which tests or restarts ${program}`,
      `monitors and restarts ${program} itself, and leaves out the whole script`,
    );
    return true;
  }
}
