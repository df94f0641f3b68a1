/**
 * Compares who listens on the ports of a set-up's checks, before any request is sent. The nodes' own records never guess
 * that an ordinary account may get a password, so a check with a password gets the parameter `user`.
 */

import type { Values } from "../../../core/cib/configuration.js";
import { isDynamicUid } from "../../../core/cib/health/check-listeners.js";
import { passwordOrigin } from "../../../core/cib/health/check-settings.js";
import { listChecks } from "../../../core/cib/health/checks.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { applySetup } from "../../../formats/setups/configuration.js";
import type { Setup } from "../../../formats/setups/options.js";
import { type CommandError, RequestError, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import { query } from "./hosts.js";

const FIRST_UNPRIVILEGED_PORT = 1024;

interface NodeListener {
  readonly node: NodeName;
  /** A name, or else a uid. */
  readonly user: string;
}

/** Adds `user` to the checks with a password, unless nothing listens. Throws CommandError if the listeners disagree. */
export async function withListenerUsers(session: Session, state: ClusterState, setup: Setup): Promise<Setup> {
  const complete = async (params: Values): Promise<Values> => {
    const origin = passwordOrigin(params);
    if (params.user) return params;
    if (origin === undefined) {
      await refuseDoubtfulListeners(session, state, params);
      return params;
    }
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
  const listeners = await findListeners(session, state, origin);
  // A dynamic uid ends with its process, and the nodes recognize that service by its unit.
  if (listeners.every(({ user }) => isDynamicUid(Number(user)))) return undefined;
  if (new Set(listeners.map(({ user }) => user)).size === 1) return listeners[0]?.user;
  throw differentUsers(origin, listeners);
}

/** Throws if the port of a new HTTP check belongs to root on one node, and to someone else on another. */
async function refuseDoubtfulListeners(session: Session, state: ClusterState, params: Values): Promise<void> {
  const url = httpUrl(params);
  if (!url || Number(url.port) < FIRST_UNPRIVILEGED_PORT) return;
  if (listChecks(state.revision.configuration).some((check) => httpUrl(check.params)?.origin === url.origin)) return;
  const listeners = await findListeners(session, state, url.origin);
  if (new Set(listeners.map(({ user }) => user === "root")).size > 1) throw differentUsers(url.origin, listeners);
}

function httpUrl({ target = "" }: Values): URL | null {
  return /^https?:/.test(target) ? URL.parse(target) : null;
}

async function findListeners(session: Session, state: ClusterState, origin: string): Promise<NodeListener[]> {
  const { nodes } = state.status;
  const members = sortedKeys(nodes).filter((node) => nodes[node]?.state === "member");
  const answers = members.map(async (node) => {
    const users = await query<string[]>(session, node, "find-listeners", origin).catch(ignoreDenial);
    return users.map((user) => ({ node, user }));
  });
  return (await Promise.all(answers)).flat();
}

function differentUsers(origin: string, listeners: readonly NodeListener[]): CommandError {
  const list = listeners.map(({ node, user }) => `${user} on ${node}`).join(", ");
  return unsafe(
    `different users listen at ${origin} (${list}): add user=NAME[,NAME] after the target, to say who runs the service`,
  );
}

/**
 * Returns an empty list for a request that was not permitted, and rethrows any other error. Only root may inspect a
 * node. For other users, the nodes decide alone.
 */
function ignoreDenial(error: unknown): string[] {
  if (error instanceof RequestError && error.exitCode === ExitCode.notPermitted) return [];
  throw error;
}
