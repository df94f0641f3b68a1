/**
 * The path of a configuration element, using the keys of the cluster YAML document. For example, `["resources", "web",
 * "vip", "params", "ip"]` is a parameter of a group member. List indexes start at 0.
 */
export type Path = readonly string[];

export function formatPath(path: Path): string {
  return path.join(".");
}
