/** `crm options`: shows and sets the user's preferences. Changes are saved immediately. */
import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Command, Commands } from "./command.js";
import { forgetPreferences, keepGiven, keepPreference, PREFERENCES, preference } from "./preferences.js";

export const OPTIONS: Commands = {
  show: {
    arguments: "[name]",
    summary: "what is set, or its default",
    run: async ({ words, session }) => {
      const shown = PREFERENCES.filter(({ name }) => words[0] === undefined || words[0] === name);
      if (shown.length === 0) throw usageError(`there is no option '${words[0]}'`);
      session.print(shown.map(({ name }) => `${name} = ${preference(name)}`));
      return ExitCode.ok;
    },
  },
  set: {
    arguments: `<${PREFERENCES.map(({ name }) => name).join("|")}> <value>`,
    summary: "set one of them",
    run: async ({ words }) => set(words[0] ?? "", words[1] ?? ""),
  },
  ...Object.fromEntries(PREFERENCES.map(({ name, about }) => [name, setter(name, about)])),
  reset: {
    arguments: "",
    summary: "back to the defaults",
    run: async () => {
      forgetPreferences();
      return ExitCode.ok;
    },
  },
  save: {
    arguments: "",
    summary: "keep what was given with -o, too; all else is kept already",
    run: async () => {
      keepGiven();
      return ExitCode.ok;
    },
  },
};

function setter(name: string, about: string): Command {
  return { arguments: "<value>", summary: about, run: async ({ words }) => set(name, words[0] ?? "") };
}

function set(name: string, value: string): number {
  keepPreference(`${name}=${value}`);
  return ExitCode.ok;
}
