/**
 * The option `command:COMMAND [NAME=VALUE...]` of a set-up. A command has spaces, so its parameters are read from the end.
 * A command whose own last argument looks like a parameter ends with a semicolon, as in `command:psql user=app;`.
 */
import type { Values } from "../../core/cib/configuration.js";
import { QUOTED_VALUE, quote, unquote } from "./check-values.js";

/** Other names, such as `host`, mean nothing to this kind of check, and are common as arguments. */
const PARAMETERS = ["user", "interval", "timeout", "rise", "fall", "strict", "start_period"];
/** The value has no shell syntax other than enclosing quotes, so the word cannot be the end of a longer construct. */
const PLAIN_VALUE = /[^\s'"`;&|<>()]*/.source;
const LAST_ASSIGNMENT = new RegExp(String.raw`(?<![\s\\])\s+([\w-]+)=(${PLAIN_VALUE}|${QUOTED_VALUE})\s*$`);
const IS_PLAIN = new RegExp(`^${PLAIN_VALUE}$`);

export interface CommandOption {
  /** `command:COMMAND` */
  readonly target: string;
  /** Each is `NAME=VALUE`, without quotes. */
  readonly words: readonly string[];
}

/** Returns the target and its parameters. All assignments after the first parameter count, so that a typo is refused. */
export function splitCommandOption(text: string): CommandOption {
  let option: CommandOption = { target: text, words: [] };
  const words: string[] = [];
  let match = LAST_ASSIGNMENT.exec(text);
  while (match) {
    const [, name = "", value = ""] = match;
    const target = text.slice(0, match.index);
    words.unshift(`${name}=${unquote(value)}`);
    if (PARAMETERS.includes(name)) option = { target, words: [...words] };
    match = LAST_ASSIGNMENT.exec(target);
  }
  return option;
}

/** Returns the option for this command and its parameters. An argument of the command never becomes a parameter. */
export function formatCommandOption(command: string, params: Values): string {
  const target = `command:${command}`;
  const isAmbiguous = splitCommandOption(target).words.length > 0;
  const words = Object.entries(params).map(([name, value]) => `${name}=${IS_PLAIN.test(value) ? value : quote(value)}`);
  return [isAmbiguous ? `${target.trimEnd()};` : target, ...words].join(" ");
}
