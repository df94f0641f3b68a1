/** Divides a haproxy.cfg into its sections, and reads their modes, routes and ACLs (Configuration Manual, 4 and 7). */
import { listStatements, SECTIONS } from "./configuration.js";

/** The criteria of an ACL that compare the name of the site. */
export const HOST_CRITERION = /^((req\.)?hdr(_[a-z]+)?\(host\)|ssl_fc_sni|req[._]ssl_sni)/i;
export const PATH_CRITERION = /^(path|url|base)(_(beg|dir|end|reg|sub))?(,|$)/;
/** The client's address, as the criterion of an ACL. */
const SOURCE_CRITERION = /^src(,|$)/;
/** Begins an expression or a variable, which may stand for any text. */
const DYNAMIC = /[%$\\]/;

/** The words of a statement. */
export type Rule = readonly string[];

export interface Section {
  /** The keyword that begins it. */
  readonly kind: string;
  readonly name: string;
  readonly rules: readonly Rule[];
  /** The rules of the `defaults` sections that apply to it. */
  readonly inherited: readonly Rule[];
  /** Absent if a condition or a variable decides it. */
  readonly mode?: string | undefined;
}

export function listSections(text: string): Section[] {
  const sections: (Section & { readonly rules: Rule[]; mode?: string | undefined })[] = [];
  /** By name. The empty name stands for the latest `defaults` section. */
  const defaults = new Map<string, Section>();
  for (const { words, isConditional } of listStatements(text, /^\w/)) {
    const [keyword = "", argument = ""] = words;
    const current = sections.at(-1);
    if (!SECTIONS.test(keyword)) {
      current?.rules.push(words);
      if (current && keyword === "mode") current.mode = isConditional || DYNAMIC.test(argument) ? undefined : argument;
      continue;
    }
    const implicit = ["frontend", "backend", "listen"].includes(keyword) ? defaults.get("") : undefined;
    const parent = words.at(-2) === "from" ? defaults.get(words.at(-1) ?? "") : implicit;
    const inherited = parent ? [...parent.inherited, ...parent.rules] : [];
    const section = { kind: keyword, name: argument, rules: [], inherited, mode: parent ? parent.mode : "tcp" };
    sections.push(section);
    if (keyword === "defaults") defaults.set(argument, section).set("", section);
  }
  return sections;
}

export function isFrontend({ kind, rules }: Section): boolean {
  return kind === "frontend" || (kind === "listen" && rules.some(([keyword]) => keyword === "bind"));
}

export function isBackend({ kind }: Section): boolean {
  return kind === "backend" || kind === "listen";
}

/** Returns the `use_backend` rules of a frontend, and its `default_backend`. A `listen` section is its own default. */
export function routesOf({ kind, name, rules, inherited }: Section): Rule[] {
  const stated = [...inherited, ...rules].findLast(([keyword]) => keyword === "default_backend");
  const fallback = stated ?? (kind === "listen" ? ["default_backend", name] : undefined);
  return [...rules.filter(([keyword]) => keyword === "use_backend"), ...(fallback ? [fallback] : [])];
}

/** Returns whether the route may lead to this backend. */
export function mayLeadTo([, target = ""]: Rule, backend: string): boolean {
  const start = target.search(DYNAMIC);
  return start < 0 ? target === backend : backend.startsWith(target.slice(0, start));
}

/** Returns a function that lists the `backends` to which a route may lead. Only a dynamic route needs a search. */
export function backendFinder(backends: readonly Section[]): (route: Rule) => readonly Section[] {
  const byName = Map.groupBy(backends, ({ name }) => name);
  return (route) => {
    const [, target = ""] = route;
    return DYNAMIC.test(target) ? backends.filter(({ name }) => mayLeadTo(route, name)) : (byName.get(target) ?? []);
  };
}

export function comparesSource(rules: readonly Rule[]): boolean {
  return rules.flatMap(listAcls).some(([sample = ""]) => SOURCE_CRITERION.test(sample));
}

/** Returns the values with which the ACLs in these rules compare a criterion. Pattern files are not read. */
export function listPatterns(rules: readonly Rule[], criterion: RegExp): string[] {
  return rules.flatMap(listAcls).flatMap(([sample = "", ...words]) => {
    const isValue = (word: string, index: number) => !word.startsWith("-") && !/^-[fmu]$/.test(words[index - 1] ?? "");
    return criterion.test(sample) ? words.filter(isValue) : [];
  });
}

/** Returns the words of each ACL in a rule, from the criterion on. An anonymous ACL stands between braces. */
function listAcls(rule: Rule): Rule[] {
  if (rule[0] === "acl") return [rule.slice(2)];
  const [, ...conditions] = rule.join(" ").split(/ !?\{ /);
  return conditions.map((text) => text.replace(/ \}.*/, "").split(" "));
}
