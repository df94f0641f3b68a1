/** `crm node standby`. */

import { isDeepStrictEqual } from "node:util";
import { DEFAULT_DRAIN_TIMEOUT_MS } from "../../../core/addresses/handover/settings.js";
import { applyChanges } from "../../../core/change/predict.js";
import { isAddressAgent, traitsOf } from "../../../core/cib/agent-traits.js";
import { inputWithoutSecrets } from "../../../core/client/scheduler-input.js";
import { formatDuration, type Millis, parseDuration } from "../../../core/model/duration.js";
import type { NodeName } from "../../../core/model/names.js";
import { shellLine } from "../../../core/model/shell.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import { tryView } from "../../../core/resources/scheduler/checked-view.js";
import { asCommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { type Standby, standbyRequests } from "../../operations/node-attributes.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";

/** Another change may get in between the reading of the configuration and its replacement. */
const MAX_ATTEMPTS = 3;
/** The exit codes of a DC that is too old for the combined request, and of a user who may only make the single ones. */
const UNAVAILABLE: readonly number[] = [ExitCode.invalidConfiguration, ExitCode.notPermitted, ExitCode.outdated];

export async function enterStandby(
  { session, options, line }: Invocation,
  state: ClusterState,
  nodes: readonly NodeName[],
  reboot: boolean,
): Promise<void> {
  const drainMs = typeof options.drain === "string" ? parseDrain(options.drain) : undefined;
  const standby: Standby = { reboot, drainMs, comment: session.options.comment };
  if (drainMs !== undefined) warnOfShorterTimeouts(session, state, nodes, drainMs);
  const ordered = nodes.length > 1 ? holdersLast(state, nodes) : nodes;
  const requests = ordered.flatMap((node) => standbyRequests(state, node, standby, line));
  if (nodes.length > 1 && session.isLive) {
    const send = await session.approveSteps(requests, []);
    await enterTogether(session, send, requests, line);
    // These finish the work, such as the removal of an earlier standby's comment. Most change nothing any more.
    for (const request of requests) await send(request);
  } else await session.requestAll(requests);
  for (const node of nodes) session.info(`standby node ${node}`);
}

function parseDrain(text: string): Millis {
  const drainMs = parseDuration(text);
  if (drainMs !== undefined) return drainMs;
  throw usageError(`invalid --drain '${text}': use a duration such as 30s or 2min, or 0 to close the sessions at once`);
}

function warnOfShorterTimeouts(session: Session, state: ClusterState, nodes: readonly NodeName[], drainMs: Millis) {
  const settings = tryView(inputWithoutSecrets(state, Date.now()))?.settings;
  for (const address of settings?.primitives.filter(({ agent }) => traitsOf(agent).drain === "holds") ?? []) {
    const timeouts = (settings?.nodes ?? [])
      .filter(({ name }) => nodes.includes(name))
      .map((node) => parseDuration(address.parametersOn(node).drain_timeout ?? "") ?? DEFAULT_DRAIN_TIMEOUT_MS);
    const timeoutMs = Math.min(...timeouts);
    if (timeoutMs >= drainMs) continue;
    const command = `crm resource param ${shellLine([address.id, "set", "drain_timeout", formatDuration(drainMs)])}`;
    session.warn(
      `--drain only shortens a drain, so that of ${address.id} ends after ${formatDuration(timeoutMs)}; ` +
        `for a longer one, first run: ${command}`,
    );
  }
}

/** Returns the nodes in the order that causes the fewest needless moves if they enter standby one by one. */
function holdersLast(state: ClusterState, nodes: readonly NodeName[]): NodeName[] {
  const observation = tryView(inputWithoutSecrets(state, Date.now()))?.observation;
  const holders = (observation?.instances ?? []).flatMap(({ resource, active }) =>
    active
      .filter(
        ({ role }) =>
          role === "Promoted" || isAddressAgent(resource.agent) || !(resource.clone || resource.isFenceDevice),
      )
      .map(({ node }) => observation?.nodes[node]?.name),
  );
  return nodes.toSorted((a, b) => Number(holders.includes(a)) - Number(holders.includes(b)));
}

/** Puts all nodes in standby in one step, so that nothing moves to a node whose turn is still to come. */
async function enterTogether(
  session: Session,
  send: (request: Request) => Promise<string>,
  requests: readonly Request[],
  comment: string,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const combined = combine(await session.state(), requests, comment);
    try {
      if (combined) await send(combined);
      return;
    } catch (error) {
      const { exitCode, message } = asCommandError(error);
      if (exitCode === ExitCode.outdated && attempt < MAX_ATTEMPTS) continue;
      if (!UNAVAILABLE.includes(exitCode)) throw error;
      return session.warn(`the nodes enter standby one by one, so a service may move twice: ${message}`);
    }
  }
}

/** Returns one request that sets `standby` like all of `requests`, or undefined if that would change nothing. */
function combine(state: ClusterState, requests: readonly Request[], comment: string): Request | undefined {
  const [first, ...others] = requests.flatMap((request) =>
    request.kind === "set-status-attributes" && "standby" in request.set ? request : [],
  );
  if (first) return { ...first, remove: [], otherNodes: others.map(({ node }) => node) };
  const { configuration } = applyChanges(state, requests, Date.now()).revision;
  if (isDeepStrictEqual(configuration, state.revision.configuration)) return undefined;
  return { kind: "replace-configuration", configuration, base: state.revision.version, comment };
}
