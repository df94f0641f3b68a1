/**
 * Leaves out the scripts that keepalived does not run on a node.
 *
 * keepalived 2.2.7 logs a script that it cannot use, and serves the address without it, so nobody may have noticed. The
 * cluster would instead fail the check, or run a script that has never run.
 */
import type { Problem } from "../common/problem.js";
import type { ImportBuilder } from "./builder.js";
import type { Instance, NodeSettings, SyncGroup, TrackedCheck } from "./settings.js";
import type { Statement } from "./statements.js";

export interface ScriptCall {
  readonly command: string;
  /** `USER[:GROUP]`, or `DEFAULT_SCRIPT_USERS`. */
  readonly user: string;
  /** `enable_script_security` */
  readonly isSecure: boolean;
}

/** The reason why a script does not run. `name` is that of the user, group, file or directory. */
export interface ScriptFault {
  readonly kind: keyof typeof CAUSES;
  readonly name: string;
}

/** Examines a script on the node whose file `configFile` is. Returns undefined if it can run. */
export type InspectScript = (call: ScriptCall, configFile: string) => ScriptFault | undefined;

const CAUSES = {
  // keepalived disables the script.
  "no-user": (name: string) =>
    `the user ${name} does not exist (a word after the command names its user, so quote a command with arguments)`,
  "no-group": (name: string) => `the group ${name} does not exist`,
  "no-default-user": (name: string) => `enable_script_security needs script_user or the user ${name}`,
  missing: (name: string) => `${name} does not exist, or its user has no permission to reach it`,
  "no-directory": (name: string) => `version 2.2.7 searches PATH only for root (write ${name})`,
  "not-executable": (name: string) => `${name} is not executable for its user (see chmod)`,
  insecure: (name: string) =>
    `enable_script_security is set, and a user other than root has permission to change ${name}`,
  // keepalived fails to execute the script, and takes that for the exit code 0.
  "no-interpreter": (name: string) =>
    `${name} does not begin with #! and an existing interpreter, or has CRLF line ends`,
  // keepalived runs the script as root, but the cluster does not.
  unprotected: (name: string) => `a user other than root has permission to change ${name}`,
} as const;

export class DisabledScripts {
  constructor(
    private readonly inspect: InspectScript,
    private readonly builder: ImportBuilder,
  ) {}

  remove(settings: NodeSettings): NodeSettings {
    const remove = <Owner extends Instance | SyncGroup>(owner: Owner): Owner => ({
      ...owner,
      tracked: owner.tracked.flatMap((each) => this.effectiveCheck(each)),
      notify: owner.notify.filter((script) => !this.noteFault(script)),
    });
    return { ...settings, instances: settings.instances.map(remove), groups: settings.groups.map(remove) };
  }

  /** Returns a problem for each script that keepalived runs, and that the cluster's agents would refuse to run. */
  findUnprotected({ instances, groups }: NodeSettings): readonly Problem[] {
    const scripts = [...instances, ...groups].flatMap(({ tracked, notify }) => [
      ...tracked.flatMap((each) => (each.check.isSecure && scriptOf(each)) || []),
      ...notify,
    ]);
    return [...new Map(scripts.map((script) => [script.from, script])).values()].flatMap((script) => {
      const fault = this.faultOf(script);
      if (fault?.kind !== "unprotected") return [];
      const message = `the cluster would not run this script as root, because ${CAUSES.unprotected(fault.name)}`;
      return [
        {
          ...script.from.at,
          message: `${message}: check its content, and correct that with chown root and chmod go-w`,
        },
      ];
    });
  }

  private effectiveCheck(tracked: TrackedCheck): readonly TrackedCheck[] {
    const { check, weight, reverse } = tracked;
    const script = scriptOf(tracked);
    if (!script) return [tracked];
    if (this.faultOf(script)?.kind === "no-interpreter" && (weight !== 0 || reverse)) {
      this.noteFault(script, "counts it as passed, as keepalived does");
      return [{ ...tracked, check: { ...check, probe: { ...check.probe, target: "true" } } }];
    }
    return this.noteFault(script) ? [] : [tracked];
  }

  /** Returns whether keepalived does not run the script. */
  private noteFault(script: Script, consequence = "leaves it out"): boolean {
    const fault = this.faultOf(script);
    if (!fault || fault.kind === "unprotected") return false;
    const message = `keepalived does not run this script, because ${CAUSES[fault.kind](fault.name)}; Quorate ${consequence}`;
    this.builder.addNote("ineffective", script.from, `${message}. To use it, repair that and reload keepalived first`);
    return true;
  }

  private faultOf({ command, user, isSecure, from }: Script): ScriptFault | undefined {
    return this.inspect({ command, user, isSecure }, from.at.file);
  }
}

type Script = ScriptCall & { readonly from: Statement };

function scriptOf({ check: { probe, user = "root", isSecure = false } }: TrackedCheck): Script | undefined {
  return probe.kind === "command" ? { command: probe.target, user, isSecure, from: probe.from } : undefined;
}
