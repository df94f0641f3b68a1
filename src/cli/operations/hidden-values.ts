/** Keeps a command from planning with a configuration whose values the daemon has hidden from this user. */
import { isRedacted } from "../../core/cib/secrets/passwords.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "./session.js";

/** Throws the daemon's refusal if values are hidden, and the user may not change the configuration either. */
export async function requirePermissionToPlan(session: Session, { revision }: ClusterState): Promise<void> {
  const { configuration } = revision;
  if (!session.isLive || !isRedacted(configuration)) return;
  try {
    await session.validate({ kind: "replace-configuration", configuration, comment: "" });
  } catch (error) {
    if (!(error instanceof CommandError) || error.exitCode === ExitCode.notPermitted) throw error;
  }
}
