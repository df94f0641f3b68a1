/** Finds the files that a shell command runs, as far as its text tells. Nothing is expanded or looked up in PATH. */

/** An operator between commands, a redirection, or a word with its quotes (POSIX, "Token Recognition"). */
const TOKEN = /[;&|()`\n]|\d*[<>]+&?|(?:[^\s;&|()`<>"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')+/gs;
const SEPARATOR = /^[;&|()`\n]$/;
const REDIRECTION = /^\d*[<>]/;
/** Assignments, reserved words, and the options, numbers and signals of a wrapper. */
const BEFORE_PROGRAM = /^(\w+=.*|[!{]|if|then|elif|else|while|until|do|-.*|[\d.]+[smhd]?|[A-Z]+)$/s;
/** These run their arguments as the same user. */
const WRAPPER = /^(env|exec|nice|ionice|nohup|setsid|stdbuf|time|timeout)$/;
const SHELL = /^(ba|da|k|z)?sh$/;
const INTERPRETER = /^(\.|source|node|java|(perl|php|python|ruby)[\d.]*)$/;

/**
 * Returns the absolute paths of the programs, and of the scripts that interpreters get. `directory` is the working
 * directory.
 */
export function programsOf(command: string, directory?: string): string[] {
  const paths: string[] = [];
  let current = directory;
  for (const words of simpleCommands(command)) {
    if (words[0] === "cd") [current] = resolve(words[1], current);
    else paths.push(...programsIn(words, current));
  }
  return paths;
}

/** Returns the words of each command, without quotes and redirections. */
function simpleCommands(command: string): string[][] {
  const commands: string[][] = [[]];
  let previous = "";
  for (const token of command.match(TOKEN) ?? []) {
    if (SEPARATOR.test(token)) commands.push([]);
    else if (!REDIRECTION.test(token) && !REDIRECTION.test(previous))
      commands.at(-1)?.push(token.replace(/\\(.)|"((?:[^"\\]|\\.)*)"|'([^']*)'/gs, "$1$2$3"));
    previous = token;
  }
  return commands;
}

function programsIn(words: readonly string[], directory: string | undefined): string[] {
  const paths: string[] = [];
  for (const [index, word] of words.entries()) {
    if (BEFORE_PROGRAM.test(word)) continue;
    if (word.includes("/")) paths.push(...resolve(word, directory));
    const name = word.slice(word.lastIndexOf("/") + 1);
    if (!WRAPPER.test(name)) return [...paths, ...scriptsOf(name, words.slice(index + 1), directory)];
  }
  return paths;
}

function scriptsOf(program: string, args: readonly string[], directory: string | undefined): string[] {
  const index = args.findIndex((word) => !word.startsWith("-"));
  const operand = args[index];
  const option = args[index - 1] ?? "";
  if (operand === undefined) return [];
  if (SHELL.test(program)) return /^-\w*c$/.test(option) ? programsOf(operand, directory) : resolve(operand, directory);
  const isInlineCode = /^-\w*[ce]$/.test(option);
  return INTERPRETER.test(program) && !isInlineCode ? resolve(operand, directory) : [];
}

/** Returns the absolute path that `word` names as a list of one, or an empty list if the path is unknown. */
function resolve(word: string | undefined, directory: string | undefined): string[] {
  if (!word || /^[$~]/.test(word)) return [];
  if (word.startsWith("/")) return [word];
  return directory ? [`${directory.replace(/\/$/, "")}/${word.replace(/^\.\//, "")}`] : [];
}
