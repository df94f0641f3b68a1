/**
 * Heuristics that find out which program a shell script checks, starts or stops.
 *
 * A typical check is `killall -0 haproxy`. Longer scripts restart the program and, if that fails, stop keepalived to
 * release the address. The cluster does all of this itself once the program is a resource.
 */

const PROGRAM_NAME = String.raw`["']?([\w.-]+?)(?:\.service)?["']?(?=[\s\`;|)&]|$)`;
const PROCESS_TESTS: readonly RegExp[] = [
  String.raw`\bkillall\s+(?:-q\s+)?-(?:0|s\s*0)\s+`,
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

/** True if the command only tests whether a program is running. */
export function isPlainProcessTest(command: string): boolean {
  const bareCommand = command
    .replace(/^\s*\S*\/(?=\w+\s)/, "")
    .replace(/\s*&&\s*exit 0\s*\|\|\s*exit [1-9]\d*\s*$/, "")
    .replace(/\s*&?\d?>\s*(&\d|\/dev\/null)/g, "");
  return (
    PROCESS_TESTS.some((pattern) => pattern.exec(bareCommand)?.index === bareCommand.search(/\S/)) &&
    !/[;|&]/.test(bareCommand)
  );
}

/** True if the script starts the program, as a service, by its init script or directly. */
export function startsProgram(script: string, program: string): boolean {
  const name = program.replace(/[^\w]/g, "\\$&");
  const patterns = [
    String.raw`\b(?:re)?start\s+${name}\b`,
    String.raw`\b${name}(?:\.service)?\s+(?:re)?start\b`,
    String.raw`^\s*(?:\S*/)?${name}(?:\s+-|\s*$|\s*[;&])`,
  ];
  return new RegExp(patterns.join("|"), "m").test(withoutComments(script));
}

/** True if the script stops or kills the program. */
export function stopsProgram(script: string, program: string): boolean {
  const name = program.replace(/[^\w]/g, "\\$&");
  const commands = withoutComments(script);
  const byName = String.raw`\bstop\s+${name}\b|\b${name}(?:\.service)?\s+stop\b|\bp?kill(?:all)?\s+(?:-(?!0\b)\w+\s+)*${name}\b`;
  const byPid = String.raw`\bpidof\s+${name}\b[^]*\bkill\b`;
  return new RegExp(`${byName}|${byPid}`).test(commands);
}

function withoutComments(script: string): string {
  return script.replace(/(^|\s)#.*/g, "$1");
}
