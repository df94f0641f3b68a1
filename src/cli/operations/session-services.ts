/** The part of a `Session` that the code below it uses: the path of a change, and waiting. `Session` documents it. */

import type { Impact } from "../../core/change/consequence.js";
import type { StateScope } from "../../core/client/state-scope.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import type { Activity } from "../../core/protocol/activity.js";
import type { ClusterState, Request, RequestOf, Response } from "../../core/protocol/client-api.js";
import type { NodeFile } from "../../core/protocol/file-tasks.js";
import type { Clock } from "../common/clock.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Interruption } from "../common/interruption.js";
import type { Output } from "../common/output.js";
import type { Terminal } from "../common/terminal.js";
import type { FileContents } from "./file-contents.js";
import type { Confirmation } from "./pending-changes.js";

export interface CommonOptions {
  readonly force: boolean;
  readonly yes: boolean;
  readonly no: boolean;
  /** Wait until the cluster is idle before returning. */
  readonly wait: boolean;
  readonly colour: boolean;
  /** Whether standard output is a terminal, so that no script parses it. */
  readonly isScreen?: boolean;
  /** Replaces the command line as the comment in the configuration history. */
  readonly comment?: string;
  /** The shadow CIB to work on instead of the live configuration. */
  readonly cib?: string;
  /** The report whose journal is read instead of the daemon's. */
  readonly history?: string;
  /** Print each request to the daemon with its duration. */
  readonly debug?: boolean;
  /** Show the first change and its impact, and end the command instead of making it. */
  readonly dryRun?: boolean;
  /** Run the trials that are not inert even in a preview, and before a question. */
  readonly runChecks?: boolean;
  /** Show set-ups as resources and constraints, and list the planned actions. */
  readonly showResources?: boolean;
  /** Keep a change even if it breaks a service. */
  readonly noUndo?: boolean;
  /** The command only reads, so a change is a bug. */
  readonly isQuery?: boolean;
  /** The program is one of Pacemaker's tools, which warn of an impact, but neither ask nor refuse. */
  readonly isTool?: boolean;
}

export const NO_OPTIONS: CommonOptions = { force: false, yes: false, no: false, wait: false, colour: false };

export interface SessionServices {
  readonly terminal: Terminal;
  readonly options: CommonOptions;
  readonly contents: FileContents;
  readonly clock: Clock;
  readonly interruption: Interruption;
  readonly hasChanged: boolean;
  readonly impact: Impact;
  readonly unreviewedSetups: string[];
  noteUndone(): void;
  approveSteps(
    changes: readonly Request[],
    explained: readonly string[],
    confirmation?: Confirmation,
  ): Promise<(request: Request) => Promise<string>>;
  refuseFile(): void;
  print(lines: readonly Output[]): void;
  info(text: string): void;
  infoOnce(text: string): void;
  warn(text: string): void;
  warnOnce(text: string): void;
  confirm(question: string, notice?: readonly string[]): Promise<boolean>;
  state(): Promise<ClusterState>;
  liveState(scope?: StateScope): Promise<ClusterState>;
  recentState(): Promise<ClusterState>;
  activity(): Promise<Activity>;
  journal(limit?: number): Promise<readonly JournalEntry[]>;
  validate(request: Request): Promise<void>;
  requestLive(request: Request): Promise<string>;
  runForcedOperation(request: RequestOf<"check-resource">): Promise<Extract<Response, { kind: "operation" }>>;
  nodeFile(node: string, path: string): Promise<NodeFile | undefined>;
}

/** Reports that the user declined a confirmation prompt, and returns the exit code for that. */
export function reportDeclined(session: SessionServices): number {
  session.info("cancelled; nothing was changed");
  return ExitCode.error;
}
