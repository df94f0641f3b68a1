/** Reads a configuration file and detects its format: YAML, crm syntax or CIB XML. */
import { readFile, stat } from "node:fs/promises";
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
    if (file === "-") return await readStandardInput();
    const { size } = await stat(file);
    if (size > MAX_BYTES)
      throw new CommandError(ExitCode.noInput, `${file} is too large for a configuration (the limit is 128 MiB)`);
    return await readFile(file, "utf8");
  } catch (error) {
    if (error instanceof CommandError) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    throw new CommandError(ExitCode.noInput, `cannot read ${file}: ${reason}`);
  }
}

async function readStandardInput(): Promise<string> {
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
  return Buffer.concat(chunks).toString("utf8");
}
