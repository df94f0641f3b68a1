/** Compares a node attribute with a reference value (Pacemaker Explained, "Node Attribute Expressions"). */
import type { AttributeCondition } from "../../../cib/configuration.js";

type ValueType = NonNullable<AttributeCondition["type"]>;

/** For each operator, the results of `compare` that satisfy it. */
const ACCEPTED_ORDERINGS = { lt: [-1], lte: [-1, 0], eq: [0], ne: [-1, 1], gte: [0, 1], gt: [1] };

/**
 * Returns whether an attribute's value satisfies the condition. Quorate rule: a missing value equals only another
 * missing value, and is neither less nor greater than anything.
 */
export function comparisonHolds(
  { operation, type }: AttributeCondition,
  actual: string | undefined,
  reference: string | undefined,
): boolean {
  if (operation === "defined") return actual !== undefined;
  if (operation === "not_defined") return actual === undefined;
  if (actual === undefined || reference === undefined) return operation === (actual === reference ? "eq" : "ne");
  const numericType = actual.includes(".") || reference.includes(".") ? "number" : "integer";
  const defaultType = operation === "eq" || operation === "ne" ? "string" : numericType;
  return ACCEPTED_ORDERINGS[operation].includes(compareAs(type ?? defaultType, actual, reference));
}

/**
 * Returns -1, 0 or 1 as `left` is less than, equal to or greater than `right`. Quorate rule: strings are compared
 * without regard to case, as existing configurations expect.
 */
function compareAs(type: ValueType, left: string, right: string): number {
  if (type === "version") return compareVersions(left, right);
  const [a, b] = type === "string" ? [] : [left, right].map((text) => leadingNumber(type, text));
  return a === undefined || b === undefined ? compare(left.toLowerCase(), right.toLowerCase()) : compare(a, b);
}

function compare<T>(a: T, b: T): number {
  return Number(a > b) - Number(a < b);
}

/** Returns the number before any suffix such as a unit, or undefined if there is none or it does not fit in 64 bits. */
function leadingNumber(type: "integer" | "number", text: string): bigint | number | undefined {
  if (type === "number") {
    const number = Number.parseFloat(text);
    return Number.isFinite(number) ? number : undefined;
  }
  const digits = /^\s*[+-]?\d+/.exec(text)?.[0];
  if (digits === undefined) return undefined;
  const integer = BigInt(digits);
  return BigInt.asIntN(64, integer) === integer ? integer : undefined;
}

/** Compares the leading dotted numbers. Missing components count as 0. */
function compareVersions(left: string, right: string): number {
  const [a = [], b = []] = [left, right].map((text) => /^[\d.]*/.exec(text)?.[0].split(".").map(Number));
  const longer = a.length > b.length ? a : b;
  return longer.map((_, index) => compare(a[index] ?? 0, b[index] ?? 0)).find((order) => order !== 0) ?? 0;
}
