/** Finds the ports, sites and paths whose rules or backends differ between two versions of a haproxy.cfg. */
import { listBinds } from "../../../../agents/builtin/servers/haproxy/configuration.js";
import {
  backendFinder,
  comparesSource,
  HOST_CRITERION,
  isBackend,
  isFrontend,
  listPatterns,
  listSections,
  PATH_CRITERION,
  type Rule,
  routesOf,
  type Section,
} from "../../../../agents/builtin/servers/haproxy/sections.js";
import { parseListener } from "../../../../agents/builtin/servers/ports.js";
import { TOUCHES_ALL, type Touch } from "../../../../core/health/canary/touched-gaps.js";
import { memoize } from "../../../../core/model/records.js";

const SERVER = /^(default-)?server/;

/** Returns undefined if the file has no sections, as a map has. */
export function touchesInHaproxy(before: string, after: string): Touch[] | undefined {
  const earlier = listSections(before);
  const later = listSections(after);
  if (earlier.length + later.length === 0) return undefined;
  // A section that is gone has no clients left, but those of a rule that is gone now take another route.
  const laterKeys = new Set(later.map(keyOf));
  const remaining = earlier.filter((section) => !isProxy(section) || laterKeys.has(keyOf(section)));
  return [...touchesOfVersion(after, later, earlier), ...touchesOfVersion(before, remaining, later)];
}

function isProxy(section: Section): boolean {
  return isFrontend(section) || isBackend(section);
}

function keyOf({ kind, name }: Section): string {
  return `${kind} ${name}`;
}

/** Returns the touches of the rules that `sections` have and `others` lack. */
function touchesOfVersion(text: string, sections: readonly Section[], others: readonly Section[]): Touch[] {
  const frontends = sections.filter(isFrontend);
  const binds = Map.groupBy(listBinds(text), ({ section }) => section);
  const counterparts = Map.groupBy(others, keyOf);
  const backendsOf = backendFinder(sections.filter(isBackend));
  const routesTo = Map.groupBy(
    frontends.flatMap((frontend) =>
      routesOf(frontend).flatMap((route) => backendsOf(route).map((backend) => ({ frontend, route, backend }))),
    ),
    ({ backend }) => backend,
  );
  const portsOf = ({ name }: Section): Touch["ports"] => {
    const listeners = binds.get(name)?.map(({ endpoint }) => parseListener(endpoint.replace(/^\w+@/, ""))) ?? [];
    return listeners.every((each) => each.length > 0) ? listeners.flat().map(({ ports }) => ports) : undefined;
  };
  return sections.flatMap((section): Touch[] => {
    const changed = changedRules(section, counterparts.get(keyOf(section)) ?? []);
    if (changed.length === 0) return [];
    // Without a frontend in this file, it is unknown which ports use the section.
    if (frontends.length === 0 || !(isProxy(section) || section.kind === "defaults")) return [TOUCHES_ALL];
    const flags = {
      filtersClients: comparesSource(changed.flatMap((rule) => withAcls(rule, section))),
      namesServer: changed.some(([keyword = ""]) => SERVER.test(keyword)),
    };
    const rules = isFrontend(section) ? changed.filter(([keyword = ""]) => !SERVER.test(keyword)) : [];
    const direct = rules
      .flatMap((rule) => pagesOf(rule, section))
      .map((page) => ({ ...page, ports: portsOf(section) }));
    const routed = (routesTo.get(section) ?? []).flatMap(({ frontend, route }) =>
      [...pagesOf(route, frontend), ...listPatterns(changed, PATH_CRITERION).map((path) => ({ path }))].map((page) => ({
        ...page,
        ports: portsOf(frontend),
      })),
    );
    return [...direct, ...routed].map((touch) => ({ ...touch, ...flags }));
  });
}

/** Returns the rules that the counterparts lack, or all if only their order differs. They include the defaults. */
function changedRules(section: Section, counterparts: readonly Section[]): Rule[] {
  const rulesOf = ({ inherited, rules }: Section) => [...inherited, ...rules];
  const own = rulesOf(section);
  const others = counterparts.flatMap(rulesOf).map((rule) => rule.join(" "));
  const known = new Set(others);
  const changed = own.filter((rule) => !known.has(rule.join(" ")));
  const isReordered = own.length === others.length && own.some((rule, index) => rule.join(" ") !== others[index]);
  return changed.length === 0 && isReordered ? own : changed;
}

const aclsByName = memoize(({ rules }: Section) =>
  Map.groupBy(
    [...rules.entries()].filter(([, [keyword]]) => keyword === "acl"),
    ([, [, name = ""]]) => name,
  ),
);

/** Returns the rule, and the ACLs that its condition names, in the order of the file. */
function withAcls(rule: Rule, section: Section): Rule[] {
  const names = new Set(rule[0] === "acl" ? [] : rule.map((word) => word.replace(/^!/, "")));
  const acls = [...names].flatMap((name) => aclsByName(section).get(name) ?? []);
  return [rule, ...acls.sort(([a], [b]) => a - b).map(([, acl]) => acl)];
}

/** Returns the pages to which a rule of this frontend applies. */
function pagesOf(rule: Rule, frontend: Section): Touch[] {
  if (rule[0] === "default_backend") return [{ path: "/" }];
  const conditions = withAcls(rule, frontend);
  const hosts = listPatterns(conditions, HOST_CRITERION).map((host) => host.toLowerCase());
  const paths = listPatterns(conditions, PATH_CRITERION);
  const pages: Touch[] =
    paths.length > 0 ? paths.map((path) => ({ path, host: hosts[0] })) : hosts.map((host) => ({ host, path: "/" }));
  const isNegated = rule.some((word) => word === "unless" || word.startsWith("!"));
  return pages.length === 0 || isNegated ? [...pages, {}] : pages;
}
