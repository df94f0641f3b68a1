/** The arguments and the result of one fence agent invocation. */

import type { Values } from "../../cib/configuration.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { ExitCode } from "../../model/ocf.js";

export interface FenceAgentSpec {
  readonly device: ResourceId;
  /** The fence agent's name: `fence_ipmilan`. */
  readonly agent: string;
  /** `reboot`, `off`, `on`, `list`, `status`, `monitor`. */
  readonly action: string;
  readonly timeoutMs: Millis;
  /** Written to standard input, one `name=value` per line, followed by `action`. */
  readonly params: Values;
}

export interface FenceAgentResult {
  readonly kind: "exited" | "timed-out" | "not-run";
  readonly rc: ExitCode;
  /** Standard output, truncated to a fixed size. Used by `list`. */
  readonly output: string;
  readonly exitReason: string;
  readonly execMs: Millis;
}

/** Identifies the attempt of an `off` or `reboot` command, so that a later DC can take the command over. */
export interface PowerCommandOrigin {
  readonly attempt: string;
  readonly target: NodeName;
  readonly incarnation: number;
  /** The attempts of earlier DCs that this one continues. */
  readonly continues: readonly string[];
}
