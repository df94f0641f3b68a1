/** The handling of each key of corosync.conf(5), votequorum(5) and corosync-qdevice(8). */
import { nearestName } from "../../core/model/nearest-name.js";
import { getOwn } from "../../core/model/records.js";
import { defined } from "../common/defined.js";
import type { ImportNote } from "../common/import-notes.js";
import type { Position } from "../common/problem.js";
import type { Section } from "./sections.js";

export type KeyNote = Omit<ImportNote, "at"> & { readonly at: Position };

interface KeyRule {
  /** Separated by spaces. `*` stands for any text. */
  readonly keys: string;
  /** Absent if corosync-conf.ts translates the key. */
  readonly note?: { readonly kind: ImportNote["kind"]; readonly message: string };
  /** Values with which corosync behaves like Quorate, so that no note is needed. */
  readonly same?: RegExp;
}

const translated = (keys: string): KeyRule => ({ keys });
const unneeded = (keys: string, reason: string): KeyRule => ({
  keys,
  note: { kind: "unneeded", message: `not needed: ${reason}` },
});
const differs = (keys: string, message: string, same?: RegExp): KeyRule => ({
  keys,
  note: { kind: "unsupported", message },
  ...defined({ same }),
});

/** By the path of the section. The first matching rule applies. */
const RULES: Readonly<Record<string, readonly KeyRule[]>> = {
  "": [unneeded("compatibility", "it concerns corosync 1")],
  totem: [
    translated("cluster_name token token_coefficient link_mode rrp_mode ip_version"),
    unneeded(
      "version config_version transport clear_node_high_bit nodeid threads vsftype",
      "Quorate has one transport and numbers its revisions automatically",
    ),
    unneeded(
      "secauth crypto_model crypto_hash crypto_cipher keyfile key",
      "messages are always encrypted with the key in /etc/quorate/key",
    ),
    differs(
      "heartbeat_failures_allowed",
      "failures are detected only after `token`: lower it with `crm cluster timing`",
      /^0$/,
    ),
    differs("block_unlisted_ips", "only nodes in the node list can join: add one with `crm cluster join`", /^yes$/),
    differs("ip_dscp", "Quorate does not set this DSCP value on its packets", /^0$/),
    unneeded(
      "token_warning token_retransmit hold token_retransmits_before_loss_const join send_join consensus merge " +
        "downcheck fail_recv_const seqno_unchanged_const max_network_delay window_size max_messages " +
        "miss_count_const netmtu knet_mtu knet_pmtud_interval knet_compression_model knet_compression_threshold " +
        "knet_compression_level cancel_token_hold_on_retransmit rrp_problem_count_* rrp_token_expired_timeout " +
        "rrp_autorecovery_check_timeout",
      "protocol timing is derived from `token`",
    ),
  ],
  "totem.interface": [
    translated("linknumber ringnumber knet_link_priority mcastport"),
    unneeded("bindnetaddr broadcast mcastaddr ttl knet_ping_precision", "links are defined by the nodes' addresses"),
    differs(
      "knet_ping_interval knet_ping_timeout knet_pong_count",
      "link failures are detected with timeouts derived from `token`",
    ),
    differs("knet_transport", "Quorate uses UDP and TCP on every link", /^udp$/),
  ],
  nodelist: [],
  "nodelist.node": [translated("name nodeid quorum_votes ring*_addr")],
  quorum: [
    differs(
      "allow_downscale",
      "a node that shuts down still counts for quorum: remove it with `crm node delete NODE`",
      /^0$/,
    ),
    unneeded("expected_votes_tracking", "the expected votes are always stored on disk"),
    // readQuorumOptions refuses the names that it does not know.
    translated("*"),
  ],
  "quorum.device": [
    translated("model votes"),
    unneeded("timeout sync_timeout", "the witness's timeouts are derived from `token`"),
  ],
  "quorum.device.net": [
    translated("host port algorithm tie_breaker force_ip_version"),
    unneeded("tls connect_timeout", "the connection to the witness is always encrypted, and retried automatically"),
    differs(
      "keep_active_partition_tie_breaker",
      "in a tie, the partition that has the witness's vote always keeps it",
      /^on$/,
    ),
  ],
  "quorum.device.heuristics": [
    differs("mode", "the witness runs no heuristics, so they do not influence which partition gets its vote", /^off$/),
    unneeded("timeout sync_timeout interval exec_*", "it only configures heuristics"),
  ],
  resources: [
    differs("watchdog_device", "no watchdog is enabled: set `watchdog` in quorate.yaml", /^(off)?$/),
    differs("*", "Quorate does not monitor this"),
  ],
};

/** Sections that are dropped as a whole. */
const DROPPED_SECTIONS: Readonly<Record<string, KeyRule>> = {
  logging: unneeded(
    "",
    "quorated logs to the systemd journal or standard error; set the level with `log` in quorate.yaml",
  ),
  system: unneeded("", "quorated configures its own process"),
  qb: unneeded("", "quorated configures its own process"),
  aisexec: unneeded("", "quorated configures its own process"),
  service: unneeded("", "Quorate is a single daemon"),
  amf: unneeded("", "it concerns corosync 1"),
  uidgid: unneeded("", "members of the group haclient may change the cluster"),
  nozzle: differs("", "Quorate has no nozzle device, so the network that it provides will not exist"),
  "resources.system": differs("", "Quorate does not reset a node because of its load or memory usage"),
  "resources.process": differs("", "Quorate does not reset a node because of a process"),
};

/**
 * Returns notes on all keys and sections that are not translated. `path` is that of `section`, empty for the whole
 * file.
 */
export function untranslatedKeys(section: Section, path = ""): readonly KeyNote[] {
  const rules = RULES[path] ?? [];
  const keyNotes = section.entries.flatMap(({ key, value, at }): KeyNote | [] => {
    const rule = findRule(path, key);
    if (!rule)
      return unknown(
        at,
        key,
        rules.flatMap(({ keys }) => keys.split(" ")),
      );
    return rule.note && !rule.same?.test(value) ? { ...rule.note, at, subject: key } : [];
  });
  const sectionNotes = section.sections.flatMap((child) => {
    const childPath = path === "" ? child.name : `${path}.${child.name}`;
    if (Object.hasOwn(RULES, childPath)) return untranslatedKeys(child, childPath);
    const note = getOwn(DROPPED_SECTIONS, childPath)?.note;
    const names = Object.keys({ ...RULES, ...DROPPED_SECTIONS }).map((each) => each.replace(/^.*\./, ""));
    return note ? { ...note, at: child.at, subject: child.name } : unknown(child.at, child.name, names);
  });
  return [...keyNotes, ...sectionNotes];
}

export function isTranslated(path: string, key: string): boolean {
  const rule = findRule(path, key);
  return rule !== undefined && rule.note === undefined;
}

function findRule(path: string, key: string): KeyRule | undefined {
  return RULES[path]?.find(({ keys }) =>
    new RegExp(`^(${keys.replaceAll(" ", "|").replaceAll("*", ".*")})$`).test(key),
  );
}

function unknown(at: Position, name: string, validNames: readonly string[]): KeyNote {
  const hint = nearestName(name, validNames);
  return {
    kind: "unknown",
    at,
    subject: name,
    message: "not a corosync.conf(5) setting; ignored",
    ...defined({ hint }),
  };
}
