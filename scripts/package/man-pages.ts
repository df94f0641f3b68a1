/**
 * The man pages. Their sources are docs/reference and program-help.md, which `npm run generate` writes from the
 * definitions in the code. Reading those is much faster than running every program.
 */
import { readFileSync } from "node:fs";
import { escapeRoff, helpBlock, literalLines, markdownToRoff } from "./roff.js";

export interface ManPage {
  readonly name: string;
  /** A digit, and possibly a suffix. */
  readonly section: string;
  readonly text: string;
}

/** Returns whether the program name is Quorate's alone. The other names also belong to Pacemaker, crmsh or corosync. */
export function isOwnName(name: string): boolean {
  return name.startsWith("quorate");
}

/** Name, section, page in docs/reference, and summary. */
const REFERENCE_PAGES = [
  ["quorate", 8, "crm", "configure and control a Quorate cluster"],
  ["crm", 8, "crm", "configure and control a Quorate cluster"],
  ["quorate-certbot", 8, "certbot", "renew the certificates of a Quorate cluster with certbot"],
  ["quorate.yaml", 5, "quorate-yaml", "configuration file of a Quorate node"],
  ["quorate-witness.yaml", 5, "witness-yaml", "configuration file of the Quorate witness"],
  ["quorate-cluster.yaml", 5, "cluster-yaml", "YAML format of a Quorate cluster's resources"],
  ["quorate-crm-syntax", 7, "crm-syntax", "syntax of the crm configuration language"],
  ["quorate-options", 7, "options", "cluster properties, meta-attributes and operation options"],
  ["quorate-agents", 7, "resource-agents", "resource agents included with Quorate"],
  ["quorate-exit-codes", 7, "exit-codes", "exit codes of Quorate's commands"],
] as const;

function referencePage(name: string): string {
  if (name !== "certbot") return readFileSync(`docs/reference/${name}.md`, "utf8");
  // The rules of quorate-certbot follow the examples of its guide.
  const guide = readFileSync("docs/how-to/certificates.md", "utf8");
  const start = guide.indexOf("## The command and its settings");
  if (start < 0) throw new Error("docs/how-to/certificates.md lacks the section on quorate-certbot");
  return `# quorate-certbot\n\n${guide.slice(start)}`;
}

/** Returns the `--help` output of every program except crm, by name. */
export function programHelp(): Map<string, string> {
  const page = readFileSync("scripts/package/program-help.md", "utf8");
  const sections = [...page.matchAll(/^## (\S+)\n\n```text\n(.*?)^```/gms)];
  return new Map(sections.map(([, name = "", help = ""]) => [name, help]));
}

/** Returns the first sentence of the description, without its full stop. */
export function summarizeHelp(help: string): string {
  const [, description = ""] = help.trim().split("\n\n");
  return description.replace(/\s+/g, " ").replace(/\.( .*|$)/, "");
}

export function manPages(programs: ReadonlyMap<string, string>): ManPage[] {
  return [
    ...REFERENCE_PAGES.map(([name, section, page, summary]) =>
      manPage(name, section, summary, `.SH DESCRIPTION\n${markdownToRoff(referencePage(page))}`),
    ),
    ...[...programs].map(([name, help]) => programPage(name, help)),
  ];
}

/**
 * Returns the man page made from a program's `--help` output. Help consists of the usage, a description, and lists
 * under headings that end in a colon.
 */
function programPage(name: string, help: string): ManPage {
  const [usage = "", description = "", ...blocks] = help.trim().split("\n\n");
  const summary = summarizeHelp(help);
  const body = [
    ".SH SYNOPSIS",
    literalLines(usage.replace(/^Usage: |^ +/gm, "")),
    ".SH DESCRIPTION",
    ...[description, ...blocks].map(helpBlock),
  ];
  return manPage(name, 8, summary, body.join("\n"));
}

function manPage(name: string, sectionNumber: number, summary: string, body: string): ManPage {
  // man(1) finds a page with a suffix too, but prefers Pacemaker's.
  const section = `${sectionNumber}${isOwnName(name) ? "" : "quorate"}`;
  const { version } = JSON.parse(readFileSync("package.json", "utf8"));
  const related = REFERENCE_PAGES.filter(([other]) => other !== name);
  const lines = [
    `.TH ${escapeRoff(name.toUpperCase())} ${section} "" "Quorate ${version}" "Quorate Manual"`,
    // No hyphenation or justification, which would garble option names.
    ".nh",
    ".ad l",
    ".SH NAME",
    `${escapeRoff(name)} \\- ${escapeRoff(summary)}`,
    body,
    '.SH "SEE ALSO"',
    related.map(([other, otherSection]) => `\\fB${escapeRoff(other)}\\fR(${otherSection})`).join(", "),
    ".PP",
    "The complete documentation is in /usr/share/doc/quorate/docs.",
  ];
  return { name, section, text: `${lines.join("\n")}\n` };
}
