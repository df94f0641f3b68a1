/**
 * Feature levels: what a build of Quorate can store in a revision.
 *
 * Level 1 is the format of the first release. A later release that adds a field or an option appends an entry to
 * `FEATURES`, with the next level. core/node/peers/compatibility.ts uses the levels during a rolling upgrade.
 */

import { getOwn, isObject, memoize } from "../../model/records.js";
export const BASE_FEATURE_LEVEL = 1;

/** From this level, a DC stores who answers a check. */
export const LISTENER_RECORDS_LEVEL = 4;

/** From this level, a port can have a protocol. */
export const PORT_PROTOCOL_LEVEL = 7;

export interface Feature {
  readonly level: number;
  /** Shown in error messages. */
  readonly name: string;
  /**
   * Keys that lead from the root of a revision to the new field. `*` matches one key or array index, one `**` any number.
   * A new kind of request has the path `["request", KIND]`.
   */
  readonly path: readonly string[];
  /** Values that earlier levels already accepted and understood. */
  readonly except?: RegExp;
}

/** The features added since level 1, in ascending order of level. */
export const FEATURES: readonly Feature[] = [
  {
    level: 2,
    name: "the trial of a fence device",
    path: ["request", "inspect-host", "task"],
    except: /^(?!try-fence-agent$)/,
  },
  {
    level: 2,
    name: "a backslash in pcmk_host_map",
    path: ["configuration", "**", "pcmk_host_map"],
    except: /^(?!.*\\[\s;:=\\])/s,
  },
  { level: 3, name: "the question whether the DC is idle", path: ["request", "get-activity"] },
  { level: 3, name: "a stop on request", path: ["request", "stop-nodes"] },
  { level: 3, name: "the withdrawal of a stop", path: ["request", "withdraw-stop"] },
  { level: 3, name: "the option --drain", path: ["request", "**", "set", "standby-drain"] },
  { level: 3, name: "a transient standby of several nodes", path: ["request", "set-status-attributes", "otherNodes"] },
  { level: 4, name: "a reload without its test", path: ["request", "reload", "skipsCanary"] },
  {
    level: LISTENER_RECORDS_LEVEL,
    name: "the record of a check's listener",
    path: ["request", "change-host", "task"],
    except: /^(?!accept-listener$)/,
  },
  {
    level: 5,
    name: "a takeover from keepalived",
    path: ["request", "*", "task"],
    except: /^(?!(inspect|clear)-keepalived$)/,
  },
  { level: 6, name: "the parameter metadata_url", path: ["configuration", "**", "metadata_url"] },
  {
    level: PORT_PROTOCOL_LEVEL,
    name: "the protocol of a port",
    path: ["configuration", "**", "client-ports"],
    except: /^[^/]*$/,
  },
  { level: PORT_PROTOCOL_LEVEL, name: "a closed UDP port", path: ["files", "**", "closedPorts", "*", "protocol"] },
  { level: 8, name: "the test of a disk", path: ["request", "inspect-host", "task"], except: /^(?!inspect-disks$)/ },
];

/** Returns the level of a build that has these features. */
export function supportedLevel(features: readonly Feature[] = FEATURES): number {
  return features.at(-1)?.level ?? BASE_FEATURE_LEVEL;
}

/** Returns the highest-level feature that a stored or proposed revision uses. Undefined if level 1 suffices. */
export function newestFeatureUsed(revision: object, features: readonly Feature[] = FEATURES): Feature | undefined {
  return features.findLast((feature) => hasValueAt(revision, feature, 0));
}

function hasValueAt(value: unknown, feature: Feature, depth: number): boolean {
  const { path, except } = feature;
  const key = path[depth];
  if (key === undefined) return value !== undefined && !(except && (typeof value !== "string" || except.test(value)));
  if (!isObject(value)) return false;
  if (key === "*") return Object.values(value).some((child) => hasValueAt(child, feature, depth + 1));
  if (key !== "**") return hasValueAt(getOwn(value, key), feature, depth + 1);
  const search = () =>
    hasValueAt(value, feature, depth + 1) || Object.values(value).some((child) => hasValueAt(child, feature, depth));
  if (!Array.isArray(value) || value.length < LONG_LIST) return search();
  const results = resultsFor(value);
  const found = results.get(feature) ?? search();
  results.set(feature, found);
  return found;
}

/** Most changes keep the lists of resources and constraints, so a long list is searched only once for each feature. */
const LONG_LIST = 16;
const resultsFor = memoize((_list: object) => new Map<Feature, boolean>());
