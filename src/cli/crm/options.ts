/** `crm options`: shows and sets the user's preferences. Changes are saved immediately. */
import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Command, Commands } from "./command.js";
import { PREFERENCES, preference, resetPreferences, saveOverrides, savePreference } from "./preferences.js";

export const OPTIONS: Commands = {
  show: {
    arguments: "[name]",
    summary: "Show one preference or all of them.",
    run: async ({ args, session }) => {
      const shown = PREFERENCES.filter(({ name }) => args[0] === undefined || args[0] === name);
      if (shown.length === 0) throw usageError(`unknown option '${args[0]}'; see \`crm options show\``);
      session.print(shown.map(({ name }) => `${name} = ${preference(name)}`));
      return ExitCode.ok;
    },
  },
  set: {
    arguments: `<${PREFERENCES.map(({ name }) => name).join("|")}> <value>`,
    summary: "Set a preference.",
    run: async ({ args }) => setPreference(args[0] ?? "", args[1] ?? ""),
  },
  ...Object.fromEntries(PREFERENCES.map(({ name, description }) => [name, preferenceCommand(name, description)])),
  reset: {
    arguments: "",
    summary: "Restore the default preferences.",
    run: async () => {
      resetPreferences();
      return ExitCode.ok;
    },
  },
  save: {
    arguments: "",
    summary: "Save the preferences given with -o. All other changes are saved automatically.",
    run: async () => {
      saveOverrides();
      return ExitCode.ok;
    },
  },
};

function preferenceCommand(name: string, summary: string): Command {
  return { arguments: "<value>", summary: summary, run: async ({ args }) => setPreference(name, args[0] ?? "") };
}

function setPreference(name: string, value: string): number {
  savePreference(`${name}=${value}`);
  return ExitCode.ok;
}
