/**
 * The part of XPath with which access control lists name elements: steps from the root or from anywhere, a tag or `*`, and conditions on
 * attributes, as in `//primitive[@id='vip']/meta_attributes/nvpair[@name='target-role']`. What is beyond that is not read at all, so no
 * list can mean something else here than it says.
 */
import type { Values } from "./configuration.js";

interface Step {
  /** Anywhere below the one before, and not right below it. */
  readonly deep: boolean;
  readonly tag: string;
  readonly conditions: readonly { readonly name: string; readonly value?: string }[];
}

export type XPath = readonly Step[];

const NAME = String.raw`[A-Za-z_][\w.-]*`;
const CONDITION = String.raw`@${NAME}(?:\s*=\s*(?:'[^']*'|"[^"]*"))?`;
const PREDICATE = String.raw`\[\s*${CONDITION}(?:\s+and\s+${CONDITION})*\s*\]`;
const STEP = String.raw`(//?)(\*|${NAME})((?:${PREDICATE})*)`;
const WHOLE = new RegExp(`^(?:${STEP})+$`);

/** Undefined: more than is supported, or no XPath. */
export function parseXPath(text: string): XPath | undefined {
  if (!WHOLE.test(text)) return undefined;
  return [...text.matchAll(new RegExp(STEP, "g"))].map(([, slashes, tag = "", predicates = ""]) => ({
    deep: slashes === "//",
    tag,
    conditions: conditionsIn(predicates),
  }));
}

function conditionsIn(predicates: string): Step["conditions"] {
  const each = new RegExp(String.raw`@(${NAME})(?:\s*=\s*(?:'([^']*)'|"([^"]*)"))?`, "g");
  return [...predicates.matchAll(each)].map(([, name = "", single, double]) => {
    const value = single ?? double;
    return value === undefined ? { name } : { name, value };
  });
}

/** Whether it selects the last of these elements, each of which is the child of the one before; the first is the root. */
export function selects(xpath: XPath, chain: readonly CibElement[]): boolean {
  const [last, target] = [xpath.at(-1), chain.at(-1)];
  if (!last || !target || !fits(last, target)) return false;
  // All positions at which the steps so far can end. Backtracking would be exponential in the number of `//` steps.
  let ends = [-1];
  for (const step of xpath) {
    const [first] = ends;
    if (first === undefined) return false;
    const reachable = (at: number) => (step.deep ? at > first : ends.includes(at - 1));
    ends = chain.flatMap((element, at) => (reachable(at) && fits(step, element) ? [at] : []));
  }
  return ends.includes(chain.length - 1);
}

function fits({ tag, conditions }: Step, element: CibElement): boolean {
  if (tag !== "*" && tag !== element.tag) return false;
  return conditions.every(({ name, value }) => {
    const actual = Object.hasOwn(element.attributes, name) ? element.attributes[name] : undefined;
    return value === undefined ? actual !== undefined : actual === value;
  });
}

export interface CibElement {
  readonly tag: string;
  readonly attributes: Values;
  readonly children: readonly CibElement[];
}
