/**
 * Says which keywords open a block.
 *
 * In its VRRP settings, keepalived 2.2.7 does not match braces. A block keyword opens its block even without a `{`, any
 * other `{` is ignored, and every `}` ends the innermost block. So the `}` of a misspelled `track_scripts { ... }` ends the
 * instance. In the other top-level blocks, such as `virtual_server`, the import matches braces.
 */
const TRACKING = "track_interface track_script track_process track_file track_bfd";

/** The keywords that open a block, by the keyword of the enclosing block. */
const VRRP_BLOCKS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    global_defs: "notification_email",
    vrrp_script: "",
    vrrp_track_process: "",
    vrrp_sync_group: `group ${TRACKING}`,
    vrrp_instance: `virtual_ipaddress virtual_ipaddress_excluded virtual_routes virtual_rules unicast_peer authentication ${TRACKING}`,
  }).map(([keyword, inner]) => [keyword, inner.match(/\S+/g) ?? []]),
);

const TOP_LEVEL_BLOCKS: readonly string[] = [
  ...VRRP_BLOCKS.keys(),
  ...["static_ipaddress", "static_routes", "static_rules", "track_group", "track_file", "vrrp_track_file"],
  ...["virtual_server", "virtual_server_group", "SSL", "bfd_instance"],
  ...["garp_group", "linkbeat_interfaces", "interface_up_down_delays"],
];

/** `enclosing` is the keyword of the innermost open block, or undefined at the top level. */
export function opensBlock(keyword: string, enclosing: string | undefined): boolean {
  return (enclosing === undefined ? TOP_LEVEL_BLOCKS : (VRRP_BLOCKS.get(enclosing) ?? [])).includes(keyword);
}

/** Returns whether every `{` inside this top-level block opens a block. */
export function matchesBraces(topLevelKeyword: string): boolean {
  return !VRRP_BLOCKS.has(topLevelKeyword);
}
