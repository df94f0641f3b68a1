/**
 * Inspects commands and scripts. The text of a script only leads to notes and additions: the script itself is always
 * kept, because nothing short of running it tells what it does.
 */
import { shellQuote } from "../../core/model/shell.js";

/**
 * Returns the text of the program that `command` runs: empty for a binary, and undefined if it is not found.
 * `configFile` is the file that contains the command.
 */
export type ReadScript = (command: string, configFile: string) => string | undefined;

const PROGRAM_NAME = String.raw`["']?([\w.-]+?)(?:\.service)?["']?(?=[\s\`;|)&]|$)`;
const PROCESS_TESTS: readonly RegExp[] = [
  String.raw`\b(?:killall|pkill)\s+(?:-q\s+)?-(?:0|s\s*0)\s+`,
  String.raw`\b(?:pidof|pgrep)\s+(?:-\w+\s+)*`,
  String.raw`\bps\s+-C\s*`,
  String.raw`\bsystemctl\s+(?:-q\s+|--quiet\s+)*is-active\s+(?:-q\s+|--quiet\s+)*`,
  String.raw`\bkill\s+-0\s+(?:\$\(|\`)\s*cat\s+(?:\S*/)?(?=[\w-]+\.pid)`,
].map((pattern) => new RegExp(pattern + PROGRAM_NAME));

/** Returns the name of the program that the script tests for. */
export function findTestedProgram(script: string): string | undefined {
  const commands = withoutComments(script);
  for (const pattern of PROCESS_TESTS) {
    const name = pattern.exec(commands)?.[1]?.replace(/\.pid$/, "");
    if (name !== undefined) return name;
  }
  return undefined;
}

/** Returns the program's name if the command does nothing but test whether that program is running. */
export function plainlyTestedProgram(command: string): string | undefined {
  const bareCommand = command
    .replace(/^\s*\S*\/(?=\w+\s)/, "")
    .replace(/\s*&&\s*exit 0\s*\|\|\s*exit [1-9]\d*\s*$/, "")
    .replace(/\s*&?\d?>\s*(&\d|\/dev\/null)/g, "")
    .trim();
  const isPlain = PROCESS_TESTS.some((pattern) => pattern.exec(bareCommand)?.[0] === bareCommand);
  return isPlain ? findTestedProgram(bareCommand) : undefined;
}

/** Returns true if the script seems to test, start, stop or signal keepalived. */
export function usesKeepalived(script: string): boolean {
  const control = /\b(p?kill(all)?|pidof|pgrep|ps|systemctl|service|init\.d)\b.*\bkeepalived(?![\w/-]|\.(conf|log))/;
  return control.test(withoutComments(script)) || /\bkeepalived\.(pid|data|stats)\b/.test(withoutComments(script));
}

/**
 * Returns true if the script seems to start, stop or signal the program, or to rely on its systemd unit or pid file.
 */
export function controlsProgram(script: string, program: string): boolean {
  const name = String.raw`${program}(\.service)?(?![\w/.-])`;
  const manager = String.raw`\b(p?kill(all)?|systemctl|service|init\.d)\b.*\b${name}`;
  const direct = String.raw`(^|[;&|(]|\b(then|else|do|sudo)\s)\s*(\S*/)?${name}`;
  return new RegExp(String.raw`${manager}|${direct}|\b${program}\.pid\b`, "m").test(withoutComments(script));
}

/**
 * Returns true if the command means something else to a shell than to execve(2), which is how keepalived 2.2.7 runs it.
 */
export function hasShellSyntax(command: string): boolean {
  return /[|&;<>$`*?(]|^\s*(\[\[|exit\b|\w+=)/.test(command.replace(/'[^']*'|"[^"$`]*"/g, ""));
}

/** Wraps commands with bash syntax in `bash -c`, because many were written on systems where sh is bash. */
export function shellCommand(command: string): string {
  return hasShellSyntax(command) && /\[\[|\/dev\/tcp\/|&>/.test(command) ? `bash -c ${shellQuote(command)}` : command;
}

function withoutComments(script: string): string {
  return script.replace(/(^|\s)#.*/g, "$1");
}
