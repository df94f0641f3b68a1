/**
 * The XML reader, for CIBs and agent metadata. Returns an element tree or the first syntax error with its offset.
 *
 * The input is untrusted. Document types are never interpreted, which rules out entity expansion ("billion laughs") and
 * external entities, and size, depth and element count are limited.
 *
 * A library is not used because fast-xml-parser takes several times as long on a large CIB, and reading the CIB is a
 * large share of the run time of crm_simulate.
 */
import { getOwn } from "../../core/model/records.js";
import { type CharacterProblem, hasLookalike, lookalikeAt } from "../common/lookalikes.js";
import { COMMENT_TAG, type XmlElement } from "./element.js";

/** Upper limits on a document: its length in characters, its number of elements and its nesting depth. */
export interface XmlLimits {
  readonly length: number;
  readonly elements: number;
  readonly depth: number;
}

/** Enough for the status of 100 nodes with 10000 resources. A larger document would need a gigabyte of memory. */
const DEFAULT_LIMITS: XmlLimits = { length: 256 * 1024 * 1024, elements: 1_000_000, depth: 64 };

type XmlResult =
  | { readonly kind: "ok"; readonly root: XmlElement }
  | { readonly kind: "error"; readonly offset: number; readonly message: string };

interface OpenElement {
  readonly tag: string;
  readonly attributes: Record<string, string>;
  readonly children: XmlElement[];
  readonly offset: number;
  text?: string;
}

class XmlSyntaxError extends Error {
  constructor(
    readonly offset: number,
    message: string,
  ) {
    super(message);
  }
}

/**
 * Called for each complete element below the root, with its ancestors, outermost first. If it returns true, the element
 * is left out of the tree, so that a large document need not be held in memory twice.
 */
export type ElementConsumer = (element: XmlElement, ancestors: readonly XmlElement[]) => boolean;

interface XmlOptions {
  readonly limits?: XmlLimits;
  readonly consume?: ElementConsumer;
  /**
   * For hand-written documents such as agent metadata: keep text and CDATA, skip a document type declaration, and keep
   * a stray `<` or `&` in a value as it is. All of these are errors in a CIB, which holds its data in attributes.
   */
  readonly lenient?: boolean;
  /** Keep the comments inside the root element, as children with the tag `COMMENT_TAG`. */
  readonly comments?: boolean;
}

/** Returns the root element, or the first syntax error with its character offset. */
export function readXml(
  text: string,
  { limits = DEFAULT_LIMITS, consume, lenient = false, comments = false }: XmlOptions = {},
): XmlResult {
  try {
    return { kind: "ok", root: new XmlReader(text, limits, consume, lenient, comments).readDocument() };
  } catch (error) {
    if (!(error instanceof XmlSyntaxError)) throw error;
    const { offset, message } = (lenient ? undefined : findLookalikeInMarkup(text, error.offset)) ?? error;
    return { kind: "error", offset, message };
  }
}

/** Matches a comment, a value with its plain quotes, or else one character. */
const MARKUP_TOKEN = /<!--.*?(?:-->|$)|"[^"<]*"(?=[\s/>?])|'[^'<]*'(?=[\s/>?])|([^\0-~])/gs;

/** Returns the lookalike that has caused the error at `offset`. A typographic quote may show only in a later line. */
function findLookalikeInMarkup(text: string, offset: number): CharacterProblem | undefined {
  const lineEnd = text.indexOf("\n", offset);
  const end = lineEnd < 0 ? text.length : lineEnd;
  const match = text
    .matchAll(MARKUP_TOKEN)
    .find(({ 1: character = "", index }) => index > end || (index > 0 && hasLookalike(character)));
  return match && match.index <= end ? lookalikeAt(text, match.index) : undefined;
}

const MAX_NAME_LENGTH = 200;
/** As in XML 1.0, the ranges leave out punctuation, and with it the lookalikes of spaces, hyphens and quotes. */
const NAME = /[A-Za-z_:\u00c0-\u1fff\u3001-\ufdcf][\w:.\u00b7\u00c0-\u1fff\u3001-\ufdcf-]*/y;

class XmlReader {
  private offset = 0;
  private elementCount = 0;
  private readonly openElements: OpenElement[] = [];
  private root: XmlElement | undefined;

  constructor(
    private readonly text: string,
    private readonly limits: XmlLimits,
    private readonly consume: ElementConsumer | undefined,
    private readonly lenient: boolean,
    private readonly keepsComments: boolean,
  ) {}

