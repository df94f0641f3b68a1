/** Records who listens on the port of a check that has a password, so that no other user can collect the password later. */

import type { Values } from "../../../core/cib/configuration.js";
import { passwordOrigin } from "../../../core/cib/health/check-settings.js";
import { listChecks } from "../../../core/cib/health/checks.js";
import { sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { applySetup } from "../../../formats/setups/configuration.js";
import type { Setup } from "../../../formats/setups/options.js";
import { RequestError, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import { query } from "./hosts.js";

/** Adds `user` to such checks, unless nothing listens. Throws CommandError if several users do. */
export async function withListenerUsers(session: Session, state: ClusterState, setup: Setup): Promise<Setup> {
  const complete = async (params: Values): Promise<Values> => {
    const origin = passwordOrigin(params);
    if (origin === undefined || params.user) return params;
    // A recorded user stays, because another one may have taken the port since.
    const user = recordedUser(state, origin) ?? (await listeningUser(session, state, origin));
    return user === undefined ? params : { ...params, user };
  };
  const checks = await Promise.all(setup.checks.map(complete));
  if (setup.kind !== "service" || !setup.unitCheck) return { ...setup, checks };
  return { ...setup, checks, unitCheck: await complete(setup.unitCheck) };
}

/**
 * Records the user that listens on the port of a unit's check. A new unit listens only once the cluster has started it,
 * so its user is recorded in a second change.
 */
export async function recordUnitListener(session: Session, setup: Setup, comment: string): Promise<void> {
  if (setup.kind !== "service") return;
  const state = await session.state();
  const completed = await withListenerUsers(session, state, setup);
  const user = completed.kind === "service" ? completed.unitCheck?.user : undefined;
  if (user === setup.unitCheck?.user) return;
  const { configuration } = applySetup(state.revision.configuration, completed);
  await session.request({ kind: "replace-configuration", configuration, base: state.revision.version, comment });
  session.print([`Recorded check-user=${user}: the check of ${setup.unit} sends its password only to that user.`, ""]);
}

function recordedUser({ revision }: ClusterState, origin: string): string | undefined {
  const check = listChecks(revision.configuration).find(
    ({ params }) => params.user && passwordOrigin(params) === origin,
  );
  return check?.params.user;
}

async function listeningUser(session: Session, state: ClusterState, origin: string): Promise<string | undefined> {
  const { nodes } = state.status;
  const members = sortedKeys(nodes).filter((node) => nodes[node]?.state === "member");
  const answers = members.map(async (node) => {
    const users = await query<string[]>(session, node, "find-listeners", origin).catch(ignoreDenial);
    return users.map((user) => ({ node, user }));
  });
  const listeners = (await Promise.all(answers)).flat();
  if (new Set(listeners.map(({ user }) => user)).size <= 1) return listeners[0]?.user;
  const list = listeners.map(({ node, user }) => `${user} on ${node}`).join(", ");
  throw unsafe(
    `different users listen at ${origin} (${list}): add user=NAME[,NAME] after the target, to say who may get its password`,
  );
}

/**
 * Returns an empty list for a request that was not permitted, and rethrows any other error. Only root may inspect a
 * node. Other users get the warning about a check without `user`.
 */
function ignoreDenial(error: unknown): string[] {
  if (error instanceof RequestError && error.exitCode === ExitCode.notPermitted) return [];
  throw error;
}
