/**
 * The one way to run a program as another user, for agents, checks, notify scripts and alerts.
 *
 * Never: a variable of the program, such as PATH or LD_PRELOAD, takes effect in a process of root.
 * Never: the value of a variable is in a command line, which all users can read.
 */
import { userInfo } from "node:os";
import { unlessThrown } from "../core/model/invariant.js";
import { SEARCH_PATH } from "./agent-files.js";

export interface User {
  readonly name: string;
  readonly uid: number;
  /** A name or a number. */
  readonly group: string;
  readonly home: string;
}

export interface Program {
  readonly command: readonly string[];
  /** The whole environment. */
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * Returns what root must run so that `program` runs, with the same pid, as the user and with the user's groups. The
 * program gets its `environment`, USER, LOGNAME and HOME, and no other variable.
 */
export function asUser({ name, uid, group, home }: User, { command, environment }: Program): Program {
  const variables = Object.entries({ USER: name, LOGNAME: name, HOME: home, ...environment });
  // Each assignment travels under a name without a meaning. env(1) expands these, and then clears the environment.
  const carriers = variables.map(([key, value], index) => [`QUORATE_VARIABLE_${index}`, `${key}=${value}`] as const);
  const assignments = carriers.map(([carrier]) => `\${${carrier}}`).join(" ");
  const dropPrivileges = ["setpriv", "--reuid", String(uid), "--regid", group, "--init-groups"];
  // env would take a path with an equals sign for one more assignment.
  const shell = command[0]?.includes("=") ? ["/bin/sh", "-c", 'exec "$@"', "sh"] : [];
  return {
    command: [...dropPrivileges, "/usr/bin/env", "-S", `-i -- ${assignments}`, ...shell, ...command],
    environment: { PATH: SEARCH_PATH, ...Object.fromEntries(carriers) },
  };
}

/**
 * Returns USER, LOGNAME and HOME for a command that keeps the user of this process, or nothing if that has no account.
 * systemd does not set them for the daemon, and programs such as mysql look for their credentials in HOME.
 */
export function ownAccountVariables(): Record<string, string> {
  const account = unlessThrown(() => userInfo());
  return account ? { USER: account.username, LOGNAME: account.username, HOME: account.homedir } : {};
}
