/**
 * A CIB in an XML file, selected by the environment variable CIB_file. Nothing here contacts a daemon.
 *
 * Like Pacemaker, a write checks structure and references, but not agents, membership or fencing: a file may be
 * incomplete, or meant for another cluster. The exit codes are those of Pacemaker's cibadmin.
 */

import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { realpath } from "node:fs/promises";
import { createServer, type Server } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { applyEdit } from "../../../core/cib/editing/edits.js";
import { isSameVersion } from "../../../core/cib/revisions/revision.js";
import { decodeText } from "../../../core/model/text.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import type { CibDocument } from "../../../formats/cib-xml/reader.js";
import { quoted } from "../../../formats/common/problem.js";
import { withCommentsOf } from "../../../formats/xml/comments.js";
import type { XmlElement } from "../../../formats/xml/element.js";
import { findXmlEncodingProblem } from "../../../formats/xml/encoding.js";
import { printXml } from "../../../formats/xml/printer.js";
import { readXml } from "../../../formats/xml/reader.js";
import { CommandError, invalidConfiguration, noSuchObject } from "../../common/command-error.js";
import { ExitCode, refusalExitCode } from "../../common/exit-codes.js";
import { type CibBackend, type CibXml, needsLiveCluster } from "./backend.js";
import { parseChange, parseElement, parseText, versionOf } from "./conversion.js";
import { withConfiguration, withNextVersion, withTicket, withTransientAttributes } from "./file-edits.js";
import { documentState } from "./file-state.js";
import { rewriteFile } from "./rewrite-file.js";

const RETRY_MS = 20;
/** Any user can take the socket's name, so a writer eventually proceeds and relies on comparing the content. */
const MAX_WAIT_MS = 30_000;

/** XML is passed through, so it may hold bundles, which the model cannot. */
const STRUCTURE_ONLY = { notes: false, reportBundle: () => undefined };

type Change = (cib: XmlElement, parse: () => CibDocument) => XmlElement;

export class CibFile implements CibBackend {
  /** The content of a pipe, which can be read only once. */
  private pipedText: string | undefined;

  constructor(readonly path: string) {}

  async state(): Promise<ClusterState> {
    return documentState(parseText(await this.text(), this.path));
  }

  async readXml(): Promise<CibXml> {
    const text = await this.text();
    const { attributes } = parseText(text, this.path, STRUCTURE_ONLY);
    return { element: rootOf(text), version: versionOf(attributes) };
  }

  async writeXml(element: XmlElement, base: CibXml): Promise<void> {
    await this.update((cib) => {
      if (printXml(cib) !== printXml(base.element)) throw this.conflict();
      parseChange(cib, element, STRUCTURE_ONLY);
      return element;
    });
  }

  async request(request: Request): Promise<string> {
    if (request.kind === "confirm-configuration") return "";
    let message = "";
    await this.update((cib, parse) => {
      switch (request.kind) {
        case "replace-configuration":
          if (request.base && !isSameVersion(request.base, versionOf(cib.attributes))) throw this.conflict();
          return withConfiguration(cib, parse(), request.configuration);
        case "edit": {
          const document = parse();
          const nodes = document.status.imported.nodes.map(({ name }) => name);
          const edited = applyEdit(document.configuration, request.edit, nodes);
          if (edited.kind === "refused") throw new CommandError(refusalExitCode(edited.code), edited.message);
          message = edited.message;
          return withConfiguration(cib, document, edited.configuration);
        }
        case "set-status-attributes":
          return withTransientAttributes(cib, parse(), request);
        case "change-ticket":
          return withTicket(cib, parse(), request, Date.now());
        default:
          throw this.unsupportedRequest();
      }
    });
    return message;
  }

