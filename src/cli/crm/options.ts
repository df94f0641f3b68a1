/** `crm options`: shows and sets the user's preferences. Changes are saved immediately. */
import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Command, Commands } from "./command.js";
import { forgetPreferences, keepGiven, keepPreference, PREFERENCES, preference } from "./preferences.js";

export const OPTIONS: Commands = {
  show: {
    arguments: "[name]",
    summary: "Show one preference or all of them.",
    run: async ({ words, session }) => {
      const shown = PREFERENCES.filter(({ name }) => words[0] === undefined || words[0] === name);
      if (shown.length === 0) throw usageError(`unknown option '${words[0]}'; see \`crm options show\``);
      session.print(shown.map(({ name }) => `${name} = ${preference(name)}`));
      return ExitCode.ok;
    },
  },
  set: {
    arguments: `<${PREFERENCES.map(({ name }) => name).join("|")}> <value>`,
    summary: "Set a preference.",
    run: async ({ words }) => set(words[0] ?? "", words[1] ?? ""),
  },
  ...Object.fromEntries(PREFERENCES.map(({ name, description }) => [name, setter(name, description)])),
  reset: {
    arguments: "",
    summary: "Restore the default preferences.",
    run: async () => {
      forgetPreferences();
      return ExitCode.ok;
    },
  },
  save: {
    arguments: "",
    summary: "Save the preferences given with -o. All other changes are saved automatically.",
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
