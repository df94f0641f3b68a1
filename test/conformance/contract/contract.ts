/**
 * What the CLI contract promises, read from its text: every command of the crm shell, and every option of the other tools.
 *
 * Its sections have a shape each. Commands are the first words in a table's cells, of the lines of a fenced block, or of what stands in
 * backquotes; options are what begins with a dash there. What is in capitals is a placeholder, and everything else is prose.
 */
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

export interface ContractItem {
  /** `crm node`, `crm_resource`. */
  readonly command: string;
  /** `standby`, `--locate`; empty: the command itself. */
  readonly word: string;
}

/** It lies beside the checkout. */
const FILE = fileURLToPath(new URL("../../../../../shared/cli-contract.md", import.meta.url));

/** Undefined where the contract is not there. */
export function readContract(file = process.env.QUORATE_CONTRACT ?? FILE): readonly ContractItem[] | undefined {
  if (!existsSync(file)) return undefined;
  const found = readFileSync(file, "utf8")
    .split(/^## /m)
    .slice(1)
    .flatMap((section) => parseSection(Number.parseInt(section, 10), section));
  return [...new Map(found.map((each) => [`${each.command} ${each.word}`, each])).values()];
}

function parseSection(number: number, section: string): readonly ContractItem[] {
  const level = /`(crm [a-z]+)`/.exec(section.split("\n")[0] ?? "")?.[1] ?? "crm";
  switch (number) {
    case 1:
      return options(
        "crm",
        spans(section)
          .filter((span) => /^(-\w\b|--)/.test(span))
          .join(" "),
      );
    case 2:
      return spans(section).flatMap((span) => (span.startsWith("crm ") ? commands("crm", span.slice(4)) : []));
    case 3:
    case 4:
      return [...section.matchAll(/^\| *(?:▲ )?(`.*?`(?:[^|]|\\\|)*)(?<!\\)\|/gm)].flatMap(([, cell = ""]) =>
        parseList(level, cell),
      );
    case 5:
    case 6:
      return [
        ...fenced(section).flatMap((line) => parseUsageLine(level, line)),
        ...parseList(level, (/^- ▲ (.*)$/m.exec(section)?.[1] ?? "").replaceAll(`${level} `, "")),
      ];
    case 7:
      return section.split(/^- | · (?=`)|, (?=`[a-z]+ …`)/m).flatMap(parseLevel);
    case 8:
      return options("crm_mon", fenced(section).join(" "));
    case 9:
      return section
        .split(/\*\*(?=[a-z])/)
        .slice(1)
        .flatMap(parseTool);
    default:
      return [];
  }
}

function spans(text: string): readonly string[] {
  return [...text.matchAll(/`([^`]+)`/g)].map(([, span = ""]) => span.replaceAll("\\|", "|"));
}

function fenced(section: string): readonly string[] {
  return (/^```\n(.*?)^```/ms.exec(section)?.[1] ?? "").split("\n");
}

/** `show [NODE]`, `start RSC / stop RSC`; in parentheses stand other names. */
function parseList(command: string, text: string): readonly ContractItem[] {
  const others = [...text.matchAll(/\((`[^)]*`)\)/g)].flatMap(([, list = ""]) => spans(list).join(" ").split(" "));
  const named = spans(text.replace(/\(`[^)]*`\)/g, "")).flatMap((span) => commands(command, span));
  return [...named, ...others.map((word) => ({ command, word }))];
}

/**
 * Several on a line have a gap between them, and what is indented goes on. What begins with capitals explains them, and what has an equals
 * sign between words.
 */
function parseUsageLine(command: string, text: string): readonly ContractItem[] {
  const line = text.replace("(old)", "");
  const parts = line.split(/ {3,}/);
  const usages = parts.slice(/^\s/.test(line) ? 2 : 0).filter((part) => !/ = |^[A-Z]/.test(part));
  const [, alias = ""] = /\((?:alias: )?([a-z]+)[;)]/.exec(line) ?? [];
  return commands(command, [...usages, alias].join(" ").replace(/\([^)]*\)|\.\.\. as .*/g, ""));
}

/** `ra classes`, `list CLASS`: the first names the level. */
function parseLevel(text: string): readonly ContractItem[] {
  const [, level, rest = ""] = /^`([a-z]+)(?:` | (?=.))(.*)/s.exec(text) ?? [];
  const remainder = text.startsWith(`\`${level}\``) ? rest : `\`${rest}`;
  return level === undefined ? [] : parseList(`crm ${level}`, remainder);
}

/** All words that are typed as they stand, but for what is given a value: `standby [--all | NODE...] [reboot|forever]`. */
function commands(command: string, usage: string): readonly ContractItem[] {
  const words = usage.matchAll(/(?<![\w$:./<-])(?:--)?[a-z][\w-]*(?![\w=:./-])/g);
  return [...words].map(([word]) => ({ command, word }));
}

function parseTool(text: string): readonly ContractItem[] {
  const [command = ""] = /^[a-z][\w-]*/.exec(text) ?? [];
  const found = options(command, spans(text).join(" "));
  return found.length > 0 ? found : [{ command, word: "" }];
}

function options(command: string, text: string): readonly ContractItem[] {
  const found = text.replace(/\([^)]*\)/g, "").matchAll(/(?<![\w$*'-])(--[a-z][\w-]*|-[\w$?])(?![\w-])/g);
  return [...found].map(([, word = ""]) => ({ command, word }));
}