  readDocument(): XmlElement {
    if (this.text.length > this.limits.length)
      throw new XmlSyntaxError(0, `the document is longer than ${this.limits.length} characters`);
    if (this.text.startsWith("\ufeff")) this.offset = 1;
    while (this.offset < this.text.length) this.readNext();
    const unclosed = this.openElements.at(-1);
    if (unclosed) throw new XmlSyntaxError(this.text.length, `unexpected end of file inside <${unclosed.tag}>`);
    if (!this.root) throw new XmlSyntaxError(0, "not an XML document: no root element");
    return this.root;
  }

  /** Reads the next tag, text, comment or processing instruction. */
  private readNext(): void {
    if (this.lenient) this.readText();
    this.skipSpace();
    const { text, offset } = this;
    if (offset === text.length) return;
    if (text[offset] !== "<") throw new XmlSyntaxError(offset, "text between elements is not allowed");
    const nextCharacter = text[offset + 1];
    if (nextCharacter === "/") this.readEndTag();
    else if (nextCharacter === "?") this.readDelimited("<?", "?>", "processing instruction");
    else if (nextCharacter === "!") this.readDeclaration();
    else this.readStartTag();
  }

  private readText(): void {
    const parent = this.openElements.at(-1);
    const end = this.text.indexOf("<", this.offset);
    if (!parent || end <= this.offset) return;
    parent.text = (parent.text ?? "") + this.decodeReferences(this.text.slice(this.offset, end), this.offset);
    this.offset = end;
  }

  /** Reads a construct that starts with `<!`. */
  private readDeclaration(): void {
    const { text, offset } = this;
    const parent = this.openElements.at(-1);
    if (text.startsWith("<!--", offset)) {
      const comment = this.readDelimited("<!--", "-->", "comment");
      if (this.keepsComments)
        parent?.children.push({ tag: COMMENT_TAG, attributes: {}, children: [], offset, text: comment });
    } else if (text.startsWith("<!DOCTYPE", offset)) this.skipDocumentType();
    else if (this.lenient && parent && text.startsWith("<![CDATA[", offset)) {
      parent.text = (parent.text ?? "") + this.readDelimited("<![CDATA[", "]]>", "CDATA section");
    } else throw new XmlSyntaxError(offset, "only elements and comments are allowed");
  }

  private skipDocumentType(): void {
    if (!this.lenient) throw new XmlSyntaxError(this.offset, "<!DOCTYPE> is not allowed");
    // Declarations in the internal subset have angle brackets of their own.
    let depth = 0;
    for (let index = this.offset; index < this.text.length; index++) {
      if (this.text[index] === "<") depth++;
      else if (this.text[index] === ">" && --depth === 0) {
        this.offset = index + 1;
        return;
      }
    }
    throw new XmlSyntaxError(this.offset, "unterminated document type declaration");
  }

  /** Returns the text between the delimiters. */
  private readDelimited(opening: string, closing: string, construct: string): string {
    const start = this.offset + opening.length;
    const end = this.text.indexOf(closing, start);
    if (end < 0) throw new XmlSyntaxError(this.offset, `unterminated ${construct}`);
    this.offset = end + closing.length;
    return this.text.slice(start, end);
  }

  private readStartTag(): void {
    const offset = this.offset++;
    if (this.root) throw new XmlSyntaxError(offset, "more than one root element");
    if (++this.elementCount > this.limits.elements)
      throw new XmlSyntaxError(offset, `the document has more than ${this.limits.elements} elements`);
    if (this.openElements.length >= this.limits.depth)
      throw new XmlSyntaxError(offset, `elements are nested more than ${this.limits.depth} levels deep`);
    const tag = this.readName();
    const opened: OpenElement = { tag, attributes: this.readAttributes(), children: [], offset };
    const isSelfClosing = this.text[this.offset] === "/";
    if (isSelfClosing) this.offset++;
    this.expect(">");
    if (isSelfClosing) this.finishElement(opened);
    else this.openElements.push(opened);
  }

  private finishElement(element: XmlElement): void {
    const parent = this.openElements.at(-1);
    if (!parent) this.root = element;
    else if (!this.consume?.(element, this.openElements)) parent.children.push(element);
  }

