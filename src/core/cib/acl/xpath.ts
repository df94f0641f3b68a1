/**
 * The XPath subset that ACLs support: child and descendant steps, a tag or `*`, and attribute predicates, as in
 * `//primitive[@id='vip']/meta_attributes/nvpair[@name='target-role']`. Anything else is rejected, so that a permission
 * is never misinterpreted.
 */

import { getOwn } from "../../model/records.js";
import type { Values } from "../configuration.js";

interface XPathStep {
  /** True for a descendant step (`//`), false for a child step (`/`). */
  readonly deep: boolean;
  readonly tag: string;
  readonly conditions: readonly { readonly name: string; readonly value?: string }[];
}

export type XPath = readonly XPathStep[];

const NAME = String.raw`[A-Za-z_][\w.-]*`;
const CONDITION = String.raw`@${NAME}(?:\s*=\s*(?:'[^']*'|"[^"]*"))?`;
const PREDICATE = String.raw`\[\s*${CONDITION}(?:\s+and\s+${CONDITION})*\s*\]`;
const STEP = String.raw`(//?)(\*|${NAME})((?:${PREDICATE})*)`;
const XPATH = new RegExp(`^(?:${STEP})+$`);

/** Returns undefined if the text is malformed or outside the supported subset. */
export function parseXPath(text: string): XPath | undefined {
  if (!XPATH.test(text)) return undefined;
  return [...text.matchAll(new RegExp(STEP, "g"))].map(([, slashes, tag = "", predicates = ""]) => ({
    deep: slashes === "//",
    tag,
    conditions: parsePredicates(predicates),
  }));
}

function parsePredicates(predicates: string): XPathStep["conditions"] {
  const conditionPattern = new RegExp(String.raw`@(${NAME})(?:\s*=\s*(?:'([^']*)'|"([^"]*)"))?`, "g");
  return [...predicates.matchAll(conditionPattern)].map(([, name = "", singleQuoted, doubleQuoted]) => {
    const value = singleQuoted ?? doubleQuoted;
    return value === undefined ? { name } : { name, value };
  });
}

/** Returns whether the XPath selects the last element of `chain`, which is a path that starts at the root. */
export function selects(xpath: XPath, chain: readonly CibElement[]): boolean {
  const lastStep = xpath.at(-1);
  const target = chain.at(-1);
  if (!lastStep || !target || !matchesStep(lastStep, target)) return false;
  // All positions at which the steps so far can end. Backtracking would be exponential in the number of `//` steps.
  let endPositions = [-1];
  for (const step of xpath) {
    const [earliestEnd] = endPositions;
    if (earliestEnd === undefined) return false;
    const isReachable = (position: number) =>
      step.deep ? position > earliestEnd : endPositions.includes(position - 1);
    endPositions = chain.flatMap((element, position) =>
      isReachable(position) && matchesStep(step, element) ? [position] : [],
    );
  }
  return endPositions.includes(chain.length - 1);
}

function matchesStep({ tag, conditions }: XPathStep, element: CibElement): boolean {
  if (tag !== "*" && tag !== element.tag) return false;
  return conditions.every(({ name, value }) => {
    const actual = getOwn(element.attributes, name);
    return value === undefined ? actual !== undefined : actual === value;
  });
}

export interface CibElement {
  readonly tag: string;
  readonly attributes: Values;
  readonly children: readonly CibElement[];
}
