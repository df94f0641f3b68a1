/** The failure of a command: a message for standard error and an exit code. */

import { OverriddenOptionError } from "../../core/cib/options/changes.js";
import { errorMessage } from "../../core/model/invariant.js";
import type { RefusalCode } from "../../core/model/refusal.js";
import { UnsupportedConfigurationError } from "../../core/resources/scheduler/resolve/unsupported.js";
import { nameLookalike } from "../../formats/common/lookalikes.js";
import { ExitCode, refusalExitCode } from "./exit-codes.js";

export class CommandError extends Error {
  constructor(
    readonly exitCode: number,
    message: string,
  ) {
    super(message);
    this.name = "CommandError";
  }
}

/** A request that the cluster refused, or whose outcome is unknown. */
export class RequestError extends CommandError {
  constructor(code: RefusalCode, message: string) {
    const advice = "check `crm configure history` or `crm status` on a node with quorum";
    super(refusalExitCode(code), code === "outcome-unknown" ? `outcome unknown: ${message}\n${advice}` : message);
  }
}

/** Ends a command that has already said why, as after a dry run or a declined question. */
export class CommandEnded extends CommandError {
  constructor(exitCode: number) {
    super(exitCode, "");
  }
}

/** Ctrl-C or SIGTERM has ended a wait. `Session.runCommand` adds whether the change stands. */
export class Interrupted extends CommandError {
  constructor() {
    super(ExitCode.error, "interrupted");
  }
}

/** A failure after a commit that was not undone. The message says so. */
export class ChangeStands extends CommandError {}

/** Returns the error for an invalid command line. No request has been sent to the cluster. */
export function usageError(message: string): CommandError {
  return new CommandError(ExitCode.usage, message);
}

/**
 * Returns the error for a feature of Pacemaker's, corosync's or crmsh's tools that Quorate lacks. `advice` names the
 * alternative.
 */
export function notSupported(feature: string, advice?: string): CommandError {
  return new CommandError(ExitCode.unimplemented, `${feature} is not supported${advice ? `: ${advice}` : ""}`);
}

export function noSuchObject(message: string): CommandError {
  return new CommandError(ExitCode.noSuchObject, message);
}

/** Returns the error for a failure that has no more specific exit code. */
export function commandFailed(message: string): CommandError {
  return new CommandError(ExitCode.error, message);
}

/** Returns the error for a command that would endanger a service, and has changed nothing. */
export function unsafe(message: string): CommandError {
  return new CommandError(ExitCode.unsafe, message);
}

export function alreadyExists(message: string): CommandError {
  return new CommandError(ExitCode.alreadyExists, message);
}

export function invalidConfiguration(message: string): CommandError {
  return new CommandError(ExitCode.invalidConfiguration, message);
}

/** Runs a synchronous action. Any failure becomes a CommandError with the message `SUBJECT: REASON`. */
export function failingAs<T>(exitCode: number, subject: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new CommandError(exitCode, `${subject}: ${errorMessage(error)}`);
  }
}

/**
 * Returns a handler for `catch` that turns a CommandError with this exit code, by default with any, into undefined. It
 * rethrows Interrupted.
 */
export function ignoring(exitCode?: number): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof Interrupted) throw error;
    if (error instanceof CommandError && error.exitCode === (exitCode ?? error.exitCode)) return undefined;
    throw error;
  };
}

const MAX_LINE_LENGTH = 2000;

/** Returns the lines of the message, with very long ones shortened. */
export function errorLines(error: CommandError): readonly string[] {
  if (error instanceof CommandEnded) return [];
  return error.message
    .split("\n")
    .map(nameLookalike)
    .map((line) => {
      const excess = line.length - MAX_LINE_LENGTH;
      if (excess <= 0) return line;
      return `${line.slice(0, MAX_LINE_LENGTH / 2)}[${excess} more characters]${line.slice(-MAX_LINE_LENGTH / 2)}`;
    });
}

/** Converts any exception. One that is not a file or configuration error is a bug, and is reported with its stack. */
export function asCommandError(error: unknown): CommandError {
  if (error instanceof CommandError) return error;
  if (error instanceof UnsupportedConfigurationError || error instanceof OverriddenOptionError)
    return new CommandError(ExitCode.invalidConfiguration, error.message);
  if (isFileError(error)) return new CommandError(ExitCode.inputOutput, error.message);
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return new CommandError(ExitCode.internal, `internal error, please report it: ${stack}`);
}

function isFileError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && "syscall" in error && "path" in error;
}
