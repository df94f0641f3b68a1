/**
 * The syntax of nginx's configuration. The parser accepts any text, because nginx reports the errors itself. Another
 * user may have written the text, so the work is linear in its length.
 */

/** `start` and `end` are offsets in the text, and include the quotes. */
interface Word {
  /** Without quotes and escapes. */
  readonly value: string;
  readonly start: number;
  readonly end: number;
}

/** A directive without its block. */
export interface Statement {
  readonly name: string;
  readonly values: readonly string[];
  /** The name and the arguments. */
  readonly words: readonly Word[];
  /** The offsets of the name, and after the semicolon or the opening brace. */
  readonly start: number;
  readonly end: number;
  /** The number of blocks around it. */
  readonly depth: number;
  /** `unreadable-lua`: the end of the code was not found, so the statements that follow may be wrong. */
  readonly body: "none" | "directives" | "lua" | "unreadable-lua";
}

export interface Directive {
  readonly name: string;
  readonly values: readonly string[];
  readonly children: readonly Directive[];
}

/** Deeper blocks are left out of a tree, so that a reader can recurse. */
const MAX_DEPTH = 32;
const SPACE = " \t\r\n";
const ESCAPE = /\\(["'\\trn])/g;
const CONTROL_CHARACTERS: Readonly<Record<string, string>> = { t: "\t", r: "\r", n: "\n" };
/** A brace, or the start of a long string or comment, of a line comment, or of a string. */
const LUA_TOKEN = /[{}]|(?:--)?\[(=*)\[|--|["']/g;

/** Yields the directives of all blocks, in order. It skips the code in a block such as `content_by_lua_block`. */
export function* readStatements(text: string): Generator<Statement> {
  let words: Word[] = [];
  let depth = 0;
  // Each search for the end of broken code may read the rest of the text, so there is only one.
  let skipsLua = true;
  for (let index = 0; index < text.length;) {
    const character = text.charAt(index);
    if (SPACE.includes(character)) index++;
    else if (character === "#") index = endOfLine(text, index);
    else if (character === "}") {
      words = [];
      depth = Math.max(0, depth - 1);
      index++;
    } else if (character === ";" || character === "{") {
      const end = ++index;
      const [name = "", ...values] = words.map(({ value }) => value);
      let body: Statement["body"] = character === "{" ? "directives" : "none";
      if (body === "directives" && name.endsWith("_by_lua_block")) {
        const afterCode: number | undefined = skipsLua ? endOfLua(text, end) : undefined;
        skipsLua = afterCode !== undefined;
        body = skipsLua ? "lua" : "unreadable-lua";
        index = afterCode ?? end;
      }
      if (words[0]) yield { name, values, words, start: words[0].start, end, depth, body };
      if (body === "directives" || body === "unreadable-lua") depth++;
      words = [];
    } else {
      const word = readWord(text, index);
      words.push(word);
      index = word.end;
    }
  }
}

/** Returns the directives of the main context, each with its block. */
export function parseDirectives(text: string): Directive[] {
  const main: Directive[] = [];
  const open = [main];
  for (const { name, values, depth } of readStatements(text)) {
    if (depth >= MAX_DEPTH) continue;
    const children: Directive[] = [];
    open[depth]?.push({ name, values, children });
    open[depth + 1] = children;
  }
  return main;
}

/** Returns the arguments of each directive with such a name, in any block. */
export function argumentsOf(name: string | RegExp, text: string): (readonly string[])[] {
  return readStatements(text)
    .filter((each) => (typeof name === "string" ? each.name === name : name.test(each.name)))
    .map(({ values }) => values)
    .toArray();
}

/** Returns the first argument of each directive with this name in the main context. */
export function mainValues(name: string, text: string): string[] {
  return readStatements(text)
    .filter((each) => each.depth === 0 && each.name === name)
    .flatMap(({ values }) => values.slice(0, 1))
    .toArray();
}

/** Returns a word of one line that nginx reads as `value`. */
export function quoteWord(value: string): string {
  return `"${value.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n")}"`;
}

/** Within a word that has no quotes, `#`, `}`, quotes and the braces after a `$` are ordinary characters. */
function readWord(text: string, start: number): Word {
  const first = text.charAt(start);
  const isQuoted = first === '"' || first === "'";
  const terminators = isQuoted ? first : `${SPACE};{`;
  const from = isQuoted ? start + 1 : start;
  let index = from;
  while (index < text.length && !terminators.includes(text.charAt(index))) {
    const character = text.charAt(index++);
    if (character === "\\") index++;
    else if (character === "$") while (text.charAt(index) === "{") index++;
  }
  const value = text.slice(from, index).replace(ESCAPE, (_, next) => CONTROL_CHARACTERS[next] ?? next);
  return { value, start, end: Math.min(text.length, isQuoted ? index + 1 : index) };
}

function endOfLine(text: string, index: number): number {
  const end = text.indexOf("\n", index);
  return end < 0 ? text.length : end;
}

/** Returns the offset after the brace that ends the Lua code at `start`. Undefined if it or a string does not end. */
function endOfLua(text: string, start: number): number | undefined {
  let index: number | undefined = start;
  for (let depth = 1; depth > 0 && index !== undefined;) {
    LUA_TOKEN.lastIndex = index;
    const [token, level] = LUA_TOKEN.exec(text) ?? [];
    if (token === undefined) return undefined;
    index = LUA_TOKEN.lastIndex;
    if (token === "{") depth++;
    else if (token === "}") depth--;
    else if (token === "--") index = endOfLine(text, index);
    else if (level === undefined) index = endOfLuaString(text, index, token);
    else {
      const end = text.indexOf(`]${level}]`, index);
      index = end < 0 ? undefined : end + level.length + 2;
    }
  }
  return index;
}

/** nginx's Lua module recognizes a quoted string only within a line. */
function endOfLuaString(text: string, start: number, quote: string): number | undefined {
  for (let index = start; index < text.length && text[index] !== "\n"; index++) {
    if (text[index] === quote) return index + 1;
    if (text[index] === "\\" && text[index + 1] !== "\n") index++;
  }
  return undefined;
}
