/** The host task `diagnose`: what the programs behind a resource say on one node. `crm why` shows it. */

import type { AgentName, Values } from "../cib/configuration.js";
import type { CheckTarget } from "../cib/health/check-settings.js";
import type { ResourceId } from "../model/names.js";

/** A primitive, as the node's own configuration defines it. A request names only its id and `failedAt`. */
export interface DiagnosisSubject {
  readonly resource: ResourceId;
  readonly agent: AgentName;
  readonly params: Values;
  /** The target of its health check, if it has or is one. */
  readonly checkTarget: CheckTarget | undefined;
  /** When it failed, in milliseconds since 1970. Absent for a problem that lasts, for which the latest lines count. */
  readonly failedAt?: number;
  /** The values that must not appear in the result. */
  readonly secrets: readonly string[];
}

/** Text from one source, such as a journal. The number and length of the lines are bounded. */
export interface Excerpt {
  /** A noun phrase, such as `the journal of named.service`. */
  readonly source: string;
  readonly lines: readonly string[];
  /** The entries of `lines` that are likely to name the cause, the most likely first. A short answer prefers them. */
  readonly keyLines?: readonly string[];
  /** The command that shows more, on the same node. */
  readonly command: string;
}
