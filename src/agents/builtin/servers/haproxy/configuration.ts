/** Reads what the agent needs from a haproxy.cfg, and adds the overrides of `server_states` (Configuration Manual). */
import type { ServerOverrides } from "../../../../core/cib/health/server-states.js";
import { toPath } from "../files.js";

export const SECTIONS =
  /^(global|defaults|frontend|backend|listen|peers|ring|resolvers|userlist|mailers|program|cache|http-errors|fcgi-app|log-forward|crt-store|traces|acme)$/;
/** A line up to its comment. */
const CODE = /^(?:[^#"'\\\r]+|\\.|"(?:\\.|[^"\\])*"|'[^']*')*/;
const MAX_TEMPLATE_SERVERS = 100_000;
const UNIT_MS: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

export interface Statement {
  /** Without quotes. */
  readonly words: readonly string[];
  /** The line without its comment. */
  readonly code: string;
  readonly lineIndex: number;
  /** Between `.if` and `.endif`. */
  readonly isConditional: boolean;
}

export interface ConfiguredServer {
  readonly lineIndex: number;
  /** A `server` line that defines only this server. */
  readonly code: string;
  /** The address and port, as written. */
  readonly endpoint: string;
  readonly isConditional: boolean;
  /** The words of the `default-server` lines that apply, followed by its own. The last option wins. */
  readonly options: readonly string[];
}

/** Returns the statements whose keyword matches. */
export function listStatements(text: string, keywords: RegExp): Statement[] {
  let depth = 0;
  return text.split("\n").flatMap((line, lineIndex) => {
    const keyword = /[^ \t\r#]+|#/.exec(line)?.[0] ?? "";
    depth += Number(keyword === ".if") - Number(keyword === ".endif");
    if (!keywords.test(keyword)) return [];
    const code = CODE.exec(line)?.[0] ?? "";
    const words = code.replace(/["']/g, "").match(/[^ \t]+/g) ?? [];
    return { words, code, lineIndex, isConditional: depth > 0 };
  });
}

/**
 * Returns the absolute paths, without variables, that follow a keyword such as `bind`, `chroot` or `stats socket`.
 */
export function listPaths(text: string, keyword: string, includeConditional = true): string[] {
  const [first, ...rest] = keyword.split(" ");
  return listStatements(text, new RegExp(`^${first}$`))
    .filter(({ words, isConditional }) => (includeConditional || !isConditional) && (!rest[0] || words[1] === rest[0]))
    .map(({ words }) => toPath(words[1 + rest.length] ?? "").replace(/^unix@/, ""))
    .filter((path) => /^\/[^$]*$/.test(path));
}

export interface Bind {
  /** The name of the frontend. */
  readonly section: string;
  readonly endpoint: string;
  readonly options: readonly string[];
}

/** Returns one entry for each endpoint of each `bind` line. */
export function listBinds(text: string): Bind[] {
  const binds: Bind[] = [];
  let section = "";
  for (const { words } of listStatements(text, /^(frontend|listen|peers|log-forward|bind)$/)) {
    const [keyword, argument = "", ...options] = words;
    if (keyword !== "bind") section = argument;
    else for (const endpoint of argument.split(",")) binds.push({ section, endpoint, options });
  }
  return binds;
}

/** Returns the names of the sections that show statistics or metrics, and serve nothing else. */
export function listStatisticsSections(text: string): string[] {
  const showing = new Set<string>();
  const serving = new Set<string>();
  let section = "";
  const keywords = new RegExp(
    `${SECTIONS.source}|^(stats|http-request|redirect|server(-template)?|(use|default)_backend)$`,
  );
  for (const { words } of listStatements(text, keywords)) {
    const [keyword = "", argument = ""] = words;
    if (SECTIONS.test(keyword)) section = keyword === "frontend" || keyword === "listen" ? argument : "";
    else if (keyword === "stats" || words.includes("prometheus-exporter")) showing.add(section);
    else if (keyword !== "http-request" || ["return", "redirect", "use-service"].includes(argument))
      serving.add(section);
  }
  return [...showing].filter((name) => name !== "" && !serving.has(name));
}

/** Returns the servers of a configuration, keyed by `BACKEND/SERVER`. */
export function listServers(text: string): Map<string, ConfiguredServer> {
  const servers = new Map<string, ConfiguredServer>();
  /** By name. The empty name stands for the latest `defaults` section. */
  const defaults = new Map<string, string[]>();
  let backend = "";
  let inherited: string[] = [];
  for (const { words, code, lineIndex, isConditional } of listStatements(
    text,
    new RegExp(`${SECTIONS.source}|^(default-)?server`),
  )) {
    const [keyword = "", name = "", range = ""] = words;
    if (SECTIONS.test(keyword)) {
      backend = keyword === "backend" || keyword === "listen" ? name : "";
      const parent = words.at(-2) === "from" ? words.at(-1) : backend ? "" : undefined;
      inherited = [...((parent !== undefined && defaults.get(parent)) || [])];
      if (keyword === "defaults") defaults.set(name, inherited).set("", inherited);
    } else if (keyword === "default-server") inherited.push(...words.slice(1));
    else if (backend && keyword === "server")
      servers.set(`${backend}/${name}`, {
        lineIndex,
        code,
        endpoint: words[2] ?? "",
        isConditional,
        options: [...inherited, ...words.slice(3)],
      });
    else if (backend && keyword === "server-template") {
      // A template is equivalent to one server line per number.
      const [first = 1, last = 0] = (range.includes("-") ? range : `1-${range}`).split("-").map(Number);
      const rest = code.replace(/^\s*\S+\s+\S+\s+\S+/, "");
      const shared = { lineIndex, endpoint: words[3] ?? "", isConditional, options: [...inherited, ...words.slice(4)] };
      for (let number = first; number <= Math.min(last, first + MAX_TEMPLATE_SERVERS); number++)
        servers.set(`${backend}/${name}${number}`, { ...shared, code: `  server ${name}${number}${rest}` });
    }
  }
  return servers;
}

/** Returns the state and weight that the file gives a server. */
export function configuredSettings({ options }: ConfiguredServer): { state: "maint" | "ready"; weight: number } {
  const weight = options.includes("weight") ? Number(options[options.lastIndexOf("weight") + 1]) : 1;
  const state = options.lastIndexOf("disabled") > options.lastIndexOf("enabled") ? "maint" : "ready";
  return { state, weight: Number.isInteger(weight) ? weight : 1 };
}

/**
 * Returns the configuration with the overridden states and weights added to its server lines. A configuration cannot
 * declare a server as draining, but a weight of 0 has the same effect.
 */
export function withOverrides(text: string, overrides: ServerOverrides): string {
  if (overrides.size === 0) return text;
  const servers = listServers(text);
  const changedLines = new Set([...overrides.keys()].map((name) => servers.get(name)?.lineIndex));
  const lines = text.split("\n").map((line, index) => (changedLines.has(index) ? [] : [line]));
  for (const [name, { lineIndex, code }] of servers) {
    const { state, weight } = overrides.get(name) ?? {};
    const effective = state === "drain" ? 0 : weight;
    const added = `${effective === undefined ? "" : ` weight ${effective}`}${state === "maint" ? " disabled" : ""}`;
    if (changedLines.has(lineIndex)) lines[lineIndex]?.push(code + added);
  }
  return lines.flat().join("\n");
}

/** Returns the value that follows a keyword, as a count or in milliseconds, or undefined if it has none. */
export function numericOption(options: readonly string[], name: string): number | undefined {
  const [, number, unit = "ms"] = /^(\d+)([a-z]+)?$/.exec(options[options.lastIndexOf(name) + 1] ?? "") ?? [];
  return number === undefined ? undefined : Number(number) * (UNIT_MS[unit] ?? 1);
}
