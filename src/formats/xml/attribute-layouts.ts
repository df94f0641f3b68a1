/**
 * A fast path of the XML reader. Most of a large CIB is operation history: thousands of elements with the same
 * attributes in the same order. Once such a layout has been seen often, one regular expression reads all of them.
 */

/** Compiling a pattern pays off only for a frequent layout. */
const MIN_OCCURRENCES = 50;
/** These limits bound the work that a hostile document can cause. */
const MAX_LAYOUTS_PER_TAG = 8;
const MAX_ATTRIBUTES = 32;
const MAX_COUNTED_LAYOUTS = 1000;

/** A value in double quotes that needs no decoding. */
const PLAIN_VALUE = '"([^"<&\\t\\r\\n]*)"';

interface AttributeLayout {
  readonly names: readonly string[];
  readonly pattern: RegExp;
}

export class AttributeLayouts {
  private readonly layouts = new Map<string, AttributeLayout[]>();
  private readonly occurrences = new Map<string, number>();

  /** Reads all attributes of a start tag from `offset`, or returns undefined if they match no known layout. */
  read(tag: string, text: string, offset: number): { attributes: Record<string, string>; end: number } | undefined {
    for (const { names, pattern } of this.layouts.get(tag) ?? []) {
      pattern.lastIndex = offset;
      const match = pattern.exec(text);
      if (!match) continue;
      const attributes: Record<string, string> = {};
      for (let index = 0; index < names.length; index++)
        attributes[names[index] as string] = match[index + 1] as string;
      return { attributes, end: pattern.lastIndex };
    }
    return undefined;
  }

  /** Counts the layout of an element that the reader has validated. */
  record(tag: string, names: readonly string[]): void {
    const tagLayouts = this.layouts.get(tag) ?? [];
    if (tagLayouts.length >= MAX_LAYOUTS_PER_TAG || names.length > MAX_ATTRIBUTES) return;
    if (this.occurrences.size >= MAX_COUNTED_LAYOUTS) return;
    const key = `${tag} ${names.join(" ")}`;
    const count = (this.occurrences.get(key) ?? 0) + 1;
    this.occurrences.set(key, count);
    if (count !== MIN_OCCURRENCES) return;
    // The dot is the only character of an XML name that is special in a pattern.
    const source = names.map((name) => ` ${name.replaceAll(".", "\\.")}=${PLAIN_VALUE}`).join("");
    this.layouts.set(tag, [...tagLayouts, { names, pattern: new RegExp(`${source} ?(?=[/>])`, "y") }]);
  }
}
