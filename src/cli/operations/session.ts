/**
 * What a command works with: the cluster behind the local daemon, the terminal, and the options that every command has.
 *
 * A session turns each refusal of the daemon into a CommandError, and asks before what destroys: `--yes` and `--force` answer yes,
 * `--no` answers no, and where nobody can be asked the answer is a refusal, never a guess.
 */

import type { ClusterClient } from "../../client/cluster-client.js";
import type { JoinTokenInfo } from "../../core/cib/credentials.js";
import { NO_REVISION } from "../../core/cib/history.js";
import type { Revision, RevisionVersion } from "../../core/cib/revision.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import type { Pattern } from "../../core/model/pattern.js";
import { type ClusterState, REQUEST_CLASSES, type Request, type Response } from "../../core/protocol/client-api.js";
import { type Environment, refuseUnsupportedEnvironment } from "../common/cib-environment.js";
import { asCommandError, CommandError, RequestError } from "../common/command-error.js";
import { ExitCode, refusalExitCode } from "../common/exit-codes.js";
import type { Terminal } from "../common/terminal.js";
import { Draft } from "./pending-changes.js";
import type { Shadow } from "./shadow-cib.js";

export interface CommonOptions {
  readonly force: boolean;
  readonly yes: boolean;
  readonly no: boolean;
  /** Return only when the cluster has settled. */
  readonly wait: boolean;
  readonly colour: boolean;
  /** Instead of the line that was typed, for the history of the configuration. */
  readonly comment?: string;
  /** The shadow configuration to work on, instead of the running cluster's. */
  readonly cib?: string;
  /** The report whose journal is looked at, instead of the daemon's. */
  readonly history?: string;
  /** Say what is asked of the daemon, and how long it takes. */
  readonly debug?: boolean;
}

export type { Environment };

export class Session {
  private client: ClusterClient | undefined;
  private changed = false;
  /** The version of the configuration that this session read last. */
  private seen: RevisionVersion | undefined;
  /** The name of the shadow configuration that commands are about; undefined: the running cluster's. */
  shadow: string | undefined;
  /** The report, or kept session, whose journal is looked at; undefined: the daemon's. */
  report: string | undefined;
  /** What `crm history` looks at, until it is told otherwise. */
  looking: Looking = {};
  /** What shall have happened before a simulation begins, as options of crm_simulate (crm/cibstatus.ts). */
  whatIf: readonly string[] = [];
  /** A CIB whose status is taken for the cluster's then; undefined: as it is. */
  statusFile: string | undefined;
  /** Applied to every response of the daemon. `crm report` uses it to redact what commands print. */
  filter = (response: Response): Response => response;
  /** Of the configuration; without changes it is what is in force. */
  readonly draft = new Draft(this);

  constructor(
    readonly terminal: Terminal,
    private given: CommonOptions,
    /** Of whoever gave the command. */
    readonly environment: Environment = process.env,
  ) {
    this.shadow = given.cib ?? (environment.CIB_shadow || undefined);
    this.report = given.history;
  }

  /** Those of the command that is being run. */
  get options(): CommonOptions {
    return this.given;
  }

  /** In the shell one command follows the other, over the same connection. */
  begin(options: CommonOptions): void {
    this.given = options;
    this.changed = false;
  }

  print(lines: readonly string[]): void {
    if (this.terminal.page) this.terminal.page(lines);
    else for (const line of lines) this.terminal.print(line);
  }

  info(text: string): void {
    this.terminal.complain(`INFO: ${text}`);
  }

  warn(text: string): void {
    this.terminal.complain(`WARNING: ${text}`);
  }

  /** The cluster with the configuration that commands are about: in force, or that of a shadow. */
  async state(): Promise<ClusterState> {
    const live = await this.liveState();
    return this.shadow === undefined ? live : (await shadowOf(this.shadow)).inPlaceOf(live);
  }

  async liveState(): Promise<ClusterState> {
    const response = await this.exchange({ kind: "get-state" });
    if (response.kind === "state") return response.state;
    throw new CommandError(ExitCode.error, "the daemon answered with something else than the state of the cluster");
  }

  /** The revisions of the configuration that this node has, oldest first. */
  async revisions(): Promise<readonly Revision[]> {
    const response = await this.exchange({ kind: "get-history" });
    if (response.kind === "history") return response.revisions;
    throw new CommandError(ExitCode.error, "the daemon answered with something else than its history");
  }

  /** All entries of the journal that this node, or the report, has, in order. */
  async journal(): Promise<readonly JournalEntry[]> {
    if (this.report !== undefined) return (await import("./saved-journal.js")).readReportJournal(this.report);
    const response = await this.exchange({ kind: "get-journal" });
    if (response.kind === "journal") return response.entries;
    throw new CommandError(ExitCode.error, "the daemon answered with something else than its journal");
  }

  /** Something was asked for that the cluster may still be busy with. */
  get hasChanged(): boolean {
    return this.changed;
  }

  /** For a change that this command made through another node, not through the local daemon. */
  noteCommitted(): void {
    this.changed = true;
  }

  /** Whatever changes the configuration changes the shadow where one is used, and never the cluster. */
  async request(request: Request): Promise<string> {
    if (this.shadow === undefined) return this.requestLive(request);
    await (await shadowOf(this.shadow)).carryOut(request, await this.liveState());
    return "";
  }

