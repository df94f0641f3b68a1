/** Shared commander set-up for the lab's programs. */
import { Command, CommanderError, InvalidArgumentError } from "commander";

const EXIT_USAGE = 64;

/** Creates a parser that throws CommanderError instead of printing the error and exiting. */
export function createCommand(name: string, description: string): Command {
  return new Command(name)
    .description(description)
    .exitOverride()
    .configureOutput({ outputError: () => undefined });
}

/** Runs `parse` on this process's arguments. Exits with 0 after `--help`, and with 64 on a usage error. */
export function parseOrExit<T>(parse: (args: readonly string[]) => T): T {
  try {
    return parse(process.argv.slice(2));
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) process.exit(0);
    if (error.code !== "commander.help") console.error(`${error.message}\nUse --help to list the options.`);
    process.exit(EXIT_USAGE);
  }
}

export function parsePositiveInteger(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) throw new InvalidArgumentError("Expected a positive integer.");
  return value;
}
