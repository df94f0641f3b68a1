import type { Options } from "./configuration.js";
import { isPlain } from "./options/attribute-sets.js";
/**
 * The path of a configuration element, using the keys of the cluster YAML document. For example, `["resources", "web",
 * "vip", "params", "ip"]` is a parameter of a group member. List indexes start at 0.
 */
export type Path = readonly string[];

export function formatPath(path: Path): string {
  return path.join(".");
}

/**
 * Returns the path of one of the sets at `path`. Plain options have no index, because the formats write them as bare
 * values.
 */
export function setPath(path: Path, options: Options, index: number): Path {
  return isPlain(options) ? path : [...path, String(index)];
}
