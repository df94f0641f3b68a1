/** The arguments and the result of one fence agent invocation. */

import type { Values } from "../cib/configuration.js";
import type { Millis } from "../model/duration.js";
import type { ResourceId } from "../model/names.js";
import type { ExitCode } from "../model/ocf.js";

export interface FenceAgentSpec {
  readonly device: ResourceId;
  /** The fence agent's name: `fence_ipmilan`. */
  readonly agent: string;
  /** `reboot`, `off`, `on`, `list`, `status`, `monitor`. */
  readonly action: string;
  readonly timeoutMs: Millis;
  /** Handed over on standard input, one `name=value` a line, `action` and `port`/`plug` included. */
  readonly params: Values;
}

export interface FenceAgentResult {
  readonly kind: "exited" | "timed-out" | "not-run";
  readonly rc: ExitCode;
  /** Standard output, for `list`; bounded. */
  readonly output: string;
  readonly exitReason: string;
  readonly execMs: Millis;
}
