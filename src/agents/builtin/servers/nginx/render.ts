/** Turns nginx's configuration into a single text, from which nginx can run in any directory and with any pid file. */
import { dirname, isAbsolute } from "node:path";
import { quoteWord, readStatements, type Statement } from "../../../../formats/nginx/parser.js";
import { failure } from "../../agent.js";
import { fromPath, type SourceReader, toPath } from "../files.js";

/** The directives that name a certificate, a key or the like. */
export const TLS_FILE =
  /^([a-z]+_)?ssl_((client_|trusted_)?certificate(_key)?|crl|dhparam|password_file|session_ticket_key|stapling_file)$/;
/** Turns the `pid` directive into a comment, where the audit of written paths still finds it. */
const DISABLED_PID = "# Set by the agent: ";
/** An argument that does not depend on the configuration's directory, such as `data:...` or a variable. */
const NOT_RELATIVE = /^($|[/$]|[a-z]+:)/;
const MAX_INCLUDE_DEPTH = 20;

/** Returns the configuration with its includes expanded, its relative paths made absolute, and its `pid` disabled. */
export function renderConfiguration(conf: string, reader: SourceReader): Promise<string> {
  const render = async (file: string, level: number, isMainContext: boolean): Promise<string> => {
    if (level >= MAX_INCLUDE_DEPTH) throw failure(`the includes of ${file} form a cycle`);
    const source = await reader.read(file);
    let text = "";
    let copied = 0;
    for (const { name, start, end, depth, words, body } of readStatements(source)) {
      const [, argument] = words;
      if (!argument || words.length > 2 || body !== "none") continue;
      const isMain = isMainContext && depth === 0;
      if (name === "include") {
        text += `${withoutIndent(source.slice(copied, start))}\n`;
        const pattern = (isAbsolute(argument.value) ? "" : `${dirname(conf)}/`) + toPath(argument.value);
        const files = await reader.glob(pattern);
        // nginx reports a missing file.
        if (files.length === 0 && !isPattern(pattern)) text += `include ${quoteWord(fromPath(pattern))};\n`;
        for (const included of files) text += await render(included, level + 1, isMain);
        copied = end;
      } else if (name === "pid" && isMain) {
        const before = withoutIndent(source.slice(copied, start));
        const written = source.slice(start, end);
        const line = written.includes("\n") ? `pid ${quoteWord(argument.value)};` : written;
        text += `${before}${before === "" || before.endsWith("\n") ? "" : "\n"}${DISABLED_PID}${line}\n`;
        copied = end;
      } else if ((TLS_FILE.test(name) || name === "auth_basic_user_file") && !NOT_RELATIVE.test(argument.value)) {
        const path = `${fromPath(dirname(conf))}/${argument.value}`;
        text += source.slice(copied, argument.start) + (/^[\w./-]+$/.test(path) ? path : quoteWord(path));
        copied = argument.end;
      }
    }
    return `${text}${source.slice(copied)}${source === "" || source.endsWith("\n") ? "" : "\n"}`;
  };
  return render(conf, 0, true);
}

/** Returns the `pid` directives that `renderConfiguration` has turned into comments. */
export function listDisabledDirectives(text: string): string[] {
  return text
    .split("\n")
    .filter((line) => line.startsWith(DISABLED_PID))
    .map((line) => line.slice(DISABLED_PID.length));
}

/** Returns whether the statement includes files. In a rendered text, an `include` only stands for a missing file. */
export function isUnexpandedInclude({ name, values: [path = ""] }: Statement): boolean {
  return name === "include" && (!isAbsolute(path) || isPattern(path));
}

function isPattern(path: string): boolean {
  return /[*?[]/.test(path);
}

/** A pattern for the end of a text would take quadratic time. */
function withoutIndent(text: string): string {
  let end = text.length;
  while (text[end - 1] === " " || text[end - 1] === "\t") end--;
  return text.slice(0, end);
}
