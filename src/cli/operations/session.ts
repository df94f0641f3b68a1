/**
 * The context of a command: the CIB that it works on (backends/), the terminal and the common options.
 *
 * A session converts the daemon's errors to CommandError and confirms destructive actions. `--yes` and `--force`
 * confirm, `--no` declines, and without a terminal the command fails instead of guessing.
 *
 * Never: a request that writes leaves the session without having passed `approve`.
 */

import type { ClusterClient } from "../../client/cluster-client.js";
import type { Change } from "../../core/change/change.js";
import type { Impact } from "../../core/change/consequence.js";
import { isLarge } from "../../core/cib/configuration.js";
import { mayReadAttribute } from "../../core/cib/interpreted-attributes.js";
import type { JoinTokenInfo } from "../../core/cib/membership/credentials.js";
import { NO_REVISION } from "../../core/cib/revisions/history.js";
import type { Revision, RevisionVersion } from "../../core/cib/revisions/revision.js";
import type { StateScope } from "../../core/client/state-scope.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import { errorMessage } from "../../core/model/invariant.js";
import type { Pattern } from "../../core/model/pattern.js";
import { printable } from "../../core/model/printable.js";
import type { Activity } from "../../core/protocol/activity.js";
import {
  type ClusterState,
  REQUEST_CLASSES,
  type Request,
  type RequestOf,
  type Response,
} from "../../core/protocol/client-api.js";
import type { NodeFile } from "../../core/protocol/file-tasks.js";
import { problemText } from "../../formats/common/problem.js";
import type { XmlElement } from "../../formats/xml/element.js";
import { type Environment, refuseUnsupportedEnvironment } from "../common/cib-environment.js";
import { SYSTEM_CLOCK } from "../common/clock.js";
import {
  asCommandError,
  CommandError,
  commandFailed,
  Interrupted,
  ignoring,
  RequestError,
  unsafe,
} from "../common/command-error.js";
import { ExitCode, refusalExitCode } from "../common/exit-codes.js";
import { Interruption } from "../common/interruption.js";
import type { Output } from "../common/output.js";
import type { Terminal } from "../common/terminal.js";
import { type CibBackend, type CibXml, needsLiveCluster } from "./backends/backend.js";
import { LiveCib } from "./backends/live.js";
import { FileContents } from "./file-contents.js";
import { type Confirmation, PendingChanges } from "./pending-changes.js";
import type { CommonOptions, SessionServices } from "./session-services.js";

/** A state that was read this recently is good enough for a prediction. */
const MAX_STATE_AGE_MS = 500;
/** The exit codes that describe what came of a change, so that they may follow its commit. */
const ACTION_FAILURES: readonly number[] = [ExitCode.error, ExitCode.untested, ExitCode.timeout];

type ResponseOf<Kind extends Response["kind"]> = Extract<Response, { kind: Kind }>;

export { reportDeclined } from "./session-services.js";
export type { CommonOptions, Environment };

/** A session and the command line being run. The command line is recorded in the configuration history. */
export interface CommandContext {
  readonly session: Session;
  readonly line: string;
}

