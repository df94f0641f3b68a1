/** `crm backend expect`: stores which servers of a backend are meant to be up. */
import type { Configuration, Values } from "../../../core/cib/configuration.js";
import { applyEdit } from "../../../core/cib/editing/edits.js";
import {
  BACKEND_EXPECT,
  EXPECTATIONS,
  type Expectation,
  formatExpectations,
  isBackendName,
} from "../../../core/cib/health/backend-expectations.js";
import { type Backend, backendId, expectationOf, expectationsOf } from "../../../core/cib/health/backend-states.js";
import { backendsOfMembers, findUnknownExpectations } from "../../../core/health/forecast/backend-advice.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { commandFailed, noSuchObject, usageError } from "../../common/command-error.js";
import { PendingChanges } from "../../operations/pending-changes.js";
import type { CommandContext, Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { retryOnConflict } from "./change.js";
import { NO_REPORT_HINT, readProxies, selectResources } from "./selection.js";

type Target = Pick<Backend, "resource" | "backend">;

const MEANINGS: Readonly<Record<Expectation, string>> = {
  all: "expects all its servers to be up",
  one: "expects one server to be up, which may be a backup with a health check; the others raise no alarm",
  optional: "is optional: it raises no alarm and moves no address, even if no server is up",
};

export async function expect(call: Invocation): Promise<void> {
  const [names = "", word] = call.args;
  const expectation = EXPECTATIONS.find((each) => each === word);
  if (!expectation) throw usageError(`invalid expectation '${word}': use all, one or optional`);
  const state = await call.session.state();
  const targets = [...new Set(names.split(","))].flatMap((name) => findBackends(call, state, name));
  await storeExpectation(call, targets, expectation);
}

/** Commits the expectation of these backends in one revision, and says what it means. */
export async function storeExpectation(
  { session, line }: CommandContext,
  targets: readonly Target[],
  expectation: Expectation,
): Promise<void> {
  await retryOnConflict(async () => {
    const state = await session.state();
    let { configuration } = state.revision;
    for (const target of targets)
      configuration = withExpectation(configuration, target, expectation, isUnusedOnAnyNode(state, target));
    const changes = new PendingChanges(session);
    changes.stage(state, configuration, line, true);
    await changes.commit();
  });
  for (const { resource, backend } of targets)
    session.info(`backend ${backend} of ${resource} ${MEANINGS[expectation]}`);
}

/** Warns of each expectation that names no backend, for the proxies of these servers. */
export function warnOfUnknownBackends(session: Session, state: ClusterState, servers: readonly Target[]): void {
  for (const { proxy, text, advice } of findUnknownExpectations(state))
    if (servers.some(({ resource }) => resource === proxy)) session.warn(`${text}; ${advice}`);
}

/** Returns whether a node reports that the backend has servers, but gets no clients. */
function isUnusedOnAnyNode(state: ClusterState, target: Target): boolean {
  return backendsOfMembers(state).some(({ id, isUnused }) => isUnused && id === backendId(target));
}

/** Returns the backend of that name in each selected proxy that has one. With --force, an unknown name is accepted. */
function findBackends({ options, session }: Invocation, state: ClusterState, backend: string): Target[] {
  if (!isBackendName(backend))
    throw usageError(
      `${JSON.stringify(backend)} is not the name of a backend: use the part before the slash in \`crm backend list\``,
    );
  const { servers, unreported } = readProxies(state, options);
  const candidates = selectResources(state, options.resource).map((resource) => ({ resource, backend }));
  const known = candidates.filter(
    ({ resource }) =>
      expectationsOf(state.revision.configuration, resource).has(backend) ||
      servers.some((server) => server.resource === resource && server.backend === backend),
  );
  if (known.length > 0) return known;
  if (session.options.force) return candidates;
  const detail =
    unreported.length > 0
      ? `${unreported.join(", ")} reports no servers: ${NO_REPORT_HINT}`
      : `the backends with servers are: ${[...new Set(servers.map((server) => server.backend))].join(", ")}`;
  throw noSuchObject(`unknown backend '${backend}'; ${detail}; use --force to store the expectation in advance`);
}

/**
 * Returns the configuration with the backend's expectation set. `all` is not stored, unless it must override a
 * template, or the default of an unused backend.
 */
function withExpectation(
  configuration: Configuration,
  { resource, backend }: Target,
  expectation: Expectation,
  isUnused: boolean,
): Configuration {
  const store = (value: string) => {
    const set: Values = value ? { [BACKEND_EXPECT]: value } : {};
    const remove = value ? [] : [BACKEND_EXPECT];
    const edited = applyEdit(configuration, { kind: "resource-meta", resource, set, remove }, []);
    if (edited.kind === "refused")
      throw commandFailed(
        `cannot set ${BACKEND_EXPECT} of ${resource}: use \`crm configure edit ${shellQuote(resource)}\``,
      );
    return edited.configuration;
  };
  const others = new Map(expectationsOf(configuration, resource));
  others.delete(backend);
  const withoutEntry = store(formatExpectations(others));
  if (!isUnused && expectationOf(withoutEntry, resource, backend) === expectation) return withoutEntry;
  return store(formatExpectations(others.set(backend, expectation)));
}
