/**
 * Classifies every keyword of keepalived.conf(5), by block. A keyword is imported, or unneeded because it affects only
 * VRRP or the keepalived daemon, or unsupported. A keyword that is not listed is reported as unknown. The code that
 * imports a keyword reports the values and combinations that it cannot reproduce.
 */
import { nearestName } from "../../core/model/nearest-name.js";
import { getOwn } from "../../core/model/records.js";
import { defined } from "../common/defined.js";
import type { ImportNote } from "../common/import-notes.js";
import type { Statement } from "./statements.js";

type KeywordHandling =
  { readonly kind: "used" } | { readonly kind: "unsupported" | "unneeded"; readonly message: string };
/** `block` names the table for the keyword's own block. It is absent if that block is a list of values. */
type KeywordSpec = { readonly handling: KeywordHandling; readonly block?: BlockKind };
type BlockKind = "top" | "global" | "script" | "process" | "instance" | "group" | LvsBlockKind;
type LvsBlockKind =
  "ssl" | "service" | "server" | "url" | `${"http" | "tcp" | "smtp" | "dns" | "udp" | "misc" | "file"}Check`;
type KeywordTable = Readonly<Record<string, KeywordSpec>>;

const IMPORTED: KeywordHandling = { kind: "used" };
const unneeded = (message: string): KeywordHandling => ({ kind: "unneeded", message });
const unsupported = (message: string): KeywordHandling => ({ kind: "unsupported", message });

const VRRP = unneeded(
  "not needed: Quorate does not use VRRP; nodes are listed in quorate.yaml and authenticate with the cluster key",
);
const TIMEOUTS = unsupported(
  "keepalived times its failover by this; Quorate fails over after its token timeout (`crm cluster timing`, default 1s)",
);
const LINK_POLLING = unneeded("not needed: the kernel reports the loss of a carrier");
const ANNOUNCEMENT_RATE = unsupported(
  "keepalived repeats or paces its announcements by this; Quorate announces at once, after 1, 5 and 30 s, periodically, and when the network recovers",
);
const STRICT_MODE = unsupported(
  "keepalived enforces the VRRP RFCs, so it drops packets to the address and overrides preempt_delay and `state MASTER`; Quorate does neither",
);
const GRATUITOUS_ARP = unneeded(
  "not needed: a moved address is announced immediately, after 1, 5 and 30 s, and when the network recovers",
);
const DAEMON_INTERNAL = unneeded("not needed: applies only to the keepalived daemon");
const ROUTER_ID = unneeded("not needed: nodes are identified by their names");
const MONITORING = unsupported(
  "keepalived reports its state this way; Quorate does not: use crm_mon --output-as=json, quorate-web or an alert instead",
);
const STATIC_NETWORK = unsupported(
  "keepalived adds these when it starts; Quorate does not: put static addresses, routes and rules in each node's network configuration",
);
const VIRTUAL_MAC = unsupported(
  "keepalived creates a virtual interface for the address; Quorate uses the real one, and announces its MAC address",
);
const OTHER_TRACKING = unsupported(
  "keepalived tracks this; Quorate does not: test it with ocf:quorate:check and add a location rule on its attribute",
);

function keywordTable(names: string, handling: KeywordHandling, block?: BlockKind): KeywordTable {
  return Object.fromEntries(names.split(" ").map((word) => [word, { handling, ...(block && { block }) }]));
}

const TRACKING_KEYWORDS: KeywordTable = {
  ...keywordTable("track_interface track_script track_process", IMPORTED),
  ...keywordTable("track_file track_bfd", OTHER_TRACKING),
};
const NOTIFY_KEYWORDS: KeywordTable = {
  ...keywordTable("notify notify_master notify_backup notify_fault notify_stop smtp_alert", IMPORTED),
  ...keywordTable("notify_deleted notify_master_rx_lower_pri notify_priority_changes", MONITORING),
};

/** The settings in global_defs that concern only LVS. */
export const LVS_GLOBALS: readonly string[] = (
  "lvs_sync_daemon lvs_timeouts lvs_flush lvs_flush_on_stop smtp_alert_checker checker_log_all_failures no_checker_emails " +
  "rs_init_notifies lvs_notify_fifo lvs_notify_fifo_script nftables_ipvs nftables_ipvs_priority nftables_ipvs_start_fwmark"
).split(" ");