export class Session implements SessionServices {
  private client: ClusterClient | undefined;
  private changed = false;
  /** The whole revision that this session read last. */
  private lastRevision: Revision | undefined;
  private lastVersion: RevisionVersion | undefined;
  /** The state that this session read last, unless it has written since. */
  private lastRead: { readonly state: ClusterState; readonly atMs: number } | undefined;
  private readonly approved = new WeakSet<Change>();
  /** The predicted impact of the changes of the current command. */
  impact: Impact = [];
  /** The approved changes of the current command to the live cluster. */
  changes: readonly Change[] = [];
  /** With `--wait`, the cluster before the first of those changes. */
  before: ClusterState | undefined;
  /** The command has done what `--wait` asks for, because it could not do that at its end. */
  isResultChecked = false;
  private readonly printedOnce = new Set<string>();
  /** The set-ups that the current command has added or changed, and has yet to report on. */
  unreviewedSetups: string[] = [];
  /** Set by Ctrl-C in the interactive shell. The command then neither contacts the daemon nor gets a change approved. */
  isInterrupted = false;
  /** The name of the active shadow CIB; undefined for the live configuration. */
  shadow: string | undefined;
  /** The CIB file that replaces the live cluster. While it is set, the session never connects to the daemon. */
  readonly file: string | undefined;
  readonly contents = new FileContents((request) => this.exchange(request));
  private fileBackend: CibBackend | undefined;
  /** The report whose journal is read; undefined for the daemon's journal. */
  report: string | undefined;
  /** The filter that `crm history` applies. */
  historyFilter: HistoryFilter = {};
  /** Synthetic events to apply before a simulation, as crm_simulate options. See crm/cibstatus.ts. */
  syntheticEvents: readonly string[] = [];
  /** A CIB file whose status replaces the live status in simulations. */
  statusFile: string | undefined;
  /**
   * Returns the response that commands see in place of the daemon's. `crm report` uses it to redact what they print.
   */
  filter = (response: Response): Response => response;
  /** The uncommitted configuration changes. */
  readonly pendingChanges = new PendingChanges(this);

  constructor(
    readonly terminal: Terminal,
    private commandOptions: CommonOptions,
    /** The caller's environment. In the tool server it differs from `process.env`. */
    readonly environment: Environment = process.env,
    readonly clock = SYSTEM_CLOCK,
    readonly interruption = new Interruption(),
  ) {
    this.shadow = commandOptions.cib ?? (environment.CIB_shadow || undefined);
    this.file = environment.CIB_file;
    this.report = commandOptions.history;
  }

  /** Returns the options of the current command. */
  get options(): CommonOptions {
    return this.commandOptions;
  }

  /** Starts the next command of a shell, which reuses the connection. */
  beginCommand(options: CommonOptions): void {
    this.commandOptions = options;
    this.changed = false;
    this.impact = [];
    this.changes = [];
    this.before = undefined;
    this.isResultChecked = false;
    this.printedOnce.clear();
    this.unreviewedSetups = [];
  }

  print(lines: readonly Output[]): void {
    if (this.terminal.page) this.terminal.page(lines);
    else for (const line of lines) this.terminal.print(line);
  }

  info(text: string): void {
    this.terminal.printError(`INFO: ${text}`);
  }

  warn(text: string): void {
    this.terminal.printError(`WARNING: ${text}`);
  }

  /** Warns, unless an earlier step of the current command has passed the same text. */
  warnOnce(text: string): void {
    if (!this.printedOnce.has(text)) this.warn(text);
    this.printedOnce.add(text);
  }

  /** Like `warnOnce`, for information. */
  infoOnce(text: string): void {
    if (!this.printedOnce.has(text)) this.info(text);
    this.printedOnce.add(text);
  }

  /** Returns whether commands act on the running cluster, rather than on a shadow CIB or a file. */
  get isLive(): boolean {
    return this.shadow === undefined && this.file === undefined;
  }

  /**
   * Throws CommandError (exit code 102) if CIB_file is set. Commands that are about the daemon or the machine call it.
   */
  refuseFile(): void {
    if (this.file !== undefined) throw needsLiveCluster();
  }

  /** Returns the state of the selected CIB. With `scope`, the rest may be missing, so no change may be derived from it. */
  async state(scope?: StateScope): Promise<ClusterState> {
    return this.noteSize(await (await this.backend()).state(scope), scope);
  }

  /** Returns the state of the cluster or of CIB_file, ignoring an active shadow CIB. */
  async liveState(scope?: StateScope): Promise<ClusterState> {
    return this.noteSize(await (await this.liveBackend()).state(scope), scope);
  }

  /** A command that reads all of a large cluster usually goes on to simulate it. */
  private noteSize(state: ClusterState, scope: StateScope | undefined): ClusterState {
    if (!scope && this.terminal.progress && isLarge(state.revision.configuration)) this.terminal.progress.showNow();
    return state;
  }

  /** Returns the same as `liveState`, but avoids a round trip if the state has just been read. */
  async recentState(): Promise<ClusterState> {
    const { state, atMs = 0 } = this.lastRead ?? {};
    return state && performance.now() - atMs < MAX_STATE_AGE_MS ? state : this.liveState();
  }

