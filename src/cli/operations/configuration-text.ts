/** Reads the text that a command is given in a file or a pipe: a configuration or a secret. */
import { createReadStream } from "node:fs";
import { readFile, realpath, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { findExposure } from "../../agents/path-audit.js";
import { requireTrustedPath } from "../../agents/trusted-path.js";
import { errorMessage } from "../../core/model/invariant.js";
import { decodeText, findEncodingProblem, firstLine, resemblesUtf16, UTF16_MESSAGE } from "../../core/model/text.js";
import { formatProblem, START_OF_FILE } from "../../formats/common/problem.js";
import { detectSyntax } from "../../formats/common/syntax.js";
import { DEFAULT_PATHS } from "../../formats/node-config/quorate-config.js";
import { findXmlEncodingProblem } from "../../formats/xml/encoding.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { showProgressNow, withoutProgress } from "../common/terminal.js";

const MAX_BYTES = 128 * 1024 * 1024;
/** About 200 set-ups. A command can need a second to read and validate a longer text. */
const LONG_TEXT = 16 * 1024;

/** Reads a configuration file, or standard input for `-`. Throws CommandError (exit code 66) if it is unusable. */
export async function readText(file: string): Promise<string> {
  const text = await readUncheckedText(file);
  if (text.length > LONG_TEXT) showProgressNow();
  const name = file === "-" ? "stdin" : file;
  // The other syntaxes leave undecodable bytes to their tokenizers. The XML reader also reads what Quorate has stored.
  const problem = resemblesUtf16(text)
    ? formatProblem({ file: name, ...START_OF_FILE, message: UTF16_MESSAGE })
    : detectSyntax(text) === "xml" && findXmlEncodingProblem(text, name);
  if (problem) throw new CommandError(ExitCode.noInput, problem);
  return text;
}

/** Reads a file that holds a secret, or standard input for `-`. Throws CommandError unless all of it is UTF-8. */
export async function readSecretText(file: string): Promise<string> {
  return requireDecoded(await readUncheckedText(file), file);
}

/** Returns the first line of a file or of standard input, as a secret. Throws CommandError unless it is UTF-8. */
export async function readSecretLine(file: string): Promise<string> {
  return requireDecoded(firstLine(await readUncheckedText(file)), file);
}

/** Throws CommandError (exit code 65) if a secret has an undecodable byte. `file` is `-` for a pipe or a prompt. */
export function requireDecoded(secret: string, file: string): string {
  const problem = findEncodingProblem(secret);
  if (problem) throw new CommandError(ExitCode.data, `${file === "-" ? "the input" : file}: ${problem}`);
  return secret;
}

/** Returns the text with any undecodable bytes. Throws CommandError (exit code 66) if it is unreadable or too large. */
export async function readUncheckedText(file: string): Promise<string> {
  try {
    return decodeText(
      await (file === "-" ? withoutProgress(() => readStream(process.stdin, "standard input")) : readBytes(file)),
    );
  } catch (error) {
    if (error instanceof CommandError) throw error;
    throw new CommandError(ExitCode.noInput, `cannot read ${file}: ${errorMessage(error)}`);
  }
}

async function readBytes(file: string): Promise<Buffer> {
  // The daemon refuses its quorate.yaml if another user can change it, so a command must not load it either.
  if (await isNodeFile(file)) await requireTrustedPath(file);
  const stats = await stat(file);
  if (!stats.isFile()) return readStream(createReadStream(file), file);
  if (stats.size > MAX_BYTES)
    throw new CommandError(ExitCode.noInput, `${file} is too large for a configuration (the limit is 128 MiB)`);
  return readFile(file);
}

interface WarningOutput {
  warn(message: string): void;
}

/** Returns the text of a file that decides what root runs, and warns if another user can change it. */
export async function readInput(session: WarningOutput, file: string): Promise<string> {
  const text = await readText(file);
  await warnOfUntrustedInput(session, [file]);
  return text;
}

/** Warns root if another user can change one of the files. The administrator who has called sudo may own them. */
export async function warnOfUntrustedInput(session: WarningOutput, files: readonly string[]): Promise<void> {
  for (const path of await findUntrustedPaths(files))
    session.warn(`another user can change ${path}, and so what root runs: use a checked copy in a directory of root`);
}

/** Returns the paths through which another user can change one of the files. Empty unless root runs the command. */
export async function findUntrustedPaths(files: readonly string[]): Promise<string[]> {
  if (process.geteuid?.() !== 0) return [];
  const paths = new Set<string>();
  for (const file of files.filter((each) => !isDescriptor(each))) {
    const entry = await findExposure(file);
    const isAdministrators = entry?.stats.uid !== 0 && String(entry?.stats.uid) === process.env.SUDO_UID;
    if (entry && !isAdministrators) paths.add(entry.path);
  }
  return [...paths];
}

/** Returns whether the name stands for a file that the caller has opened. */
export function isDescriptor(file: string): boolean {
  return /^(-|\/dev\/stdin|\/dev\/fd\/\d+)$/.test(file);
}

/** Returns whether the path leads to this node's quorate.yaml. */
export async function isNodeFile(file: string): Promise<boolean> {
  const nodeFile = (process.env.QUORATE_NODE_ROOT ?? "") + DEFAULT_PATHS.configFile;
  return (
    resolve(file) === nodeFile ||
    (await realpath(file).catch(() => file)) === (await realpath(nodeFile).catch(() => nodeFile))
  );
}

/** Stops at the size limit, because a pipe or a device may be endless. */
async function readStream(stream: AsyncIterable<unknown>, name: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    const bytes = Buffer.from(chunk as Buffer);
    size += bytes.length;
    if (size > MAX_BYTES)
      throw new CommandError(ExitCode.noInput, `${name} is too large for a configuration (the limit is 128 MiB)`);
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}