const CHECK_TIMING = "alpha retry delay_before_retry warmup delay_loop";
const NETWORK_CHECK = `${CHECK_TIMING} connect_timeout connect_ip connect_port bindto bind_if bind_port fwmark log_all_failures`;
/** A virtual server passes these on to its real servers. */
const SERVER_SETTINGS = `${CHECK_TIMING} connect_timeout lvs_method smtp_alert virtualhost snmp_name inhibit_on_failure weight`;

const KEYWORDS_BY_BLOCK: Readonly<Record<BlockKind, KeywordTable>> = {
  top: {
    ...keywordTable("global_defs", IMPORTED, "global"),
    ...keywordTable("vrrp_script", IMPORTED, "script"),
    ...keywordTable("vrrp_track_process", IMPORTED, "process"),
    ...keywordTable("vrrp_instance", IMPORTED, "instance"),
    ...keywordTable("vrrp_sync_group", IMPORTED, "group"),
    ...keywordTable("static_ipaddress static_routes static_rules track_group", STATIC_NETWORK),
    ...keywordTable("track_file vrrp_track_file bfd_instance", OTHER_TRACKING),
    ...keywordTable("virtual_server", IMPORTED, "service"),
    ...keywordTable("SSL", IMPORTED, "ssl"),
    ...keywordTable("virtual_server_group", IMPORTED),
    ...keywordTable("garp_group", ANNOUNCEMENT_RATE),
    ...keywordTable("linkbeat_interfaces linkbeat_use_polling", LINK_POLLING),
    ...keywordTable(
      "interface_up_down_delays",
      unsupported("keepalived delays its reaction to a change of the carrier; Quorate reacts at once"),
    ),
    ...keywordTable(
      "net_namespace",
      unsupported("keepalived works in this network namespace; Quorate works in that of its daemon"),
    ),
    ...keywordTable("net_namespace_ipvs namespace_with_ipsets instance use_pid_dir child_wait_time", DAEMON_INTERNAL),
  },
  global: {
    ...keywordTable("notification_email notification_email_from smtp_server smtp_alert smtp_alert_vrrp", IMPORTED),
    ...keywordTable("script_user enable_script_security default_interface vrrp_garp_master_refresh", IMPORTED),
    ...keywordTable(
      "smtp_helo_name smtp_connect_timeout no_email_faults",
      unneeded("not needed, unless smtp_alert is on, for which the differences are reported"),
    ),
    ...keywordTable("vrrp_strict", STRICT_MODE),
    ...keywordTable("umask", unsupported("keepalived runs scripts with this umask; Quorate runs them with 022")),
    ...keywordTable(
      "vrrp_startup_delay",
      unsupported("keepalived waits this long after it starts; Quorate starts resources once the cluster has formed"),
    ),
    ...keywordTable("router_id", ROUTER_ID),
    ...keywordTable(
      "vrrp_mcast_group4 vrrp_mcast_group6 vrrp_version vrrp_check_unicast_src vrrp_skip_check_adv_addr " +
        "vrrp_lower_prio_no_advert vrrp_higher_prio_send_advert log_unknown_vrids",
      VRRP,
    ),
    ...keywordTable("vrrp_down_timer_adverts", TIMEOUTS),
    ...keywordTable(
      "vrrp_garp_master_delay vrrp_garp_master_repeat vrrp_garp_lower_prio_delay vrrp_garp_lower_prio_repeat " +
        "vrrp_garp_master_refresh_repeat vrrp_min_garp",
      GRATUITOUS_ARP,
    ),
    ...keywordTable("vrrp_garp_interval vrrp_gna_interval vrrp_garp_extra_if", ANNOUNCEMENT_RATE),
    ...keywordTable(LVS_GLOBALS.join(" "), IMPORTED),
    ...keywordTable(
      "snmp_socket enable_snmp_vrrp enable_snmp_checker enable_snmp_rfc enable_snmp_rfcv2 enable_snmp_rfcv3 enable_traps enable_dbus " +
        "dbus_service_name notify_fifo notify_fifo_script vrrp_notify_fifo vrrp_notify_fifo_script fifo_write_vrrp_states_on_reload " +
        "vrrp_notify_priority_changes",
      MONITORING,
    ),
    ...keywordTable(
      "startup_script shutdown_script",
      unsupported("keepalived runs this script; Quorate does not: run it as a resource, such as ocf:quorate:process"),
    ),
    ...keywordTable("vmac_prefix vmac_addr_prefix", VIRTUAL_MAC),
    ...keywordTable(
      "tmp_config_directory config_save_dir process_names process_name vrrp_process_name checker_process_name bfd_process_name " +
        "startup_script_timeout shutdown_script_timeout nftables nftables_priority nftables_counters nftables_ifindex vrrp_iptables " +
        "vrrp_ipsets disable_local_igmp max_auto_priority min_auto_priority_delay vrrp_priority checker_priority bfd_priority vrrp_no_swap " +
        "checker_no_swap bfd_no_swap vrrp_cpu_affinity checker_cpu_affinity bfd_cpu_affinity vrrp_rt_priority checker_rt_priority " +
        "bfd_rt_priority vrrp_rlimit_rttime checker_rlimit_rttime bfd_rlimit_rttime dynamic_interfaces vrrp_netlink_cmd_rcv_bufs " +
        "vrrp_netlink_cmd_rcv_bufs_force vrrp_netlink_monitor_rcv_bufs vrrp_netlink_monitor_rcv_bufs_force lvs_netlink_cmd_rcv_bufs " +
        "lvs_netlink_cmd_rcv_bufs_force lvs_netlink_monitor_rcv_bufs lvs_netlink_monitor_rcv_bufs_force process_monitor_rcv_bufs " +
        "process_monitor_rcv_bufs_force vrrp_rx_bufs_policy vrrp_rx_bufs_multiplier random_seed reload_check_config include_check " +
        "reload_time_file reload_repeat reload_file data_use_instance",
      DAEMON_INTERNAL,
    ),
  },
  script: {
    ...keywordTable("script interval timeout weight rise fall init_fail user", IMPORTED),
  },
  process: {
    ...keywordTable("process weight param_match full_command quorum quorum_max", IMPORTED),
    ...keywordTable(
      "fork_delay terminate_delay delay",
      unsupported("keepalived delays its reaction; Quorate does not: set `rise` and `fall` of the check, in seconds"),
    ),
  },
  instance: {
    ...keywordTable(
      "state interface priority nopreempt preempt_delay virtual_ipaddress virtual_ipaddress_excluded virtual_routes",
      IMPORTED,
    ),
    ...keywordTable("virtual_router_id unicast_src_ip unicast_peer mcast_src_ip dont_track_primary", IMPORTED),
    ...TRACKING_KEYWORDS,
    ...NOTIFY_KEYWORDS,
    ...keywordTable("preempt", unneeded("not needed: this is the default")),
    ...keywordTable(
      "authentication version mcast_dst_ip vrf check_unicast_src unicast_ttl " +
        "old_unicast_checksum lower_prio_no_advert higher_prio_send_advert skip_check_adv_addr native_ipv6 accept",
      VRRP,
    ),
    ...keywordTable("advert_int down_timer_adverts", TIMEOUTS),
    ...keywordTable("linkbeat_use_polling", LINK_POLLING),
    ...keywordTable("strict_mode", STRICT_MODE),
    ...keywordTable(
      "track_src_ip unicast_fault_no_peer",
      unsupported("keepalived releases the address if it lacks its source address or peers; Quorate does not check"),
    ),
    ...keywordTable("garp_master_refresh", IMPORTED),
    ...keywordTable("garp_extra_if", ANNOUNCEMENT_RATE),
    ...keywordTable(
      "garp_master_delay garp_master_repeat garp_lower_prio_delay garp_lower_prio_repeat garp_master_refresh_repeat",
      GRATUITOUS_ARP,
    ),
    ...keywordTable("use_vmac use_vmac_addr vmac_xmit_base use_ipvlan", VIRTUAL_MAC),
    ...keywordTable(
      "no_accept",
      unsupported("keepalived drops packets to the address; Quorate accepts them: use a firewall"),
    ),
    ...keywordTable("promote_secondaries", unneeded("not needed: the vip agent sets it when it removes an address")),
    ...keywordTable(
      "virtual_rules",
      unsupported("keepalived adds the rules together with the address; Quorate does not: add them on every node"),
    ),
    ...keywordTable("lvs_sync_daemon_interface", IMPORTED),
    ...keywordTable("debug kernel_rx_buf_size", DAEMON_INTERNAL),
  },
  group: {
    ...keywordTable("group", IMPORTED),
    ...TRACKING_KEYWORDS,
    ...NOTIFY_KEYWORDS,
    ...keywordTable("global_tracking sync_group_tracking_weight", IMPORTED),
  },
  ssl: keywordTable("password ca certificate key", IMPORTED),
  service: {
    ...keywordTable(
      `${SERVER_SETTINGS} lvs_sched lb_algo lb_kind flag-1 flag-2 flag-3 sh-port sh-fallback mh-port mh-fallback ops ` +
        "persistence_engine persistence_timeout persistence_granularity protocol ha_suspend omega quorum hysteresis " +
        "quorum_up quorum_down ip_family sorry_server sorry_server_inhibit sorry_server_lvs_method",
      IMPORTED,
    ),
    ...keywordTable("real_server", IMPORTED, "server"),
  },
  server: {
    ...keywordTable(`${SERVER_SETTINGS} notify_up notify_down uthreshold lthreshold`, IMPORTED),
    ...keywordTable("HTTP_GET SSL_GET", IMPORTED, "httpCheck"),
    ...keywordTable("TCP_CHECK PING_CHECK", IMPORTED, "tcpCheck"),
    ...keywordTable("SMTP_CHECK", IMPORTED, "smtpCheck"),
    ...keywordTable("DNS_CHECK", IMPORTED, "dnsCheck"),
    ...keywordTable("UDP_CHECK", IMPORTED, "udpCheck"),
    ...keywordTable("MISC_CHECK", IMPORTED, "miscCheck"),
    ...keywordTable("FILE_CHECK", IMPORTED, "fileCheck"),
    ...keywordTable(
      "BFD_CHECK",
      unsupported("keepalived checks this server with BFD; Quorate does not: use another kind of check"),
    ),
  },
  httpCheck: {
    ...keywordTable(`${NETWORK_CHECK} virtualhost nb_get_retry http_protocol fast_recovery enable_sni`, IMPORTED),
    ...keywordTable("tls_compliant", IMPORTED),
    ...keywordTable("url", IMPORTED, "url"),
  },
  url: keywordTable(
    "virtualhost path digest status_code regex regex_no_match regex_options regex_stack regex_min_offset " +
      "regex_max_offset tls_compliant",
    IMPORTED,
  ),
  tcpCheck: keywordTable(NETWORK_CHECK, IMPORTED),
  smtpCheck: keywordTable(`${NETWORK_CHECK} helo_name host`, IMPORTED),
  dnsCheck: keywordTable(`${NETWORK_CHECK} type name`, IMPORTED),
  udpCheck: keywordTable(`${NETWORK_CHECK} payload require_reply min_reply_length max_reply_length`, IMPORTED),
  miscCheck: keywordTable(`${CHECK_TIMING} log_all_failures misc_path misc_timeout misc_dynamic user`, IMPORTED),
  fileCheck: keywordTable("track_file dynamic weight", IMPORTED),
};