  /** Returns the selected CIB as XML, with its status. For a file, this is the file's own XML. */
  async readCibXml(): Promise<CibXml> {
    return (await this.backend()).readXml();
  }

  /**
   * Validates and writes a changed copy of `base`, the result of `readCibXml`. Throws CommandError: exit code 78 if it
   * is invalid, 103 if the CIB has changed since `base`. The live cluster takes only the `<configuration>`.
   */
  async writeCibXml(element: XmlElement, base: CibXml, comment = "replace the CIB"): Promise<void> {
    if (!this.isLive) await this.approveLocal(comment);
    await (await this.backend()).writeXml(element, base, comment);
  }

  /** Returns the configuration revisions stored on this node, oldest first. */
  async revisions(): Promise<readonly Revision[]> {
    return (await this.query({ kind: "get-history" }, "history", "the configuration history")).revisions;
  }

  /** Returns the DC's word on what the cluster is working on. Commands use it through activity.ts. */
  activity(): Promise<Activity> {
    return this.query({ kind: "get-activity" }, "activity", "the DC's activity");
  }

  /** Returns all journal entries of this node or of the selected report, or this node's newest `limit`, in order. */
  async journal(limit?: number): Promise<readonly JournalEntry[]> {
    if (this.report !== undefined && !limit) return (await import("./saved-journal.js")).readReportJournal(this.report);
    return (await this.query({ kind: "get-journal", ...(limit && { limit }) }, "journal", "the journal")).entries;
  }

  /** Returns whether the current command has changed the cluster. */
  get hasChanged(): boolean {
    return this.changed;
  }

  /** Records a change that this command made through another node instead of the local daemon. */
  noteCommitted(): void {
    this.changed = true;
  }

  /** Records that this command has taken back all that it committed. */
  noteUndone(): void {
    this.changed = false;
  }

  /**
   * Validates changes, predicts their combined impact, and reports it or asks (changes/review.ts). Throws CommandError
   * unless they may be made. A command calls this itself only for several requests that belong together, for a change
   * that is not a request, or to add a question.
   */
  async approve(changes: readonly Change[], confirmation?: Confirmation): Promise<void> {
    await this.review(changes, this.isLive || changes.some(({ kind }) => kind === "stop-nodes"), confirmation);
  }

  /**
   * Approves a plan that takes several steps, each of which depends on the result of the last. `changes` describe its
   * end result. `explained` are the primitives for which the command has shown its own plan, so that the prediction
   * covers only the others. Returns the function that sends the steps' requests, which are not reviewed again.
   */
  async approveSteps(changes: readonly Request[], explained: readonly string[], confirmation?: Confirmation) {
    // A refusal must come before the question, and before the first of several steps.
    if (confirmation || changes.length > 1) for (const change of changes) await this.validate(change);
    await this.review(changes, true, confirmation, explained);
    return (request: Request): Promise<string> => {
      this.approved.add(request);
      return this.requestLive(request);
    };
  }

  /** Sends a request that only takes back an approved one of the same command. It also works after Ctrl-C. */
  async takeBack(request: Request): Promise<void> {
    this.approved.add(request);
    this.isInterrupted = false;
    await this.requestLive(request);
  }

  /** Approves a change outside the cluster's state. `description` is an imperative phrase. */
  async approveLocal(description: string, confirmation?: Confirmation): Promise<void> {
    await this.approve([{ kind: "local", description }], confirmation);
  }

  private async review(
    changes: readonly Change[],
    isLive: boolean,
    confirmation?: Confirmation,
    explained: readonly string[] = [],
  ): Promise<void> {
    if (this.options.isQuery) throw new Error("a command that is listed as a query tried to make a change");
    const predicted = isLive ? changes.filter((change) => this.isPredicted(change)) : [];
    const mayHaveImpact = predicted.length > 0 && !(await this.onlyStoreAttributes(predicted));
    if (mayHaveImpact || confirmation || this.options.dryRun) {
      const { review } = await import("./changes/review.js");
      const impact = await review(this, { changes, isLive, confirmation, reported: this.impact, explained });
      this.impact = [...this.impact, ...impact];
    }
    if (mayHaveImpact && this.options.wait) this.before ??= await this.recentState().catch(ignoring());
    // A signal that arrived during the prediction is handled only in the next round of the event loop.
    if (this.terminal.isTty) await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
    this.refuseIfInterrupted();
    for (const change of changes) this.approved.add(change);
    if (isLive) this.changes = [...this.changes, ...changes];
  }