  private readEndTag(): void {
    const offset = this.offset;
    this.offset += 2;
    const tag = this.readName();
    this.skipSpace();
    this.expect(">");
    const opened = this.openElements.pop();
    if (opened?.tag === tag) this.finishElement(opened);
    else
      throw new XmlSyntaxError(
        offset,
        opened ? `expected </${opened.tag}> but found </${tag}>` : `</${tag}> has no start tag`,
      );
  }

  private readAttributes(): Record<string, string> {
    const attributes: Record<string, string> = {};
    for (;;) {
      const offsetBeforeSpace = this.offset;
      this.skipSpace();
      const next = this.text[this.offset];
      if (next === ">" || next === "/" || next === undefined) return attributes;
      if (this.offset === offsetBeforeSpace)
        throw new XmlSyntaxError(this.offset, "expected a space before the attribute");
      const start = this.offset;
      const name = this.readName();
      if (name === "__proto__") throw new XmlSyntaxError(start, "the attribute name __proto__ is not allowed");
      if (Object.hasOwn(attributes, name)) throw new XmlSyntaxError(start, `duplicate attribute ${name}`);
      this.skipSpace();
      this.expect("=");
      this.skipSpace();
      attributes[name] = this.readValue();
    }
  }

  private readValue(): string {
    const quote = this.text[this.offset];
    if (quote !== '"' && quote !== "'") throw new XmlSyntaxError(this.offset, "expected a quoted value");
    const start = this.offset + 1;
    const end = this.text.indexOf(quote, start);
    if (end < 0) throw new XmlSyntaxError(this.offset, "unterminated attribute value");
    const raw = this.text.slice(start, end);
    const bracketIndex = raw.indexOf("<");
    if (bracketIndex >= 0 && !this.lenient)
      throw new XmlSyntaxError(start + bracketIndex, "< must be written as &lt; in an attribute value");
    this.offset = end + 1;
    return this.decodeValue(raw, start);
  }

  private decodeValue(raw: string, start: number): string {
    return this.decodeReferences(/[\t\r\n]/.test(raw) ? raw.replace(/\r\n|[\t\r\n]/g, " ") : raw, start);
  }

  private decodeReferences(raw: string, start: number): string {
    if (!raw.includes("&")) return raw;
    return raw.replace(/&([^;&]{0,12};?)/g, (match, reference: string, index: number) => {
      const character = resolveReference(reference);
      if (character !== undefined || this.lenient) return character ?? match;
      throw new XmlSyntaxError(start + index, `&${reference} is not a valid character reference`);
    });
  }

  private readName(): string {
    const start = this.offset;
    NAME.lastIndex = start;
    if (!NAME.test(this.text)) throw new XmlSyntaxError(start, "expected a name");
    this.offset = NAME.lastIndex;
    if (this.offset - start > MAX_NAME_LENGTH)
      throw new XmlSyntaxError(start, `the name is longer than ${MAX_NAME_LENGTH} characters`);
    return this.text.slice(start, this.offset);
  }

  private skipSpace(): void {
    while (isSpace(this.text.charCodeAt(this.offset))) this.offset++;
  }

  private expect(character: string): void {
    if (this.text[this.offset] !== character) throw new XmlSyntaxError(this.offset, `expected ${character}`);
    this.offset++;
  }
}

/**
 * Returns whether the character is XML white space. False for NaN, which `charCodeAt` returns past the end of the text.
 */
function isSpace(code: number): boolean {
  return code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09;
}

const PREDEFINED_ENTITIES: Readonly<Record<string, string>> = {
  "lt;": "<",
  "gt;": ">",
  "amp;": "&",
  "quot;": '"',
  "apos;": "'",
};

/**
 * Returns the character that a reference stands for, or undefined for unknown entities and for characters that XML
 * forbids. `reference` is the text after `&`.
 */
function resolveReference(reference: string): string | undefined {
  const numeric = /^#(?:x([0-9a-fA-F]+)|(\d+));$/.exec(reference);
  if (!numeric) return getOwn(PREDEFINED_ENTITIES, reference);
  const code = numeric[1] === undefined ? Number(numeric[2]) : Number.parseInt(numeric[1], 16);
  const allowed = code >= 0x20 || code === 0x09 || code === 0x0a || code === 0x0d;
  const surrogate = code >= 0xd800 && code <= 0xdfff;
  return allowed && !surrogate && code <= 0x10ffff ? String.fromCodePoint(code) : undefined;
}
