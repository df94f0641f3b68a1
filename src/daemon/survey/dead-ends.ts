/** Finds the backends to which a proxy sends clients although they cannot serve any, and counts the routes to each. */
import {
  isBackend,
  isFrontend,
  listSections,
  mayLeadTo,
  type Rule,
  routesOf,
  type Section,
} from "../../agents/builtin/servers/haproxy/sections.js";
import { serves } from "../../core/health/survey/compare.js";
import type { DeadEnd, SurveyedBackend, Upstream } from "../../core/health/survey/survey.js";
import type { ResourceId } from "../../core/model/names.js";
import type { LoadedPatterns, PatternFile } from "./http-ports.js";
import type { NginxServer } from "./nginx-configuration.js";

/** A name such as `be_%[path,map_beg(FILE,DEFAULT)]`. The values of `map_regm` may quote the request. */
const MAP_SELECTOR = /^([^%$]*)%\[[^%]*,map(?!_regm)\w*\(([^,)$]+)(?:,([^)]*))?\)\]([^%$]*)$/;
/** The statements with which a backend needs no server. */
const OWN_ANSWER =
  /^(redirect|stats|dispatch|(option )?transparent|errorfiles?|errorloc\d*|http-error|(http-request|tcp-request content) (return|deny|redirect|tarpit|reject|auth|use-service|silent-drop|lua\.\S+))( |$)/;

/** Resolves with the entries that HAProxy has loaded from these files, or with undefined if it does not answer. */
type ReadPatterns = (files: readonly PatternFile[]) => Promise<readonly LoadedPatterns[] | undefined>;

/** Resolves with the dead ends among the backends of one HAProxy. It reads the maps only if a backend cannot serve. */
export async function findHaproxyDeadEnds(
  text: string,
  backends: readonly SurveyedBackend[],
  readPatterns: ReadPatterns,
): Promise<DeadEnd[]> {
  const failing = backends.filter((each) => !serves(each));
  if (failing.length === 0) return [];
  const sections = listSections(text);
  const selfServing = new Set(
    sections.filter((each) => isBackend(each) && needsNoServer(each)).map(({ name }) => name),
  );
  const routes = sections.filter(isFrontend).flatMap(routesOf);
  const maps = routes.flatMap(([, target = ""]) => MAP_SELECTOR.exec(target)?.[2] ?? []);
  const loaded = (await readPatterns(maps.map((path) => ({ kind: "map", path })))) ?? [];
  const targets = routes.map((route) => ({ route, names: listTargets(route, loaded) }));
  const named = Map.groupBy(
    targets.flatMap(({ names }) => names ?? []),
    (name) => name,
  );
  const unknown = targets.flatMap(({ route, names }) => (names ? [] : [route]));
  return failing.flatMap(({ resource, backend, state }): DeadEnd | [] => {
    if (state === "serverless" && selfServing.has(backend)) return [];
    // Without servers, a backend that no rule names is more likely to hold a stick table.
    const possible = state === "serverless" ? [] : unknown.filter((route) => mayLeadTo(route, backend));
    const count = (named.get(backend)?.length ?? 0) + possible.length;
    return count > 0 ? { resource, backend, routes: count } : [];
  });
}

function needsNoServer({ rules }: Section): boolean {
  return rules.some((words) => words[0] === "use_backend" || OWN_ANSWER.test(words.join(" ")));
}

/** Returns the backend of the route, or that of each entry in its map. Returns undefined if only a request can tell. */
function listTargets([, target = ""]: Rule, maps: readonly LoadedPatterns[]): string[] | undefined {
  if (!/[%$]/.test(target)) return [target];
  const [, prefix = "", path = "", fallback, suffix = ""] = MAP_SELECTOR.exec(target) ?? [];
  const values = maps.find((each) => each.path === path)?.entries.map(({ value }) => value);
  return values && [...values, ...(fallback ? [fallback] : [])].map((value) => prefix + value + suffix);
}

/** Returns the `upstream` blocks that these blocks name, and whose servers are all closed or marked `down`. */
export function findNginxDeadEnds(
  resource: ResourceId,
  blocks: readonly NginxServer[],
  tried: readonly Upstream[],
): DeadEnd[] {
  const servers = Map.groupBy(tried, ({ backend }) => backend);
  const names = blocks.flatMap(({ passes, upstreams }) =>
    passes.flatMap((pass) => {
      const name = pass.replace(/^\w+:\/\/|[/$].*/g, "");
      const isMarkedDown = upstreams.get(name)?.every((words) => words.includes("down"));
      if (isMarkedDown === undefined) return [];
      return isMarkedDown || servers.get(name)?.every(({ state }) => state === "closed") ? name : [];
    }),
  );
  return [...Map.groupBy(names, (name) => name)].map(([backend, same]) => ({ resource, backend, routes: same.length }));
}
