/**
 * Renders the status as a self-contained, self-refreshing HTML page: the health summary, then the text display as
 * nested lists. All text is escaped, because names and exit reasons come from agents and peers.
 */

import { escapeText } from "../formats/xml/printer.js";
import type { Health } from "./problems/summary.js";
import { type Line, plainText, type Span } from "./text/lines.js";

export interface PageOptions {
  readonly title: string;
  /** URL of a stylesheet that overrides the built-in style. */
  readonly stylesheet?: string;
}

export const DEFAULT_PAGE: PageOptions = { title: "Cluster Status" };

const STYLE = `
:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
body { max-width: 60em; margin: 2em auto; padding: 0 1em; }
h1 { font-size: 1.2em; padding: .5em .8em; border-left: .4em solid; }
h2 { font-size: 1.05em; margin: 1.4em 0 .2em; }
ul { margin: 0; padding-left: 1.4em; }
.ok, .good { color: light-dark(#17692f, #6fd08c); }
.warn, .warning { color: light-dark(#8a5300, #f0b54a); }
.crit, .bad { color: light-dark(#b3261e, #ff8a80); font-weight: 600; }
.quiet { opacity: .7; }`;

const HEALTH_CLASSES = { 0: "ok", 1: "warn", 2: "crit" } as const;

export function statusHtml(lines: readonly Line[], health: Health, page: PageOptions, refreshMs: number): string {
  const { title, stylesheet } = page;
  return [
    "<!DOCTYPE html>",
    '<html lang="en">',
    "<head>",
    '<meta charset="utf-8">',
    `<meta http-equiv="refresh" content="${Math.max(1, Math.round(refreshMs / 1000))}">`,
    '<meta name="viewport" content="width=device-width">',
    `<title>${escapeText(title)}</title>`,
    `<style>${STYLE}\n</style>`,
    ...(stylesheet === undefined ? [] : [`<link rel="stylesheet" href="${escapeText(stylesheet)}">`]),
    "</head>",
    "<body>",
    `<h1 class="${HEALTH_CLASSES[health.exitCode]}">${escapeText(health.text)}</h1>`,
    ...bodyHtml(lines),
    "</body>",
    "</html>",
  ].join("\n");
}

/** Converts the indentation of list items into nested lists. */
function bodyHtml(lines: readonly Line[]): string[] {
  const html: string[] = [];
  let depth = 0;
  const setDepth = (targetDepth: number) => {
    for (; depth < targetDepth; depth++) html.push("<ul>");
    for (; depth > targetDepth; depth--) html.push("</ul>");
  };
  for (const line of lines) {
    const [, indent] = /^( *)\* /.exec(plainText(line)) ?? [];
    setDepth(indent === undefined ? 0 : indent.length / 2);
    const text = line
      .map(spanHtml)
      .join("")
      .replace(/^ *\* /, "")
      .trim();
    if (text !== "") html.push(indent === undefined ? titleHtml(line, text) : `<li>${text}</li>`);
  }
  setDepth(0);
  return html;
}

function titleHtml([first]: Line, text: string): string {
  return first?.style === "heading" ? `<h2>${text}</h2>` : `<p>${text}</p>`;
}

function spanHtml(span: Span): string {
  const text = escapeText(plainText([span]));
  return span.style === undefined || span.style === "heading" ? text : `<span class="${span.style}">${text}</span>`;
}
