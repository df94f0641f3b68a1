/** Validation issues. An error causes a configuration to be refused; a warning does not. */
import { nearestName } from "../../model/nearest-name.js";
import type { Path } from "../path.js";
import { obscureUrlPasswords } from "../secrets/url-secrets.js";

export interface Issue {
  readonly severity: "error" | "warning";
  readonly path: Path;
  /** Whether the issue concerns the key at `path` or its value. */
  readonly part: "key" | "value";
  readonly message: string;
  /** The nearest valid name. */
  readonly hint?: string;
  /** The configuration is valid in Pacemaker, but Quorate does not implement the feature (unsupported.ts). */
  readonly unsupported?: true;
  /** The configuration exceeds a limit (limits.ts), and has not been validated further. */
  readonly exceedsLimit?: true;
}

/** Collects the issues that validation finds. */
export class Issues {
  readonly list: Issue[] = [];

  /** Reports an invalid value. */
  error(path: Path, message: string, hint?: string): void {
    this.add("error", "value", path, message, hint);
  }

  /** Reports an invalid key, or something that is missing below it. */
  keyError(path: Path, message: string): void {
    this.add("error", "key", path, message);
  }

  warning(path: Path, message: string, hint?: string): void {
    this.add("warning", "key", path, message, hint);
  }

  unsupported(path: Path, message: string): void {
    this.list.push({ severity: "error", path, part: "key", message, unsupported: true });
  }

  add(severity: Issue["severity"], part: Issue["part"], path: Path, message: string, hint?: string): void {
    this.list.push({ severity, path, part, message, ...(hint === undefined ? {} : { hint }) });
  }
}

/** Quotes, escapes and truncates user input for use in a message. */
export function quoteInput(input: string): string {
  const text = obscureUrlPasswords(input);
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}...` : text);
}

/** Computing suggestions for thousands of names would stall the daemon, and only the first errors are read. */
const MAX_HINTS = 100;

/** Returns the known name that `name` is probably a misspelling of. */
export function likelyName(issues: Issues, name: string, known: Iterable<string>): string | undefined {
  return issues.list.length < MAX_HINTS ? nearestName(name, known) : undefined;
}

/** Warns of a node that is not a member. It may join later, so the reference is kept. */
export function warnOfUnknownNode(issues: Issues, path: Path, node: string, members: readonly string[]): void {
  if (members.includes(node)) return;
  const message = `unknown node ${quoteInput(node)}: this has no effect until a node of that name joins`;
  issues.add("warning", "value", path, message, likelyName(issues, node, members));
}

/** Reports `unknown KIND "name"`, with the closest known name as a hint. */
export function reportUnknownName(
  issues: Issues,
  path: Path,
  part: "key" | "value",
  kind: string,
  name: string,
  known: Iterable<string>,
): void {
  issues.add("error", part, path, `unknown ${kind} ${quoteInput(name)}`, likelyName(issues, name, known));
}
