/** Exit codes. Their numbers and names are those of Pacemaker's tools, so that scripts keep working. */
import type { RefusalCode } from "../../core/model/refusal.js";

const EXIT_CODE_TABLE: Readonly<Record<number, readonly [name: string, text: string]>> = {
  0: ["CRM_EX_OK", "OK"],
  1: ["CRM_EX_ERROR", "The command failed"],
  2: ["CRM_EX_INVALID_PARAM", "A parameter has an invalid value"],
  3: ["CRM_EX_UNIMPLEMENT_FEATURE", "The feature is not supported"],
  4: ["CRM_EX_INSUFFICIENT_PRIV", "Permission denied"],
  5: ["CRM_EX_NOT_INSTALLED", "Required software is missing"],
  6: ["CRM_EX_NOT_CONFIGURED", "The resource is misconfigured"],
  7: ["CRM_EX_NOT_RUNNING", "The resource is stopped"],
  8: ["CRM_EX_PROMOTED", "The resource is running in the promoted role"],
  9: ["CRM_EX_FAILED_PROMOTED", "The promoted resource has failed"],
  64: ["CRM_EX_USAGE", "The command line is invalid"],
  65: ["CRM_EX_DATAERR", "The input is malformed"],
  66: ["CRM_EX_NOINPUT", "The input cannot be read"],
  67: ["CRM_EX_NOUSER", "The user is unknown"],
  68: ["CRM_EX_NOHOST", "The host is unknown"],
  69: ["CRM_EX_UNAVAILABLE", "A required service does not respond"],
  70: ["CRM_EX_SOFTWARE", "The program has a bug"],
  71: ["CRM_EX_OSERR", "A system call failed"],
  72: ["CRM_EX_OSFILE", "A file of the operating system is missing"],
  73: ["CRM_EX_CANTCREAT", "The output cannot be written"],
  74: ["CRM_EX_IOERR", "Reading or writing failed"],
  75: ["CRM_EX_TEMPFAIL", "The command may succeed later"],
  76: ["CRM_EX_PROTOCOL", "A peer sent an unexpected message"],
  77: ["CRM_EX_NOPERM", "Permission denied"],
  78: ["CRM_EX_CONFIG", "The configuration is invalid"],
  100: ["CRM_EX_FATAL", "The daemon has failed and must not be restarted"],
  101: ["CRM_EX_PANIC", "The node must be reset"],
  102: ["CRM_EX_DISCONNECT", "There is no connection to the daemon"],
  103: ["CRM_EX_OLD", "The configuration has changed since it was read"],
  104: ["CRM_EX_DIGEST", "A checksum is wrong"],
  105: ["CRM_EX_NOSUCH", "The object does not exist"],
  106: ["CRM_EX_QUORUM", "The cluster has no quorum"],
  107: ["CRM_EX_UNSAFE", "The operation is unsafe"],
  108: ["CRM_EX_EXISTS", "The object already exists"],
  109: ["CRM_EX_MULTIPLE", "More than one object matches"],
  110: ["CRM_EX_EXPIRED", "The rule no longer applies"],
  111: ["CRM_EX_NOT_YET_IN_EFFECT", "The rule does not apply yet"],
  112: ["CRM_EX_INDETERMINATE", "The outcome is unknown"],
  113: ["CRM_EX_UNSATISFIED", "The conditions of the rule are not met"],
  124: ["CRM_EX_TIMEOUT", "The time limit was reached"],
  190: ["CRM_EX_DEGRADED", "The resource is running, but degraded"],
  191: ["CRM_EX_DEGRADED_PROMOTED", "The resource is promoted, but degraded"],
  193: ["CRM_EX_NONE", "There is no result yet"],
};

export const KNOWN_EXIT_CODES: readonly number[] = Object.keys(EXIT_CODE_TABLE).map(Number);

export function exitCodeText(code: number): string {
  return EXIT_CODE_TABLE[code]?.[1] ?? "The exit code is unknown";
}

export function exitCodeName(code: number): string {
  return EXIT_CODE_TABLE[code]?.[0] ?? "CRM_EX_UNKNOWN";
}

/** The exit codes that Quorate's commands use, a subset of Pacemaker's. */
export const ExitCode = {
  ok: 0,
  error: 1,
  invalidParameter: 2,
  /** Only with `--detailed-exit-code`: the configuration has changed, or would. */
  changed: 2,
  unimplemented: 3,
  notPermitted: 4,
  usage: 64,
  data: 65,
  noInput: 66,
  /** The change took a service down, and was undone, or a rollout was rolled back (CRM_EX_UNAVAILABLE). */
  undone: 69,
  internal: 70,
  cannotCreate: 73,
  inputOutput: 74,
  temporary: 75,
  invalidConfiguration: 78,
  disconnected: 102,
  /** The change was based on an outdated version of the configuration (CRM_EX_OLD). */
  outdated: 103,
  noSuchObject: 105,
  noQuorum: 106,
  unsafe: 107,
  /** The object already exists, or is already in the requested state (CRM_EX_EXISTS). */
  alreadyExists: 108,
  expired: 110,
  notYetInEffect: 111,
  /** The change may or may not take effect, in whole or in part. No other failure uses this code. */
  outcomeUnknown: 112,
  /** A drill has found no fault, but could not test everything (CRM_EX_UNSATISFIED). */
  untested: 113,
  timeout: 124,
} as const;

const EXIT_CODE_BY_REFUSAL: Readonly<Record<RefusalCode, number>> = {
  "outcome-unknown": ExitCode.outcomeUnknown,
  "no-such-object": ExitCode.noSuchObject,
  "no-quorum": ExitCode.noQuorum,
  unsafe: ExitCode.unsafe,
  "already-exists": ExitCode.alreadyExists,
  conflict: ExitCode.outdated,
  invalid: ExitCode.invalidConfiguration,
  "not-connected": ExitCode.disconnected,
  "try-again": ExitCode.temporary,
  "not-permitted": ExitCode.notPermitted,
  failed: ExitCode.error,
};

export function refusalExitCode(code: RefusalCode): number {
  return EXIT_CODE_BY_REFUSAL[code];
}
