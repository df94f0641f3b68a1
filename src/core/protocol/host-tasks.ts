/**
 * Work on programs that run outside the cluster, for a takeover from keepalived or Pacemaker and the way back
 * (docs/internals/takeover.md). Only root may request it. Checks, diagnoses and alert tests work the same way.
 */

import type { AlertRun } from "../alerts/alert-runs.js";
import type { CheckRun } from "../cib/health/check-settings.js";
import type { SecretValues } from "../cib/revisions/revision.js";
import type { NodeName } from "../model/names.js";
import type { ViewId } from "../model/view-id.js";
import type { DiagnosisSubject } from "./diagnosis.js";

export const HOST_PROXIES = ["haproxy", "nginx"] as const;
export const HOST_PROGRAMS = ["keepalived", ...HOST_PROXIES] as const;
/** In the order in which they stop. */
export const PACEMAKER_PROGRAMS = ["pacemakerd", "corosync-qdevice", "corosync"] as const;
/** These do not outlive corosync or Pacemaker, and cannot be retired. */
export const PACEMAKER_DEPENDENTS = ["sbd", "boothd", "dlm_controld", "pmxcfs"] as const;
export type HostProxy = (typeof HOST_PROXIES)[number];
export type HostProgram = (typeof HOST_PROGRAMS)[number] | (typeof PACEMAKER_PROGRAMS)[number];

/** The tasks that change nothing. Each returns JSON. */
export const HOST_QUERIES = [
  "report",
  "read-files",
  "read-script",
  "find-duplicates",
  "find-listeners",
  "run-check",
  "diagnose",
  "test-alert",
  "list-inputs",
  "inspect-service",
  "try-ports",
  "survey-servers",
  "try-driver",
  "try-fence-agent",
  "inspect-keepalived",
  "inspect-disks",
] as const;
export const HOST_CHANGES = [
  "retire",
  "restore",
  "announce",
  "take-address",
  "accept-listener",
  "clear-keepalived",
] as const;

/**
 * | Task              | Subject                   | Result                                                       |
 * |-------------------|---------------------------|--------------------------------------------------------------|
 * | `report`          |                           | `HostReport`                                                 |
 * | `read-files`      | An absolute glob          | A list of `{ file, text }`. Fails unless only root can write |
 * | `read-script`     | A `ScriptQuery`, as JSON  | `ScriptReport`: the text of a script, or why it does not run |
 * | `find-duplicates` | Addresses, between spaces | Those that both the node and another machine have. IPv4 only |
 * | `find-listeners`  | The origin of a URL       | The names or uids of the local users who listen there        |
 * | `run-check`       | The id of a health check  | A `CheckAttempt`                                             |
 * | `diagnose`        | `PRIMITIVE [FAILED_AT]`   | A list of `Excerpt`                                          |
 * | `test-alert`      | An alert's id, or nothing | A list of `AlertTestResult`                                  |
 * | `list-inputs`     | The id of a proxy         | `ProxyInputs`, or null if it may not run on the node         |
 * | `inspect-service` | An `InspectionRequest`    | An `Inspection`                                              |
 * | `try-ports`       | A list of `PortRequest`   | A list of `PortAttempt`                                      |
 * | `try-driver`      | A `DriverCall`            | A `DriverResult`. Not for `assign`. The subject has a secret |
 * | `try-fence-agent` | A `FenceAgentSpec`        | A `FenceAgentResult`. Switches nothing. The subject is secret|
 * | `inspect-disks`   | A `DiskQuery`             | `DiskFacts`. Mounts nothing, and writes nothing              |
 * | `retire`          | A `HostProgram`           | Records how it runs, and then stops and disables it          |
 * | `restore`         | A `HostProgram`           | Runs it as recorded. Does nothing if it has not been retired |
 * | `announce`        | Addresses, between spaces | Announces those that the node has                            |
 * | `take-address`    | The id of a `provider-vip`| Lets its holder take it once from an outside server          |
 * | `accept-listener` | `PORT UID`                | Records that listener as the service behind the port's checks|
 *
 * `inspect-keepalived` takes a `HoldingsQuery`, and returns `Holdings`. `clear-keepalived` takes `Leftovers`.
 */
type HostTaskName = (typeof HOST_QUERIES)[number] | (typeof HOST_CHANGES)[number];

/** A task that the DC relays to a member. `node` received the request as `id`. */
export interface HostTask {
  readonly kind: "run-host-task";
  readonly view: ViewId;
  readonly node: NodeName;
  readonly id: number;
  readonly task: HostTaskName;
  readonly subject: string;
}

/** A task as the member passes it to its host. `check` belongs to `run-check`, and `secrets` to `restore pacemakerd`. */
export type HostTaskRun = HostTask & {
  /** `list-inputs` is a file task, because it needs the agents. The core carries out `take-address` itself. */
  readonly task: Exclude<HostTaskName, "list-inputs" | "take-address">;
  readonly check?: CheckRun | undefined;
  readonly secrets?: SecretValues | undefined;
  /** For `diagnose`. */
  readonly primitive?: DiagnosisSubject | undefined;
  /** For `test-alert`. */
  readonly alerts?: readonly AlertRun[] | undefined;
};

export type HostTaskResult = { readonly kind: "done" | "failed"; readonly message: string };

export interface HostReport {
  /** The addresses on all interfaces, each both as `ADDRESS` and as `ADDRESS%INTERFACE`. */
  readonly addresses: readonly string[];
  /** The configuration file of a keepalived that runs in a container on the node's network, as the node sees it. */
  readonly containerFile?: string | undefined;
  readonly programs: Readonly<Record<HostProgram, ProgramReport>>;
  /** The entries of `PACEMAKER_DEPENDENTS` that are running. */
  readonly dependents: readonly (typeof PACEMAKER_DEPENDENTS)[number][];
}

export interface ProgramReport {
  /** The command line of each main process that the cluster has not started. */
  readonly commands: readonly (readonly string[])[];
  /** The configuration files that these commands read. An empty directory is left out. */
  readonly configurations: readonly string[];
  /** The systemd unit of the first of these processes. Absent if it has none of its own. */
  readonly unit?: string | undefined;
  /** The systemd unit of that name starts at boot. */
  readonly isEnabled: boolean;
  /** Present while the program is retired: the command line that it ran with. */
  readonly retiredCommand?: readonly string[] | undefined;
  /** The command with which `restore` would start the program: its own, or one that starts its systemd unit. */
  readonly restoreCommand?: readonly string[] | undefined;
  /** A file or directory through which another user can change one of `configurations`. */
  readonly untrustedPath?: string | undefined;
  /** The TCP listeners of root's processes of the program, as `ADDRESS:PORT`. */
  readonly listeners: readonly string[];
}
