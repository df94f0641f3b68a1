/** Reads a configuration file and detects its format: YAML, crm syntax or CIB XML. */
import { isUtf8 } from "node:buffer";
import { readFile, realpath, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { findExposure } from "../../agents/path-audit.js";
import { requireTrustedPath } from "../../agents/trusted-path.js";
import { errorMessage } from "../../core/model/invariant.js";
import { DEFAULT_PATHS } from "../../formats/node-config/quorate-config.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";

const MAX_BYTES = 128 * 1024 * 1024;

export type TextFormat = "yaml" | "crm" | "xml";

/** Detects the format from the first line that is not a comment: XML begins with `<`, YAML with a key and a colon. */
export function detectFormat(text: string): TextFormat {
  const firstLine = text.split(/\r?\n/).find((candidate) => /^\s*[^\s#]/.test(candidate)) ?? "";
  if (/^\ufeff?\s*</.test(firstLine)) return "xml";
  return /^\s*(---|%YAML|[{"']|[\w-]+:(\s|$))/.test(firstLine) ? "yaml" : "crm";
}

/** Reads a file, or standard input for `-`. Throws CommandError (exit code 66) if it is unreadable or too large. */
export async function readText(file: string): Promise<string> {
  try {
    if (file === "-") return decode(await readStandardInput());
    // The daemon refuses its quorate.yaml if another user can change it, so a command must not load it either.
    if (await isNodeFile(file)) await requireTrustedPath(file);
    const { size } = await stat(file);
    if (size > MAX_BYTES)
      throw new CommandError(ExitCode.noInput, `${file} is too large for a configuration (the limit is 128 MiB)`);
    return decode(await readFile(file));
  } catch (error) {
    if (error instanceof CommandError) throw error;
    throw new CommandError(ExitCode.noInput, `cannot read ${file}: ${errorMessage(error)}`);
  }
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

/** Throws Error if the bytes are not UTF-8. Decoding would otherwise corrupt values such as passwords. */
export function decodeXml(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString("utf8");
  throw new Error("the XML is not encoded in UTF-8; to convert it, run: xmllint --encode UTF-8 FILE");
}

/**
 * Returns the text of a file. Only XML is decoded strictly, because other formats may have comments in any encoding.
 */
function decode(bytes: Buffer): string {
  const text = bytes.toString("utf8");
  return detectFormat(text) === "xml" ? decodeXml(bytes) : text;
}

async function readStandardInput(): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of process.stdin) {
    const bytes = Buffer.from(chunk as Buffer);
    size += bytes.length;
    if (size > MAX_BYTES)
      throw new CommandError(
        ExitCode.noInput,
        "standard input is too large for a configuration (the limit is 128 MiB)",
      );
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}
