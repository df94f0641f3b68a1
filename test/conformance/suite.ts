/**
 * Locates Pacemaker's public scheduler regression corpus. The corpus is not part of this project: it is expected beside
 * the checkout, or in SCHEDULER_SUITE. SCHEDULER_CASE selects one case.
 */
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";

export const SUITE = process.env.SCHEDULER_SUITE ?? path.resolve("..", "shared", "scheduler-suite");

/** The reason to skip a test that needs the corpus, or false. */
export const skipWithoutSuite =
  !existsSync(SUITE) &&
  "optional: set SCHEDULER_SUITE to a copy of Pacemaker's scheduler regression corpus; see CONTRIBUTING.md";

export interface SuiteCase {
  readonly name: string;
  /** Extra arguments of `crm_simulate`. */
  readonly args: readonly string[];
  /** The features that the input uses. */
  readonly tags: readonly string[];
}

const UNSUPPORTED_TAGS = ["bundle", "remote-node", "guest-node", "container-meta"];

/** False if the case uses a feature that Quorate refuses. */
export function isSupported({ tags }: SuiteCase): boolean {
  return !tags.some((tag) => UNSUPPORTED_TAGS.includes(tag));
}

/** Returns undefined if the corpus is not installed. */
export function suiteCases(): readonly SuiteCase[] | undefined {
  const list = path.join(SUITE, "cases.json");
  if (!existsSync(list)) return undefined;
  const { cases } = JSON.parse(readFileSync(list, "utf8")) as { cases: readonly SuiteCase[] };
  const only = process.env.SCHEDULER_CASE;
  return only === undefined ? cases : cases.filter(({ name }) => name === only);
}

/** The path of the case's CIB. */
export function inputPath(name: string): string {
  return path.join(SUITE, "xml", `${name}.xml`);
}

/** Pacemaker's answer to the case: the output of `-S` (`summary`) or the transition graph (`exp`). */
export function readExpected(name: string, kind: "summary" | "exp"): string {
  return readFileSync(path.join(SUITE, kind, `${name}.${kind}`), "utf8");
}
