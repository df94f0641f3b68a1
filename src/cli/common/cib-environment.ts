/**
 * Environment variables with which Pacemaker's tools select another cluster or another user. Quorate does not support them.
 * Ignoring one would apply a command to the live local cluster when the caller meant something else.
 */
import { notSupported } from "./command-error.js";

export type Environment = Readonly<Record<string, string | undefined>>;

const REMOTE_CLUSTER_ADVICE = "run the command on a node of the other cluster";

const ALTERNATIVES = {
  CIB_server: REMOTE_CLUSTER_ADVICE,
  CIB_port: REMOTE_CLUSTER_ADVICE,
  CIB_user: "run the command as that user",
};

/** Throws a CommandError (exit code 3) if one of the variables is set. An empty value is likely a script's mistake. */
export function refuseUnsupportedEnvironment(environment: Environment): void {
  for (const [name, alternative] of Object.entries(ALTERNATIVES)) {
    if (environment[name] === undefined) continue;
    throw notSupported(`the environment variable ${name}`, `unset it to work on the live cluster, or ${alternative}`);
  }
}