  private refuseIfInterrupted(): void {
    if (this.isInterrupted) throw new Interrupted();
  }

  /**
   * Returns whether the impact of a change is predicted before it is made. Agents and monitoring scripts update
   * attributes many times a minute, and nobody reads their warnings.
   */
  private isPredicted(change: Change): boolean {
    if (change.kind === "local") return false;
    if (!this.options.isTool) return true;
    if (this.environment.OCF_RESOURCE_INSTANCE !== undefined) return false;
    if (change.kind !== "set-status-attributes") return true;
    return [...Object.keys(change.set), ...change.remove].some((name) => name === "standby" || name === "maintenance");
  }

  /** Returns whether the changes only set node attributes that the cluster does not read. A prediction would find nothing. */
  private async onlyStoreAttributes(changes: readonly Change[]): Promise<boolean> {
    const edits = changes.flatMap((each) =>
      each.kind === "edit" && each.edit.kind === "node-attribute" ? each.edit : [],
    );
    if (edits.length < changes.length) return false;
    const names = edits.flatMap(({ set, remove }) => [...Object.keys(set), ...remove]);
    const state = await this.liveState({ kind: "attributes", names }).catch(ignoring());
    return state !== undefined && !names.some((name) => mayReadAttribute(state.revision.configuration, name));
  }

  /** Throws RequestError if the cluster would refuse the request. Changes nothing. */
  async validate(request: Request): Promise<void> {
    await this.exchange({ ...request, validateOnly: true });
  }

  /** Approves the requests together, and then applies them in order. */
  async requestAll(requests: readonly Request[]): Promise<void> {
    await this.approve(requests);
    for (const request of requests) await this.request(request);
  }

  /** Applies the requests in order, and prints the message of each. Several are first approved together. */
  async requestAndReport(requests: readonly Request[]): Promise<void> {
    if (requests.length > 1) await this.approve(requests);
    for (const request of requests) this.info(await this.request(request));
  }

  /** Applies a request to the selected CIB and returns its message. */
  async request(request: Request, confirmation?: Confirmation): Promise<string> {
    if (this.isLive) return this.requestLive(request, confirmation);
    if (this.needsApproval(request)) await this.approve([request], confirmation);
    return (await this.backend()).request(request);
  }

  /** Sends a request and returns its message like `request`, but ignores an active shadow CIB. */
  async requestLive(request: Request, confirmation?: Confirmation): Promise<string> {
    if ((request.kind === "edit" || request.kind === "replace-configuration") && this.mayWatch(request)) {
      const { findBase, makeChange } = await import("./changes/change.js");
      const before = await findBase(this, request);
      if (before) return makeChange(this, { before, request, confirmation });
    }
    if (this.needsApproval(request)) await this.review([request], this.file === undefined, confirmation);
    return (await this.liveBackend()).request(request);
  }

  /**
   * Returns whether the command may wait for the result of the change. Callers of Pacemaker's tools expect no wait, and
   * an agent would wait for its own operation.
   */
  private mayWatch(request: Request): boolean {
    const isAdministrator = !this.options.isTool && this.environment.OCF_RESOURCE_INSTANCE === undefined;
    return isAdministrator && this.file === undefined && this.needsApproval(request);
  }

  private needsApproval(request: Request): boolean {
    return REQUEST_CLASSES[request.kind] !== "read" && !request.validateOnly && !this.approved.has(request);
  }

