/**
 * Extracts the required crmsh commands and tool options from the Markdown text of the CLI contract.
 *
 * Each section has its own layout. Commands are the first words of table cells, fenced lines or code spans; options
 * start with a dash. Words in capitals are placeholders.
 */
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

export interface ContractItem {
  /** For example `crm node` or `crm_resource`. */
  readonly command: string;
  /** For example `standby` or `--locate`. Empty for the command itself. */
  readonly word: string;
}

/** The default location, outside the repository. */
const FILE = fileURLToPath(new URL("../../../../../shared/cli-contract.md", import.meta.url));

/** Returns undefined if the file does not exist. */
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
      return parseOptionItems(
        "crm",
        codeSpans(section)
          .filter((span) => /^(-\w\b|--)/.test(span))
          .join(" "),
      );
    case 2:
      return codeSpans(section).flatMap((span) =>
        span.startsWith("crm ") ? parseCommandItems("crm", span.slice(4)) : [],
      );
    case 3:
    case 4:
      return [...section.matchAll(/^\| *(?:▲ )?(`.*?`(?:[^|]|\\\|)*)(?<!\\)\|/gm)].flatMap(([, cell = ""]) =>
        parseList(level, cell),
      );
    case 5:
    case 6:
      return [
        ...codeBlockLines(section).flatMap((line) => parseUsageLine(level, line)),
        ...parseList(level, (/^- ▲ (.*)$/m.exec(section)?.[1] ?? "").replaceAll(`${level} `, "")),
      ];
    case 7:
      return section.split(/^- | · (?=`)|, (?=`[a-z]+ …`)/m).flatMap(parseLevel);
    case 8:
      return parseOptionItems("crm_mon", codeBlockLines(section).join(" "));
    case 9:
      return section
        .split(/\*\*(?=[a-z])/)
        .slice(1)
        .flatMap(parseTool);
    default:
      return [];
  }
}

function codeSpans(text: string): readonly string[] {
  return [...text.matchAll(/`([^`]+)`/g)].map(([, span = ""]) => span.replaceAll("\\|", "|"));
}

function codeBlockLines(section: string): readonly string[] {
  return (/^```\n(.*?)^```/ms.exec(section)?.[1] ?? "").split("\n");
}

/** Parses a list such as `show [NODE]`, `start RSC / stop RSC`. Aliases follow in parentheses. */
function parseList(command: string, text: string): readonly ContractItem[] {
  const others = [...text.matchAll(/\((`[^)]*`)\)/g)].flatMap(([, list = ""]) => codeSpans(list).join(" ").split(" "));
  const named = codeSpans(text.replace(/\(`[^)]*`\)/g, "")).flatMap((span) => parseCommandItems(command, span));
  return [...named, ...others.map((word) => ({ command, word }))];
}

/**
 * Parses one line of a usage block. Wide gaps separate commands, and an indented line continues the previous one. Parts
 * that start with a capital or contain ` = ` are explanations.
 */
function parseUsageLine(command: string, text: string): readonly ContractItem[] {
  const line = text.replace("(old)", "");
  const parts = line.split(/ {3,}/);
  const usages = parts.slice(/^\s/.test(line) ? 2 : 0).filter((part) => !/ = |^[A-Z]/.test(part));
  const [, alias = ""] = /\((?:alias: )?([a-z]+)[;)]/.exec(line) ?? [];
  return parseCommandItems(command, [...usages, alias].join(" ").replace(/\([^)]*\)|\.\.\. as .*/g, ""));
}

/** Parses a list such as `ra classes`, `list CLASS`, whose first word is the level. */
function parseLevel(text: string): readonly ContractItem[] {
  const [, level, rest = ""] = /^`([a-z]+)(?:` | (?=.))(.*)/s.exec(text) ?? [];
  const remainder = text.startsWith(`\`${level}\``) ? rest : `\`${rest}`;
  return level === undefined ? [] : parseList(`crm ${level}`, remainder);
}

/**
 * Extracts the literal words of a usage string such as `standby [--all | NODE...] [reboot|forever]`, skipping `KEY=`
 * names.
 */
function parseCommandItems(command: string, usage: string): readonly ContractItem[] {
  const words = usage.matchAll(/(?<![\w$:./<-])(?:--)?[a-z][\w-]*(?![\w=:./-])/g);
  return [...words].map(([word]) => ({ command, word }));
}

function parseTool(text: string): readonly ContractItem[] {
  const [command = ""] = /^[a-z][\w-]*/.exec(text) ?? [];
  const found = parseOptionItems(command, codeSpans(text).join(" "));
  return found.length > 0 ? found : [{ command, word: "" }];
}

function parseOptionItems(command: string, text: string): readonly ContractItem[] {
  const found = text.replace(/\([^)]*\)/g, "").matchAll(/(?<![\w$*'-])(--[a-z][\w-]*|-[\w$?])(?![\w-])/g);
  return [...found].map(([, word = ""]) => ({ command, word }));
}
