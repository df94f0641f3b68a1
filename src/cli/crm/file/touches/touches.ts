/**
 * Reads from the two versions of each file which ports, sites and paths a rollout touches. The result only orders the
 * report, and the test itself covers everything. Any doubt counts as a touch.
 */
import { isIP } from "node:net";
import { primitivesOf } from "../../../../core/cib/configuration.js";
import { linkTarget } from "../../../../core/cib/files/links.js";
import { type FileData, type FileUpdate, findFile, NO_FILES } from "../../../../core/cib/files/managed-files.js";
import { TOUCHES_ALL, type Touch } from "../../../../core/health/canary/touched-gaps.js";
import { deepEqual } from "../../../../core/model/deep-equal.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import type { Session } from "../../../operations/session.js";
import { touchesInHaproxy } from "./haproxy.js";
import { touchesInNginx } from "./nginx.js";

/** Resolves with the touches of `updates`. `before` is the state without them. Never rejects. */
export async function findTouches(
  session: Pick<Session, "contents">,
  before: ClusterState,
  updates: readonly FileUpdate[],
): Promise<Touch[]> {
  const replaced = updates.flatMap(({ path }) => findFile(before.revision.files?.current ?? [], path) ?? []);
  await session.contents.prefetch(replaced.filter(({ secret, expires }) => !secret && expires === undefined));
  const touches: Touch[][] = [];
  // Only root may read the contents.
  for (const update of updates)
    touches.push(await touchesOf(session, before, update, updates).catch(() => [TOUCHES_ALL]));
  return touches.flat();
}

async function touchesOf(
  { contents }: Pick<Session, "contents">,
  { revision: { files = NO_FILES, configuration } }: ClusterState,
  { path, data, previous, settings }: FileUpdate,
  updates: readonly FileUpdate[],
): Promise<Touch[]> {
  const old = findFile(files.current, path);
  const next = data ?? (previous ? findFile(files.previous, path) : old);
  const { resources = [], secret } = settings ?? old ?? {};
  if (resources.length === 0 || (next?.expires ?? old?.expires) !== undefined) return [];
  const read = async (version: FileData | undefined): Promise<string> => {
    const target = version && linkTarget({ ...version, path });
    const file = target
      ? (updates.find((each) => each.path === target)?.data ?? findFile(files.current, target))
      : version;
    return file && !file.special ? (await contents.read({ ...file, path })).toString() : "";
  };
  const text = await read(next);
  if (text.trimStart().startsWith("-----BEGIN ")) return [];
  // The report must not quote a secret file.
  if (secret || (old && !deepEqual(old.template, next?.template))) return [TOUCHES_ALL];
  const oldText = await read(old);
  const agents = configuration.resources.flatMap(primitivesOf).filter(({ id }) => resources.includes(id));
  return agents.length > 0 ? agents.flatMap(({ agent }) => touchesInText(agent.type, oldText, text)) : [TOUCHES_ALL];
}

/** `product` is the type of the resource's agent. */
export function touchesInText(product: string, before: string, after: string): Touch[] {
  if (before === after) return [];
  if (product === "haproxy") return touchesInHaproxy(before, after) ?? touchesInPatterns(before, after);
  return product === "nginx" ? touchesInNginx(before, after) : [TOUCHES_ALL];
}

/** Each line of a map or an ACL file begins with a pattern. */
function touchesInPatterns(before: string, after: string): Touch[] {
  const linesOf = (text: string) => new Set(text.match(/^[ \t]*[^\s#].*/gm));
  const changed = [...linesOf(before).symmetricDifference(linesOf(after))];
  if (changed.length === 0) return [TOUCHES_ALL];
  return changed.map((line): Touch => {
    const [pattern = ""] = line.trim().split(/\s/, 1);
    if (pattern.startsWith("/")) return { path: pattern };
    if (isIP(pattern.replace(/\/\d+$/, ""))) return { path: "/", filtersClients: true };
    return /^[\w.-]+\.[a-z]+$/i.test(pattern) ? { host: pattern.toLowerCase(), path: "/" } : TOUCHES_ALL;
  });
}
