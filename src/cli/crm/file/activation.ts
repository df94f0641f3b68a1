/**
 * Reports where the files of a committed rollout are in effect. A file is *active* on a node if one of its resources
 * runs there and reads it. Anywhere else it is only *installed*.
 */
import { traitsOf } from "../../../core/cib/agent-traits.js";
import { primitivesOf } from "../../../core/cib/configuration.js";
import { listPaths } from "../../../core/cib/files/managed-files.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { memberNames } from "../../../core/cluster/membership/view.js";
import { at } from "../../../core/model/collections.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import { memoize } from "../../../core/model/records.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { ProxyInput } from "../../../core/protocol/file-tasks.js";
import { standbysFirst } from "../../../core/resources/scheduler/reload-order.js";
import type { FileRow } from "../../../status/resources/files.js";
import type { Session } from "../../operations/session.js";
import { INCOMPLETE_REASON, listProxies, manageCommand, type NodeInputs, queryInputs } from "./inputs.js";

/** One resource on one node. */
interface Reader {
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly isRunning: boolean;
  /** Undefined if the resource is no proxy. Only the administrator knows what it reads, and has said so. */
  readonly inputs: NodeInputs | undefined;
}

type Use = { readonly kind: "active" | "stopped" | "unread" } | { readonly kind: "unknown"; readonly reason: string };

/** Prints a line for each file, and then why it is not active on some of the nodes that have installed it. */
export async function reportActivation(session: Session, state: ClusterState, rows: readonly FileRow[]): Promise<void> {
  const readers: Reader[] = [];
  for (const resource of new Set(rows.flatMap(({ resources }) => resources)))
    readers.push(...(await findReaders(session, state, resource)));
  const exceptions: { path: string; resource: ResourceId; nodes: string; use: Use }[] = [];
  for (const { path, version, special, resources, nodes } of rows) {
    const installed = nodes.filter(({ state }) => state !== "offline" && state !== "outdated").map(({ node }) => node);
    if (special?.kind === "deleted") {
      session.info(`${path}: deleted on ${installed.join(" ")}`);
      continue;
    }
    const uses = readers
      .filter(({ resource, node }) => resources.includes(resource) && installed.includes(node))
      .map((reader) => ({ ...reader, use: findUse(reader, path) }));
    const active = installed.filter((node) => uses.some((each) => each.node === node && each.use.kind === "active"));
    session.info(`${path}: version ${version} is ${describePlaces(installed, active)}`);
    for (const group of Map.groupBy(uses, ({ resource, use }) => JSON.stringify([resource, use])).values())
      exceptions.push({ ...at(group, 0), path, nodes: group.map(({ node }) => node).join(" ") });
  }
  for (const group of Map.groupBy(exceptions, ({ resource, nodes, use }) =>
    JSON.stringify([resource, nodes, use]),
  ).values()) {
    const { resource, nodes, use } = at(group, 0);
    const paths = listPaths(group.map(({ path }) => path));
    if (use.kind === "unread")
      session.warn(
        `${resource} does not read ${paths} on ${nodes}: include, link or name each file in its configuration, and then run: ${manageCommand(state, resource)}`,
      );
    if (use.kind === "unknown")
      session.warn(`cannot tell whether ${resource} reads ${paths} on ${nodes}: ${use.reason}`);
    if (use.kind !== "stopped") continue;
    const text = `${resource} is not running on ${nodes}, and loads the files when it starts there`;
    // A resource that is not cloned is always stopped on its standbys.
    if (readers.some((each) => each.resource === resource && each.isRunning)) session.info(text);
    else session.warn(`${text}; not tested: whether it serves clients with them`);
  }
  warnOfUnreadable(session, readers);
}

/** Warns of the files that a proxy's workers need for requests, and cannot read. No test request shows that. */
function warnOfUnreadable(session: Session, readers: readonly Reader[]): void {
  const unreadable = readers.flatMap(({ resource, node, inputs }) =>
    (inputs?.kind === "listed" ? inputs.files : [])
      .filter(({ perRequest }) => perRequest === "unreadable")
      .map(({ realPath }) => ({ resource, node, path: realPath })),
  );
  for (const group of Map.groupBy(unreadable, ({ resource, path }) => `${resource} ${path}`).values()) {
    const { resource, path } = at(group, 0);
    session.warn(
      `the workers of ${resource} cannot read ${path} on ${group.map(({ node }) => node).join(" ")}, so the requests that need it fail; let their group enter its directories, and run: crm file add ${shellQuote(path)} --owner root:GROUP --mode 640`,
    );
  }
}

function describePlaces(installed: readonly NodeName[], active: readonly NodeName[]): string {
  const others = installed.filter((node) => !active.includes(node)).join(" ");
  if (active.length === 0) return `installed on ${others}`;
  return `active on ${active.join(" ")}${others && `, and only installed on ${others}`}`;
}

async function findReaders(session: Session, state: ClusterState, resource: ResourceId): Promise<Reader[]> {
  const nodes = memberNames(state.view);
  const steps = standbysFirst(inputWithSecrets(state, Date.now()), [resource], nodes);
  const primitive = state.revision.configuration.resources.flatMap(primitivesOf).find(({ id }) => id === resource);
  let answers: readonly NodeInputs[] = [];
  if (listProxies(state).includes(resource)) answers = await queryInputs(session, state, resource);
  else if (primitive && traitsOf(primitive.agent).role === "proxy")
    answers = nodes.map((node) => ({ node, kind: "unknown", reason: "its agent cannot list its files" }));
  return nodes.map((node) => {
    const inputs = answers.find((each) => each.node === node);
    // In maintenance, the status does not show that somebody has stopped the proxy.
    const isGone = inputs?.kind === "listed" && !inputs.isRunning;
    return { resource, node, inputs, isRunning: !isGone && steps.some((each) => each.node === node && each.isActive) };
  });
}

const pathsIn = memoize(
  (files: readonly ProxyInput[]) => new Set(files.flatMap(({ path, realPath }) => [path, realPath])),
);

function findUse({ inputs, isRunning }: Reader, path: string): Use {
  const isUnlisted = inputs?.kind === "listed" && !pathsIn(inputs.files).has(path);
  if (isUnlisted && inputs.isComplete) return { kind: "unread" };
  if (!isRunning) return { kind: "stopped" };
  if (isUnlisted) return { kind: "unknown", reason: INCOMPLETE_REASON };
  return inputs?.kind === "unknown" ? { kind: "unknown", reason: inputs.reason } : { kind: "active" };
}