  /** What the daemon says of it when it is done. */
  async requestLive(request: Request): Promise<string> {
    const response = await this.exchange(request);
    this.changed ||= REQUEST_CLASSES[request.kind] !== "read";
    return response.kind === "done" ? response.message : "";
  }

  /**
   * Runs one command. The exit codes of refusals promise that nothing was applied, so a failure that follows a committed
   * write is reported as an unknown outcome. Failures and timeouts of the actions that the write caused keep their codes.
   */
  async runCommand<T>(command: () => Promise<T>): Promise<T> {
    try {
      return await command();
    } catch (error) {
      const { exitCode, message } = asCommandError(error);
      const isAboutAction =
        !(error instanceof RequestError) && (exitCode === ExitCode.error || exitCode === ExitCode.timeout);
      if (!this.changed || isAboutAction || exitCode === ExitCode.outcomeUnknown) throw error;
      throw new RequestError("outcome-unknown", `the command failed after it had committed a change: ${message}`);
    }
  }

  /** How an operation of this node's agent ended that was wanted past the cluster. */
  async runByHand(request: Extract<Request, { kind: "run-by-hand" }>): Promise<Extract<Response, { kind: "ran" }>> {
    const response = await this.exchange(request);
    if (response.kind === "ran") return response;
    throw new CommandError(ExitCode.error, "the daemon answered with something else than how the operation ended");
  }

  async joinTokens(): Promise<readonly JoinTokenInfo[]> {
    const response = await this.exchange({ kind: "get-join-tokens" });
    if (response.kind === "join-tokens") return response.tokens;
    throw new CommandError(ExitCode.error, `expected join tokens from the daemon, but got a ${response.kind} response`);
  }

  /** A random join token that is not yet recorded in the cluster. */
  async invite(): Promise<string> {
    const response = await this.answered((client) => client.invite());
    return response.kind === "done" ? response.message : "";
  }

  /** Each state of the cluster from now on, the present one first. */
  async *states(): AsyncIterable<ClusterState> {
    try {
      yield* (await this.connect()).watch();
    } catch (error) {
      throw connectionError(error);
    }
  }

  /** `notice` is said before a person is asked, and only then. */
  async confirm(question: string, notice: readonly string[] = []): Promise<boolean> {
    if (this.options.no) return false;
    if (this.options.yes || this.options.force) return true;
    if (!this.terminal.isTty) {
      const why = `there is no terminal to ask on: "${question}?"; add --yes to mean it`;
      throw new CommandError(ExitCode.unsafe, why);
    }
    for (const line of notice) this.terminal.complain(line);
    for (;;) {
      const answer = (await this.terminal.ask(`${question} (y/n)? `))?.trim().toLowerCase();
      if (answer === undefined || ["n", "no"].includes(answer)) return false;
      if (["y", "yes"].includes(answer)) return true;
    }
  }

  /** For what can be left as it is: where nobody can be asked the answer is no. */
  async offer(question: string): Promise<boolean> {
    const { no, yes, force } = this.options;
    return no || yes || force || this.terminal.isTty ? this.confirm(question) : false;
  }

  close(): void {
    this.client?.close();
    this.client = undefined;
  }

  private async exchange(request: Request): Promise<Response> {
    const began = performance.now();
    const { submit } = await import("../../client/submit.js");
    if (!this.seen && REQUEST_CLASSES[request.kind] === "revision") await this.liveState().catch(() => undefined);
    const response = await submit(() => this.connect(), request, this.seen ?? NO_REVISION.version);
    if (response.kind === "refused") throw new RequestError(response.code, response.message);
    if (response.kind === "state") this.seen = response.state.revision.version;
    if (this.options.debug) {
      const ms = (performance.now() - began).toFixed(1);
      this.terminal.complain(`DEBUG: ${request.kind}: ${response.kind} after ${ms} ms`);
    }
    return this.filter(response);
  }

  private async answered(ask: (client: ClusterClient) => Promise<Response>): Promise<Response> {
    const response = await this.connect()
      .then(ask)
      .catch((error: unknown) => {
        throw connectionError(error);
      });
    if (response.kind === "refused") throw new CommandError(refusalExitCode(response.code), response.message);
    return response;
  }

  private async connect(): Promise<ClusterClient> {
    refuseUnsupportedEnvironment(this.environment);
    const { ClusterClient } = await import("../../client/cluster-client.js");
    // A shell outlives the daemon that it spoke to.
    if (this.client?.hasEnded) this.client = undefined;
    this.client ??= await ClusterClient.open();
    return this.client;
  }
}

async function shadowOf(name: string): Promise<Shadow> {
  return new (await import("./shadow-cib.js")).Shadow(name);
}

export function connectionError(error: unknown): CommandError {
  if (error instanceof CommandError) return error;
  const why = error instanceof Error ? error.message : String(error);
  return new CommandError(ExitCode.disconnected, `Connection to cluster failed: ${why}`);
}

export interface Looking {
  /** As they are typed. */
  readonly from?: string;
  readonly to?: string;
  readonly detail?: boolean;
  /** Lines that match it are left out. */
  readonly exclude?: Pattern;
}
