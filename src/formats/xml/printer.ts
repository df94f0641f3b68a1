/** The XML printer: two spaces per level, attribute values in double quotes. */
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
    lines.push(`${indent}<!--${element.text}-->`);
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
  return [tag, ...Object.entries(attributes).map(([name, value]) => `${name}="${escapeAttribute(value)}"`)].join(" ");
}

const CHARACTER_REFERENCES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "\t": "&#9;",
  "\n": "&#10;",
  "\r": "&#13;",
};

/** Escapes the text content of an XML or HTML element. Unlike in attributes, line breaks and tabs can stay. */
export function escapeText(text: string): string {
  return text.replace(/[^\t\n]+/g, escapeAttribute);
}

/** Control characters that XML cannot represent become U+FFFD. */
function escapeAttribute(value: string): string {
  if (!/[&<>"\p{Cc}]/u.test(value)) return value;
  return value.replace(
    /[&<>"\p{Cc}]/gu,
    (character) => CHARACTER_REFERENCES[character] ?? (character < " " ? "\ufffd" : character),
  );
}