/** Removes the statements that are unknown or not imported, at every level. `checkKeywords` reports them. */
export function selectImported(statements: readonly Statement[], block: BlockKind = "top"): Statement[] {
  return statements.flatMap((statement) => {
    const entry = getOwn(KEYWORDS_BY_BLOCK[block], statement.keyword);
    if (entry?.handling.kind !== "used") return [];
    return entry.block && statement.block
      ? { ...statement, block: selectImported(statement.block, entry.block) }
      : statement;
  });
}

/** Values with which an unsupported keyword does what Quorate does anyway. */
const NEUTRAL_SETTING =
  /^(advert_int 1|(vrrp_)?down_timer_adverts 3|(vrrp_)?(garp|gna)_\w+ 0|vrrp_startup_delay 0|strict_mode (off|false|no))$/;
const SAME_AS_DEFAULT = { kind: "unneeded", message: "not needed: this is keepalived's default" } as const;

/** Returns notes for statements that are unknown or not imported. A block that is not imported gets a single note. */
export function checkKeywords(statements: readonly Statement[], block: BlockKind = "top"): readonly ImportNote[] {
  const table = KEYWORDS_BY_BLOCK[block];
  return statements.flatMap((statement): readonly ImportNote[] => {
    const { keyword, at } = statement;
    const entry = getOwn(table, keyword);
    if (!entry) {
      const hint = nearestName(keyword, Object.keys(table));
      const message = "unknown keyword in this block; keepalived 2.2.7 ignores it too";
      return [{ kind: "unknown", at, subject: keyword, message, ...defined({ hint }) }];
    }
    const nestedNotes = entry.block ? checkKeywords(statement.block ?? [], entry.block) : [];
    if (entry.handling.kind === "used") return nestedNotes;
    const subject = [keyword, ...statement.values].join(" ");
    const handling = NEUTRAL_SETTING.test(subject) ? SAME_AS_DEFAULT : entry.handling;
    return [{ ...handling, at, subject }, ...nestedNotes.filter(({ kind }) => kind === "unknown")];
  });
}
