/** The parts that all kinds of health check share: the time limit of an attempt, and the form of its reason and output. */

import type { CheckAttempt } from "../../../core/cib/health/check-results.js";
import type { CheckTarget } from "../../../core/cib/health/check-settings.js";
import { OBSCURED } from "../../../core/cib/secrets/passwords.js";
import { obscureUrlPasswords } from "../../../core/cib/secrets/url-secrets.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import type { Name } from "../../../core/model/names.js";
import { type PublicText, publicText } from "../../../core/model/public-text.js";
import { getOwn } from "../../../core/model/records.js";
import { describeNotRun } from "../../../core/model/shortage.js";
import { timerDelay } from "../../../core/model/timer-delay.js";
import { shortageOf } from "../../shortage.js";
import type { Environment } from "../agent.js";
import { AttemptLimit } from "../attempt-limit.js";
import type { ListenerTrust } from "./listener-trust.js";

export type Target<Kind> = Extract<CheckTarget, { readonly kind: Kind }>;

/** Ends an attempt with this reason. */
export class FailedAttempt extends Error {
  constructor(
    readonly reason: PublicText,
    readonly details: Pick<CheckAttempt, "isRefused" | "hasStranger" | "isMisconfigured"> = {},
  ) {
    super(reason);
  }
}

/** Tests one target. It lives across attempts, which the caller makes one at a time. */
export interface Checker {
  /**
   * Tests the target once, and returns the outcome. A rejection is a failed attempt. Anything that must end with the
   * attempt is registered with `limit`.
   */
  attempt(limit: AttemptLimit): Promise<CheckAttempt>;
  /** The time that an attempt may take, if the checker applies the timeout by itself. */
  readonly limitMs?: Millis;
  close?(): void;
}

export interface CheckerContext {
  readonly timeoutMs: Millis;
  /** For commands. */
  readonly environment: Environment;
  /** Without it, anyone may answer a check that has no `user`. */
  readonly trust?: ListenerTrust | undefined;
  /** Reports an event after which an attempt may have another outcome. */
  readonly changed: () => void;
}

const MAX_OUTPUT_LINES = 3;
const MAX_OUTPUT_LENGTH = 300;
/** A timer that is this late shows that this process was paused, which says nothing about the target. */
const PAUSE_MS: Millis = 250;

export const CUT_OFF = publicText`connection closed without a complete reply`;
const ERRORS: Readonly<Record<string, PublicText>> = {
  ECONNRESET: CUT_OFF,
  EHOSTUNREACH: publicText`host unreachable`,
  ENETUNREACH: publicText`network unreachable`,
  ENOTFOUND: publicText`the name does not exist`,
  ENODATA: publicText`the name has no record of that type`,
  ESERVFAIL: publicText`DNS status SERVFAIL`,
  EREFUSED: publicText`DNS status REFUSED`,
  EBADRESP: publicText`malformed DNS reply`,
  ERR_TLS_CERT_ALTNAME_INVALID: publicText`the certificate is for another name: set host to that name`,
};

export function passed(reason: PublicText): CheckAttempt {
  return { hasPassed: true, reason };
}

export function failed(reason: PublicText, output?: string): CheckAttempt {
  return { hasPassed: false, reason, output };
}

export function misconfigured(reason: PublicText, output?: string): CheckAttempt {
  return { ...failed(reason, output), isMisconfigured: true };
}

export function timedOut(timeoutMs: Millis, output?: string): CheckAttempt {
  return { ...failed(publicText`timed out after ${timeoutMs / 1000} s`, output), hasTimedOut: true };
}

/** Makes one attempt within the time limit. Never rejects: an attempt that cannot be made has failed. */
export async function runAttempt(
  checker: Checker,
  timeoutMs: Millis,
  secrets: readonly string[],
): Promise<CheckAttempt> {
  const limit = new AttemptLimit();
  let timer: NodeJS.Timeout | undefined;
  try {
    const attempt = await new Promise<CheckAttempt>((resolve, reject) => {
      const limitMs = checker.limitMs ?? timeoutMs;
      const due = performance.now() + limitMs;
      // Deferred, so that a reply that has already arrived is seen first.
      const expire = () => setImmediate(() => resolve(timedOut(timeoutMs)));
      timer = setTimeout(() => {
        if (performance.now() - due < PAUSE_MS) expire();
        else timer = setTimeout(expire, timerDelay(limitMs));
      }, timerDelay(limitMs));
      checker.attempt(limit).then(resolve, reject);
    }).catch(describeError);
    return attempt.output ? { ...attempt, output: cleanOutput(attempt.output, secrets) } : attempt;
  } finally {
    clearTimeout(timer);
    limit.end();
  }
}

/**
 * Converts an error to the outcome of an attempt. The public reason uses only the error's code, which is a constant of
 * Node.js or OpenSSL. Its message can quote the target or its reply.
 */
function describeError(error: unknown): CheckAttempt {
  if (error instanceof FailedAttempt) return { ...failed(error.reason), ...error.details };
  const code: Name = /^[A-Z\d_]{1,60}$/.exec((error as NodeJS.ErrnoException).code ?? "")?.[0] ?? "unknown";
  const shortage = shortageOf(error);
  if (shortage) return { ...failed(publicText`${describeNotRun(shortage)} (${code})`), shortage };
  if (code === "ECONNREFUSED") return { hasPassed: false, reason: publicText`connection refused`, isRefused: true };
  const known = getOwn(ERRORS, code);
  if (known) return failed(known);
  const isTls = /CERT|SSL|TLS|SIGNATURE|EPROTO$/.test(code);
  return failed(isTls ? publicText`TLS error ${code}` : publicText`error ${code}`, errorSummary(error));
}

/** Returns the last lines joined into one, without secrets, colours or control characters. */
function cleanOutput(text: string, secrets: readonly string[]): string {
  const masked = secrets.filter(Boolean).reduce((rest, secret) => rest.replaceAll(secret, OBSCURED), text);
  const lines = obscureUrlPasswords(masked)
    .replace(/\p{Cc}\[[\d;]*m/gu, "")
    .split("\n")
    .map((line) => line.replace(/[\s\p{Cc}\p{Cf}]+/gu, " ").trim());
  const characters = [...lines.filter(Boolean).slice(-MAX_OUTPUT_LINES).join(" | ")];
  return characters.length > MAX_OUTPUT_LENGTH
    ? `…${characters.slice(1 - MAX_OUTPUT_LENGTH).join("")}`
    : characters.join("");
}

/** Wraps a slow lookup. A value is used while its successor is being looked up, and if that lookup fails. */
export function refreshed<T>(maxAgeMs: Millis, lookUp: () => Promise<T>): () => Promise<T> {
  let value: Promise<T> | undefined;
  let pending: Promise<T> | undefined;
  let staleAt = 0;
  return () => {
    if (value && (pending || performance.now() < staleAt)) return value;
    if (pending) return pending;
    const next = lookUp();
    pending = next;
    staleAt = performance.now() + maxAgeMs;
    void next
      .then(
        () => {
          value = next;
        },
        () => undefined,
      )
      .then(() => {
        pending = undefined;
      });
    return value ?? next;
  };
}