  /**
   * Runs one command. The exit code of a refused request guarantees that nothing was applied, so an error after a
   * committed write is reported as an unknown outcome instead. If a resulting cluster action fails or times out, its
   * exit code is kept.
   */
  async runCommand<T>(command: () => Promise<T>): Promise<T> {
    try {
      return await (this.terminal.progress?.showDuring(command) ?? command());
    } catch (error) {
      if (error instanceof Interrupted) throw commandFailed(`interrupted; ${this.describeOutcome()}`);
      const { exitCode, message } = asCommandError(error);
      const isActionFailure = !(error instanceof RequestError) && ACTION_FAILURES.includes(exitCode);
      if (!this.changed || isActionFailure || exitCode === ExitCode.outcomeUnknown) throw error;
      throw new RequestError("outcome-unknown", `the command failed after it had committed a change: ${message}`);
    }
  }

  /** Returns a clause that says what remains of a command that ends now. */
  private describeOutcome(): string {
    const includes = (wanted: Change["kind"]) => this.changes.some(({ kind }) => kind === wanted);
    if (!this.changed) return includes("local") ? "the steps so far stand: check `crm status`" : "nothing was changed";
    if (includes("roll-out-files"))
      return "the cluster continues the rollout, and rolls it back if it fails; for its outcome, run: crm file history";
    return "the change stands, and the cluster carries it out: check `crm status`";
  }

  /** Runs an agent operation or a readiness test, bypassing the scheduler, and returns its result. */
  runForcedOperation(request: RequestOf<"force-operation" | "check-resource">): Promise<ResponseOf<"operation">> {
    return this.query(request, "operation", "an operation result");
  }

  /** Returns a file on the disk of a member, or undefined if it has none. Only root may read it. */
  async nodeFile(node: string, path: string): Promise<NodeFile | undefined> {
    return (await this.query({ kind: "read-node-file", node, path }, "node-file", "a file")).file;
  }

  async joinTokens(): Promise<readonly JoinTokenInfo[]> {
    const response = await this.exchange({ kind: "get-join-tokens" });
    if (response.kind === "join-tokens") return response.tokens;
    throw commandFailed(`expected join tokens from the daemon, but got a ${response.kind} response`);
  }

  /** Asks the daemon to generate a join token. The token is not yet recorded in the cluster. */
  async generateJoinToken(): Promise<string> {
    const response = await this.connect()
      .then((client) => client.generateToken())
      .catch((error: unknown) => {
        throw connectionError(error);
      });
    if (response.kind === "refused") throw new CommandError(refusalExitCode(response.code), response.message);
    return response.kind === "done" ? response.message : "";
  }

  /** Yields the current cluster state, then each new one. */
  async *states(): AsyncIterable<ClusterState> {
    try {
      yield* (await this.connect()).watch();
    } catch (error) {
      throw connectionError(error);
    }
  }

  /**
   * Asks a yes/no question. `notice` is printed only before a prompt. Throws (exit code 107) if it cannot prompt. A dry
   * run assumes yes, so that it reaches the change.
   */
  async confirm(question: string, notice: readonly string[] = []): Promise<boolean> {
    if (this.options.no || this.isInterrupted) return false;
    if (this.options.yes || this.options.force || this.options.dryRun) return true;
    if (!this.terminal.isTty) {
      const reason = `confirmation required: "${question}?"; run the command again with --yes`;
      throw unsafe(reason);
    }
    for (const line of notice) this.terminal.printError(line);
    for (;;) {
      const answer = (await this.terminal.prompt(`${printable(question)} (y/n)? `))?.trim().toLowerCase();
      if (answer === undefined || ["n", "no"].includes(answer)) return false;
      if (["y", "yes"].includes(answer)) return true;
    }
  }

  /** Returns whether the user wants an optional step. Unlike `confirm`, it returns false if it cannot prompt. */
  async offer(question: string): Promise<boolean> {
    const { no, yes, force } = this.options;
    return no || yes || force || this.terminal.isTty ? this.confirm(question) : false;
  }

  close(): void {
    this.client?.close();
    this.client = undefined;
  }

  /** Returns the backend of the selected CIB. As in Pacemaker, a shadow CIB takes precedence over CIB_file. */
  private async backend(): Promise<CibBackend> {
    if (this.shadow === undefined) return this.liveBackend();
    return new (await import("./backends/shadow.js")).ShadowCib(this.shadow, this);
  }

