/** `crm options`: shows and sets the user's preferences. Changes are saved immediately. */

import { usageError } from "../common/command-error.js";
import type { Session } from "../operations/session.js";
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
    },
  },
  set: {
    arguments: `<${PREFERENCES.map(({ name }) => name).join("|")}> <value>`,
    summary: "Set a preference.",
    run: ({ args, session }) => setPreference(session, args[0] ?? "", args[1] ?? ""),
  },
  ...Object.fromEntries(PREFERENCES.map(({ name, description }) => [name, preferenceCommand(name, description)])),
  reset: {
    summary: "Restore the default preferences.",
    run: async ({ session }) => {
      await session.approveLocal("restore the default preferences");
      resetPreferences();
    },
  },
  save: {
    summary: "Save the preferences given with -o. All other changes are saved automatically.",
    run: async ({ session }) => {
      await session.approveLocal("save the preferences");
      saveOverrides();
    },
  },
};

function preferenceCommand(name: string, summary: string): Command {
  return {
    arguments: "<value>",
    summary: summary,
    run: ({ args, session }) => setPreference(session, name, args[0] ?? ""),
  };
}

async function setPreference(session: Session, name: string, value: string): Promise<void> {
  await session.approveLocal(`set the preference ${name} to ${value}`);
  savePreference(`${name}=${value}`);
}