  /** Returns the content of the file. Throws CommandError (exit code 105) if it does not exist. */
  async text(): Promise<string> {
    try {
      const text = this.pipedText ?? decodeText(readFileSync(this.path));
      this.checkEncoding(text);
      if (!statSync(this.path).isFile()) this.pipedText = text;
      return text;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (error instanceof CommandError) throw error;
      if (code === "ENOENT") throw await this.notFound();
      throw invalidConfiguration(`cannot read ${this.path}: ${message}`);
    }
  }

  protected checkEncoding(text: string): void {
    const problem = findXmlEncodingProblem(text, this.path);
    if (problem) throw invalidConfiguration(problem);
  }

  protected async notFound(): Promise<CommandError> {
    return noSuchObject(
      `the file '${this.path}' in CIB_file does not exist; to create it, run: cibadmin --empty > FILE`,
    );
  }

  protected unsupportedRequest(): CommandError {
    return needsLiveCluster();
  }

  protected versioned(after: XmlElement, before: XmlElement): XmlElement {
    return withNextVersion(after, before);
  }

  /** Returns false, and writes nothing, if the file no longer contains `expected`. */
  protected async store(text: string, expected: string): Promise<boolean> {
    return rewriteFile(this.path, text, expected);
  }

  /** Reads, changes, checks and writes the file. Starts again if another program has written it in the meantime. */
  private async update(change: Change): Promise<void> {
    const lock = await lockFile(this.path);
    try {
      for (;;) {
        const text = await this.text();
        const original = parseText(text, this.path, STRUCTURE_ONLY);
        const before = rootOf(text);
        const after = change(before, () => parseText(text, this.path));
        refuseControlCharacters(after);
        if (printXml(after) === printXml(before)) return;
        refuseNewDanglingReferences(original, parseElement(after, STRUCTURE_ONLY));
        const result = withCommentsOf(rootOf(text, true), this.versioned(after, before));
        if (await this.store(printXml(result), text)) return;
      }
    } finally {
      lock?.close();
    }
  }

  private conflict(): CommandError {
    return new CommandError(ExitCode.outdated, `${this.path} was changed concurrently; run the command again`);
  }
}

/**
 * Throws if a change adds a reference to an unknown resource. The reader ignores dangling references with a warning,
 * but Pacemaker does not let a change introduce one.
 */
function refuseNewDanglingReferences(before: CibDocument, after: CibDocument): void {
  const added = after.unknownResources.filter((name) => !before.unknownResources.includes(name));
  if (added.length === 0) return;
  const reasons = added.map((name) => `a constraint refers to the unknown resource ${quoted(name)}`);
  throw invalidConfiguration(reasons.join("\n"));
}

/**
 * Throws if any attribute in the tree contains a control character. XML cannot represent most control characters, and
 * the printer would replace them.
 */
function refuseControlCharacters({ attributes, children }: XmlElement): void {
  const value = Object.values(attributes).find((each) => /[^\t\n\r -\uffff]/.test(each));
  if (value !== undefined) throw invalidConfiguration(`${JSON.stringify(value)} contains a control character`);
  children.forEach(refuseControlCharacters);
}

function rootOf(text: string, comments = false): XmlElement {
  const result = readXml(text, { comments });
  if (result.kind === "error") throw invalidConfiguration(result.message);
  return result.root;
}

/**
 * Serializes the writers of a file on this machine. Node.js has no flock(2), so the lock is an abstract Unix socket,
 * which needs no writable directory and which the kernel releases when its holder exits.
 */
async function lockFile(path: string): Promise<Server | undefined> {
  const target = await realpath(path).catch(() => path);
  const name = `\0quorate-file-${createHash("sha256").update(target).digest("hex")}`;
  const deadline = performance.now() + MAX_WAIT_MS;
  while (performance.now() < deadline) {
    const server = createServer((connection) => connection.destroy());
    const error = await new Promise<NodeJS.ErrnoException | undefined>((resolve) =>
      server.on("error", resolve).listen(name, () => resolve(undefined)),
    );
    if (!error) return server;
    if (error.code !== "EADDRINUSE") return undefined;
    await sleep(RETRY_MS);
  }
  return undefined;
}