  /** Returns the running cluster, or the file that stands in for it. */
  private async liveBackend(): Promise<CibBackend> {
    if (this.file !== undefined) {
      this.fileBackend ??= new (await import("./backends/file.js")).CibFile(this.file);
      return this.fileBackend;
    }
    return new LiveCib({
      state: async (scope) => (await this.query({ kind: "get-state" }, "state", "the cluster state", scope)).state,
      request: async (request) => {
        const response = await this.exchange(request);
        this.changed ||= REQUEST_CLASSES[request.kind] !== "read";
        return response.kind === "done" ? response.message : "";
      },
      validate: async (before, after) => {
        const { requireValid, translateEdited } = await import("./configuration-issues.js");
        const { configuration, notes } = translateEdited(before, after);
        const warnings = await requireValid(before, configuration, !this.options.force);
        for (const issue of [...notes, ...warnings]) this.warn(problemText(issue));
        return configuration;
      },
    });
  }

  /** Returns the response, which must be of this kind. `subject` names it in the error. */
  private async query<Kind extends Response["kind"]>(
    request: Request,
    kind: Kind,
    subject: string,
    scope?: StateScope,
  ) {
    const response = await this.exchange(request, scope);
    if (response.kind === kind) return response as ResponseOf<Kind>;
    throw commandFailed(`unexpected response from the daemon: expected ${subject}`);
  }

  private async exchange(request: Request, scope?: StateScope): Promise<Response> {
    this.refuseFile();
    if (this.needsApproval(request)) await this.review([request], true);
    await this.contents.sendFor(request);
    const startMs = performance.now();
    const { submit } = await import("../../client/submit.js");
    if (!this.lastVersion && REQUEST_CLASSES[request.kind] === "revision")
      await this.liveState({ kind: "nodes" }).catch(() => undefined);
    const received = await submit(() => this.connect(), request, this.lastVersion ?? NO_REVISION.version, scope);
    const response = scope ? received : withKnownRevision(received, this.lastRevision);
    const whole = response.kind === "state" && !scope ? response.state : undefined;
    if (response.kind !== "activity") this.lastRead = whole && { state: whole, atMs: performance.now() };
    if (response.kind === "refused") throw new RequestError(response.code, response.message);
    if (response.kind === "state") this.lastVersion = response.state.revision.version;
    this.lastRevision = whole?.revision ?? this.lastRevision;
    if (this.options.debug) {
      const elapsedMs = (performance.now() - startMs).toFixed(1);
      this.terminal.printError(`DEBUG: ${request.kind}: ${response.kind} after ${elapsedMs} ms`);
    }
    return this.filter(response);
  }

  private async connect(): Promise<ClusterClient> {
    this.refuseFile();
    this.refuseIfInterrupted();
    refuseUnsupportedEnvironment(this.environment);
    const { ClusterClient } = await import("../../client/cluster-client.js");
    // An interactive shell can outlive the daemon, so reconnect if necessary.
    if (this.client?.isClosed) this.client = undefined;
    this.client ??= await ClusterClient.open();
    return this.client;
  }
}

/**
 * Returns the response with `known` in place of an equal revision. Data derived from a configuration is cached by its
 * identity, so a poll must not replace it with an equal copy.
 */
function withKnownRevision(response: Response, known: Revision | undefined): Response {
  if (response.kind !== "state" || !known || !deepEqual(response.state.revision, known)) return response;
  return { ...response, state: { ...response.state, revision: known } };
}

function connectionError(error: unknown): CommandError {
  if (error instanceof CommandError) return error;
  return new CommandError(ExitCode.disconnected, `Connection to cluster failed: ${errorMessage(error)}`);
}

/** The settings of `crm history limit`, `detail` and `exclude`. */
export interface HistoryFilter {
  /** The time range, as the user typed it. */
  readonly from?: string;
  readonly to?: string;
  readonly detail?: boolean;
  /** Lines that match are hidden. */
  readonly exclude?: Pattern;
}
