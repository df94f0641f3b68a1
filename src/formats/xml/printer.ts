/** The XML printer: two spaces per level, attribute values in double quotes. */
import { replaceUnprintable } from "../../core/model/printable.js";
import { COMMENT_TAG, type XmlElement } from "./element.js";

export function printXml(root: XmlElement): string {
  const lines: string[] = [];
  appendElementLines(lines, root, "");
  return `${lines.join("\n")}\n`;
}

/** Prints an element on one line. */
export function printXmlFlat(element: XmlElement): string {
  const startTag = formatStartTag(element);
  if (element.children.length === 0) return `<${startTag}/>`;
  return `<${startTag}>${element.children.map(printXmlFlat).join("")}</${element.tag}>`;
}

function appendElementLines(lines: string[], element: XmlElement, indent: string): void {
  if (element.tag === COMMENT_TAG) {
    lines.push(`${indent}<!--${element.text?.replace(/-(?=-|$)/g, "- ")}-->`);
    return;
  }
  const startTag = `${indent}<${formatStartTag(element)}`;
  if (element.children.length === 0) {
    lines.push(
      element.text === undefined ? `${startTag}/>` : `${startTag}>${escapeText(element.text)}</${element.tag}>`,
    );
    return;
  }
  lines.push(`${startTag}>`);
  for (const child of element.children) appendElementLines(lines, child, `${indent}  `);
  lines.push(`${indent}</${element.tag}>`);
}

function formatStartTag({ tag, attributes }: XmlElement): string {
  return [
    tag,
    ...Object.entries(attributes).map(([name, value]) => `${escapeName(name)}="${escapeAttribute(value)}"`),
  ].join(" ");
}

/**
 * Returns a valid XML name, with `_` for each invalid character and before an invalid start. Some attribute names are
 * stored text, such as the fields of a date. XML has no escapes for names.
 */
function escapeName(name: string): string {
  return name.replace(/[^\w:.\u00c0-\u1fff-]/g, "_").replace(/^(?![A-Za-z_:\u00c0-\u1fff])/, "_");
}

const CHARACTER_REFERENCES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "\t": "&#9;",
  "\n": "&#10;",
  "\r": "&#13;",
  // In a file, the character itself stands for an undecodable byte.
  "\ufffd": "&#65533;",
};

/** Escapes the text content of an XML or HTML element. Unlike in attributes, line breaks and tabs can stay. */
export function escapeText(text: string): string {
  return text.replace(/[^\t\n]+/g, escapeAttribute);
}

/**
 * Returns the value escaped for an XML attribute. Characters that XML cannot represent even as a reference (XML 1.0,
 * section 2.2) become U+FFFD.
 */
function escapeAttribute(value: string): string {
  const escaped = value.replace(/[&<>"\t\n\r\ufffd]/g, (character) => CHARACTER_REFERENCES[character] ?? character);
  return replaceUnprintable(escaped, (code) => (code < 0x20 || code >= 0xd800 ? "&#65533;" : `&#${code};`));
}
