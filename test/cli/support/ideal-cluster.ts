/**
 * A stand-in for the daemon, for commands that run in the test's process and in virtual time. It costs a fraction of a
 * simulated cluster. Whenever a command waits, lb1 starts every resource, and the other nodes start the clones.
 * Requests that it does not model, such as moves, succeed without an effect.
 */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { ExitCode } from "../../../src/cli/common/exit-codes.js";
import { ClusterClient } from "../../../src/client/cluster-client.js";
import { withCheckResults } from "../../../src/core/change/check-results.js";
import { type Primitive, primitivesOf } from "../../../src/core/cib/configuration.js";
import { listChecks } from "../../../src/core/cib/health/checks.js";
import type { Revision } from "../../../src/core/cib/revisions/revision.js";
import type { OperationRecord } from "../../../src/core/cib/status.js";
import { initialConfiguration } from "../../../src/core/cluster/joining/initial-configuration.js";
import { OcfRc } from "../../../src/core/model/ocf.js";
import { mapValues, pick } from "../../../src/core/model/records.js";
import type { Request, RequestOf, Response } from "../../../src/core/protocol/client-api.js";
import { clusterState, member, record, stopped } from "../../unit/status/cluster-states.js";
import { useVirtualTime } from "../../virtual-time.js";
import { runCrm } from "./run-crm.js";

const DONE: Response = { kind: "done", message: "" };

type TrialAnswer = Partial<Extract<Response, { kind: "operation" }>>;

export class IdealCluster {
  state = clusterState({ configuration: initialConfiguration(undefined) });
  /** Oldest first, without those that only ask for validation or for the DC's activity. */
  readonly requests: Request[] = [];
  /** The types of the agents that cannot start. A failure lasts until its cleanup. */
  readonly brokenAgents = new Set<string>();
  /** Whether the health checks fail once they run. */
  checksFail = false;
  /** Whether the cluster has yet to load its quorate.yaml, and so accepts only a file. */
  awaitsFile = false;
  /** Returns how the result of a trial differs from a success. */
  answerTrial: (trial: RequestOf<"check-resource">) => TrialAnswer | undefined = () => undefined;
  /** If set, commands run on a terminal and without `--yes`. Returns the user's answer to a question. */
  answerQuestion: (() => string) | undefined;
  /** Each runs once, when a command next waits for the cluster. */
  readonly duringWait: (() => unknown)[] = [];
  /** Each runs once, when the next configuration arrives. */
  readonly beforeWrite: (() => unknown)[] = [];
  private readonly history: Revision[] = [];
  private readonly failedResources = new Set<string>();

  constructor(private readonly context: TestContext) {
    useVirtualTime(context, async () => {
      await this.duringWait.shift()?.();
      this.converge();
    });
    context.mock.method(ClusterClient, "open", async () => ({
      request: async (request: Request) => this.respond(request),
      close: () => undefined,
    }));
    this.converge();
  }

  /** Returns both output streams of `crm --yes LINE`, and asserts its exit code. */
  async crm(line: string, expectedCode: number = ExitCode.ok): Promise<string> {
    const { exitCode, output } = await runCrm(line, this);
    assert.equal(exitCode, expectedCode, output);
    return output;
  }

  /** Returns the path of a new file, which is removed after the test. */
  writeFile(text: string): string {
    const folder = mkdtempSync(join(tmpdir(), "quorate-test-"));
    this.context.after(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, "input"), text);
    return join(folder, "input");
  }

  /** The trials that the nodes have run, as `RESOURCE@NODE`. */
  get trials(): string[] {
    return this.requests.flatMap((each) =>
      each.kind === "check-resource" ? `${each.operation.resource}@${each.node}` : [],
    );
  }

  /** Adds a revision that differs from the newest by `changes`. */
  commit(changes: Partial<Revision>): void {
    const { revision } = this.state;
    this.history.push(revision);
    const version = { ...revision.version, number: revision.version.number + 1 };
    this.state = { ...this.state, revision: { ...revision, ...changes, version } };
  }

  private respond(request: Request): Response {
    if (this.awaitsFile && request.kind === "replace-configuration" && !request.applied)
      return { kind: "refused", code: "failed", message: "quorate.yaml is not loaded" };
    if (request.validateOnly) return DONE;
    if (request.kind === "get-activity") return { kind: "activity", text: "", operations: [] };
    this.requests.push(request);
    switch (request.kind) {
      case "get-state":
        return { kind: "state", state: this.state };
      case "get-history":
        return { kind: "history", revisions: [...this.history, this.state.revision] };
      case "check-resource":
        return { kind: "operation", timedOut: false, rc: OcfRc.ok, reason: "", ...this.answerTrial(request) };
      case "cleanup":
        this.failedResources.delete(request.resource ?? "");
        this.converge();
        return DONE;
      case "replace-configuration":
        this.beforeWrite.shift()?.();
        if (request.base && request.base.number !== this.state.revision.version.number)
          return { kind: "refused", code: "conflict", message: "the configuration has changed" };
        this.commit(pick(request, "configuration", "comment", "secrets"));
        return DONE;
      default:
        return DONE;
    }
  }

  private converge(): void {
    const { status, revision } = this.state;
    const nodes = mapValues(status.nodes, (_, node) => {
      const records = revision.configuration.resources.flatMap((resource) => {
        const isPlaced = node === "lb1" || resource.kind === "clone";
        return primitivesOf(resource).flatMap((each) => (isPlaced ? this.start(each) : stopped(each)));
      });
      return member(records);
    });
    const checks = listChecks(revision.configuration);
    const failures = checks.flatMap(({ id }) => Object.keys(nodes).map((node) => ({ resource: id, node })));
    const started = { ...this.state, status: { ...status, nodes } };
    this.state = withCheckResults(started, checks, this.checksFail ? failures : []);
  }

  private start(primitive: Primitive): OperationRecord[] {
    if (this.brokenAgents.has(primitive.agent.type)) this.failedResources.add(primitive.id);
    if (!this.failedResources.has(primitive.id)) return [record(primitive, "start")];
    return [record(primitive, "start", { rc: OcfRc.notConfigured }), record(primitive, "stop")];
  }
}
