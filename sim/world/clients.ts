/** Requests to the simulated daemons, from administrators and from resource agents. */
import { NO_REVISION } from "../../src/core/cib/revisions/history.js";
import { type AttemptResult, RETRY_WINDOW_MS } from "../../src/core/client/retry.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { TraceFields } from "../../src/core/model/trace.js";
import type { Request, Response } from "../../src/core/protocol/client-api.js";
import { isInMaintenance, isTrue, valuesOf, writtenPrimitives } from "../checks/documented-rules.js";
import { MARK_PREFIX } from "../checks/invariants.js";
import { Violation } from "../checks/violation.js";
import { quoteIfNeeded } from "../trace-log.js";
import type { DaemonLoop } from "./daemon-loop.js";
import { contentRequests } from "./files.js";
import type { Daemon } from "./machine.js";
import { runClient } from "./retrying-client.js";
import type { WorldState } from "./state.js";
import { transmitResponse } from "./wire.js";

export class Clients<State> {
  /** Each entry is `RESOURCE on NODE`. */
  readonly released = new Set<string>();
  #nextId = 1;

  constructor(
    private readonly world: WorldState<State>,
    private readonly loop: DaemonLoop<State>,
  ) {}

  /** Sends an administrator's request, and records the result in the trace under `label`. */
  request(node: NodeName, label: string, request: Request, retries: boolean): void {
    const { world } = this;
    if ("comment" in request) world.recordCause(node, { code: quoteIfNeeded(request.comment), text: request.comment });
    const finish = (result: AttemptResult, wasInDoubt = false) => this.#finish(node, label, result, wasInDoubt);
    // The host stores contents in order, so the request need not wait for the answers.
    for (const each of contentRequests(request)) this.#send(node, each, () => undefined);
    if (retries) this.ask(node, request, finish);
    else this.#send(node, request, finish);
  }

  /** Sends a request with the retries of the production client, and records nothing. */
  ask(node: NodeName, request: Request, finish: (result: AttemptResult, wasInDoubt: boolean) => void): void {
    const { world } = this;
    const since = (world.stateOf(node)?.revision ?? NO_REVISION).version;
    runClient(
      { queue: world.queue, send: (attempt, onResult) => this.#send(node, attempt, onResult), finish },
      { request, id: `request-${this.#nextId++}`, since, retryUntil: world.now + RETRY_WINDOW_MS },
    );
  }

  /** Sends a resource agent's request to set or delete a transient attribute of its node. */
  setAttribute(node: NodeName, name: string, value: string | undefined, onAnswered: () => void): void {
    const { daemon } = this.world.machine(node);
    if (!daemon) {
      onAnswered();
      return;
    }
    const id = this.#nextId++;
    daemon.agentRequests.set(id, onAnswered);
    const change = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
    const request: Request = { kind: "set-status-attributes", node, ...change };
    this.loop.deliverAfter(0, daemon, { kind: "request", id, author: "root", request });
  }

  reply(daemon: Daemon<State>, id: number, response: Response): void {
    const onAnswered = daemon.agentRequests.get(id);
    if (onAnswered) {
      daemon.agentRequests.delete(id);
      onAnswered();
      return;
    }
    const onResult = daemon.requests.get(id);
    if (!onResult) throw new Violation("a request was answered twice or was never sent", { node: daemon.node, id });
    daemon.requests.delete(id);
    onResult(transmitResponse(response));
  }

  #send(node: NodeName, request: Request, onResult: (result: AttemptResult) => void): void {
    const { world } = this;
    const { daemon } = world.machine(node);
    world.markActivity();
    if (!daemon) {
      onResult({ kind: "not-sent", message: "no daemon is running" });
      return;
    }
    for (const offNode of nodesConfirmedOff(request))
      if (!world.machine(offNode).powered) world.invariants.knownEmpty(offNode);
    if (request.kind === "fail")
      world.machines.find(({ name }) => name === request.node)?.resources.failures.add(request.resource);
    const id = this.#nextId++;
    this.#noteReleased(request);
    // The start of an address is the DC's, so it needs a pending record like any other.
    if (request.kind === "force-operation" && request.operation !== "start")
      daemon.forcedOperations.add(`${request.operation} ${request.resource}`);
    daemon.requests.set(id, (result) => {
      this.#noteReleased(request);
      onResult(result);
    });
    this.loop.deliverAfter(0, daemon, { kind: "request", id, author: "root", request });
  }

  /**
   * Records the resources that the request releases from the cluster. A refresh in maintenance releases the resources
   * that were deleted in maintenance (docs/concepts/resources.md).
   */
  #noteReleased(request: Request): void {
    if (request.kind !== "refresh") return;
    const { configuration } = this.world.invariants;
    const configured = writtenPrimitives(configuration).map(({ id }) => id);
    const stopsDeleted = isTrue(valuesOf(configuration.properties)["stop-orphan-resources"], true);
    for (const { name, resources } of this.world.machines) {
      if ((request.node ?? name) !== name || (stopsDeleted && !isInMaintenance(configuration, name))) continue;
      for (const id of resources.active.keys()) {
        if ((request.resource ?? id) !== id || configured.includes(id)) continue;
        if (!stopsDeleted || this.world.invariants.deletionsOf(id).some((each) => isInMaintenance(each, name)))
          this.released.add(`${id} on ${name}`);
      }
    }
  }

  #finish(node: NodeName, label: string, result: AttemptResult, wasInDoubt: boolean): void {
    const { world } = this;
    const name = `command.${result.kind}` as const;
    if (result.kind === "not-sent" || result.kind === "no-answer") {
      world.record(node, { name, level: "warn", fields: { command: label }, text: `${label}: ${result.message}` });
      return;
    }
    world.recordInfo(node, name, { command: label, ...responseFields(result) }, `${label}: ${formatResponse(result)}`);
    if (!label.startsWith(MARK_PREFIX)) return;
    if (result.kind === "done") world.invariants.acknowledges(node, label, wasInDoubt);
    if (result.kind === "refused" && result.code !== "outcome-unknown") world.invariants.refuses(label);
  }
}

function responseFields(response: Response): TraceFields {
  if (response.kind === "refused") return { code: response.code };
  if (response.kind === "operation") return response.timedOut ? { timedOut: true } : { rc: response.rc };
  return {};
}

function formatResponse(response: Response): string {
  switch (response.kind) {
    case "done":
      return `done${response.message === "" ? "" : `, ${response.message}`}`;
    case "refused":
      return `refused (${response.code}): ${response.message}`;
    case "operation":
      return `ran: ${response.timedOut ? "timed out" : `exit code ${response.rc}`}`;
    case "join-tokens":
      return `${response.tokens.length} join tokens`;
    default:
      return response.kind;
  }
}

/** Returns the nodes that the administrator declares to be off, rightly or not. */
function nodesConfirmedOff(request: Request): readonly NodeName[] {
  if (request.kind === "confirm-fenced") return [request.node];
  if (request.kind === "force-quorum") return request.nodes;
  if (request.kind !== "change-membership" || !request.force) return [];
  return request.edits.flatMap((edit) => (edit.kind === "remove-node" ? [edit.node] : []));
}
