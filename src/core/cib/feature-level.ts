/**
 * Feature levels: what a build of Quorate can store in a revision.
 *
 * Level 1 is the format of the first release. A later release that adds a field or an option appends an entry to
 * `FEATURES`, with the next level. core/node/peers/compatibility.ts uses the levels during a rolling upgrade.
 */
export const BASE_FEATURE_LEVEL = 1;

export interface Feature {
  readonly level: number;
  /** Shown in error messages. */
  readonly name: string;
  /** Keys that lead from the root of a revision to the new field. `*` matches one key or array index, `**` any number. */
  readonly path: readonly string[];
  /** Values that earlier levels already accepted and understood. */
  readonly except?: RegExp;
}

/** The level from which a node understands announced restarts (core/node/restart.ts). */
export const ANNOUNCED_RESTART_LEVEL = 2;

/** The level from which a node understands managed files and reload requests (core/node/files). */
export const MANAGED_FILES_LEVEL = 8;

/** The level from which a node understands etcd and tickets. */
export const MULTI_SITE_LEVEL = 9;

/** The features added since level 1, in ascending order of level. */
const FEATURES: readonly Feature[] = [
  {
    level: ANNOUNCED_RESTART_LEVEL,
    name: "daemon-restart-timeout",
    path: ["configuration", "properties", "daemon-restart-timeout"],
  },
  { level: 3, name: "readiness-check-interval", path: ["configuration", "properties", "readiness-check-interval"] },
  // Only a cluster with this property writes the journal event `retry`.
  { level: 4, name: "failure-retry-max-delay", path: ["configuration", "properties", "failure-retry-max-delay"] },
  { level: 5, name: "two-node-mode", path: ["configuration", "properties", "two-node-mode"] },
  { level: 5, name: "two-node-gateway", path: ["configuration", "properties", "two-node-gateway"] },
  { level: 6, name: "timing", path: ["configuration", "properties", "timing"] },
  { level: 6, name: "timing", path: ["timing"] },
  { level: 7, name: "shutdown-lock", path: ["configuration", "**", "shutdown-lock"], except: /^(false|no?|off|0)$/i },
  { level: 7, name: "start-delay", path: ["configuration", "**", "start-delay"], except: /^0s?$/ },
  ...["child", "members"].map((key) => ({
    level: 7,
    name: "a fence device in a clone or group",
    path: ["configuration", "resources", "*", key, "**", "agent", "class"],
    except: /^(?!stonith$)/,
  })),
  { level: 7, name: "the path of an init script", path: ["configuration", "**", "agent", "type"], except: /^[^/]/ },
  { level: MANAGED_FILES_LEVEL, name: "managed files", path: ["files"] },
  // An earlier agent would ignore it, and send requests to a drained server.
  { level: 8, name: "crm backend", path: ["configuration", "**", "server_states"] },
  { level: MULTI_SITE_LEVEL, name: "rsc_ticket", path: ["configuration", "constraints", "*", "ticket"] },
  // An earlier daemon would not renew its lease during a migration, or in a clone.
  {
    level: MULTI_SITE_LEVEL,
    name: "routed-vip",
    path: ["configuration", "**", "agent", "type"],
    except: /^(?!routed-vip$)/,
  },
  { level: MULTI_SITE_LEVEL, name: "automatic tickets", path: ["layout", "tickets"] },
  { level: MULTI_SITE_LEVEL, name: "etcd", path: ["layout", "etcd"] },
  { level: MULTI_SITE_LEVEL, name: "etcd", path: ["layoutBefore", "etcd"] },
];

/** The level of a build that has these features. */
export function supportedLevel(features: readonly Feature[] = FEATURES): number {
  return features.at(-1)?.level ?? BASE_FEATURE_LEVEL;
}

/** The highest-level feature that a stored or proposed revision uses. Undefined if level 1 suffices. */
export function newestFeatureUsed(revision: object, features: readonly Feature[] = FEATURES): Feature | undefined {
  return features.findLast(({ path, except }) => hasValueAt(revision, path, except));
}

function hasValueAt(value: unknown, path: readonly string[], except: RegExp | undefined): boolean {
  const [key, ...rest] = path;
  if (key === undefined) return value !== undefined && !(except && (typeof value !== "string" || except.test(value)));
  if (typeof value !== "object" || value === null) return false;
  if (key === "**")
    return hasValueAt(value, rest, except) || Object.values(value).some((child) => hasValueAt(child, path, except));
  return Object.entries(value).some(
    ([name, child]) => (key === "*" || key === name) && hasValueAt(child, rest, except),
  );
}
