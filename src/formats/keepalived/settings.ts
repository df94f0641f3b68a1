/**
 * Extracts one node's instances, sync groups and checks from keepalived.conf statements. Each setting keeps the
 * statement that it comes from. A missing value gets keepalived's default, and so does an invalid one, with a note.
 */
import { parseIpAddress } from "../../core/model/ip-address.js";
import type { NodeName } from "../../core/model/names.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { defined } from "../common/defined.js";
import type { ImportNote } from "../common/import-notes.js";
import { quoted } from "../common/problem.js";
import type { Statement } from "./statements.js";

export interface NodeSettings {
  readonly node: NodeName;
  readonly instances: readonly Instance[];
  readonly groups: readonly SyncGroup[];
  readonly mail: MailSettings;
  /** The node's own address, from `unicast_src_ip` or `mcast_src_ip`. */
  readonly address?: string;
  /** The keyword of each is an address without a prefix length. */
  readonly peers: readonly Statement[];
}

/** A `vrrp_instance`: addresses that are always on the same node. */
export interface Instance extends Notifications {
  readonly name: string;
  readonly from: Statement;
  /** The initial state is BACKUP. */
  readonly isBackup: boolean;
  /** The interface that VRRP uses, unless `dont_track_primary` is set. */
  readonly trackedInterface?: Statement;
  readonly dontTrackPrimary?: Statement;
  /** `virtual_router_id`, which identifies the instance across nodes. */
  readonly routerId?: string;
  readonly priority: number;
  readonly priorityFrom: Statement;
  /** The node does not take the address from a node with a lower priority. */
  readonly nopreempt?: Statement;
  /** The delay before the node takes the address back. */
  readonly preemptDelay?: { readonly seconds: number; readonly from: Statement };
  readonly addresses: readonly Address[];
  /** The seconds between periodic announcements. Absent for 0, keepalived's default, so that Quorate's applies. */
  readonly garpRefresh?: string;
  readonly routes: readonly Statement[];
  readonly tracked: readonly TrackedCheck[];
}

export interface SyncGroup extends Notifications {
  readonly name: string;
  readonly from: Statement;
  readonly members: readonly string[];
  /** `sync_group_tracking_weight`: the members' weighted scripts count. */
  readonly allowsWeights: boolean;
  readonly tracked: readonly TrackedCheck[];
}

export interface NotifyScript {
  /** The parameter of ocf:quorate:notify. */
  readonly event: string;
  readonly command: string;
  readonly user: string;
  readonly from: Statement;
}

interface Notifications {
  readonly notify: readonly NotifyScript[];
  readonly smtpAlert?: Statement;
}

export interface Address {
  readonly ip: string;
  readonly canonical: string;
  readonly prefix: string;
  readonly nic: string;
  /** The `interface` statement, if that is where `nic` comes from. */
  readonly nicFrom?: Statement;
  readonly label?: string;
  readonly from: Statement;
}

/** A check that an instance tracks. With `weight` 0 it must pass; otherwise it adjusts the node's priority. */
export interface TrackedCheck {
  readonly check: Check;
  readonly weight: number;
  /** Inverts the result of the check. */
  readonly reverse: boolean;
  readonly from: Statement;
}

export interface Check {
  readonly name: string;
  readonly from: Statement;
  readonly probe: {
    readonly kind: "command" | "program" | "interface";
    readonly target: string;
    readonly from: Statement;
  };
  /** In the syntax of the check agent's parameter. Only for commands. */
  readonly user?: string;
  /** `enable_script_security` */
  readonly isSecure?: boolean;
  /** `interval` and `timeout` are in seconds, as written in the file. They may have a fraction. */
  readonly interval: string;
  readonly intervalFrom?: Statement;
  readonly timeout?: string;
  /** The number of consecutive successes (`rise`) or failures (`fall`) that change the check's state. */
  readonly rise: number;
  readonly fall: number;
  readonly weight: number;
  readonly reverse: boolean;
}

interface MailSettings {
  readonly to: readonly Statement[];
  readonly sender?: string;
  readonly server?: string;
  /** The global `smtp_alert`, which is the default for all instances. */
  readonly alert?: Statement;
}

const DEFAULT_SCRIPT_USERS = "keepalived_script root";
/** The priority of the address owner (RFC 5798), which always preempts and ignores weights. */
export const OWNER_PRIORITY = 255;

export function readSettings(
  statements: readonly Statement[],
  node: NodeName,
  onNote: (onNote: ImportNote) => void,
): NodeSettings {
  return new SettingsReader(statements, onNote).read(node);
}

class SettingsReader {
  private readonly checks: readonly Check[];
  private readonly globalDefs: readonly Statement[];

  constructor(
    private readonly statements: readonly Statement[],
    private readonly onNote: (note: ImportNote) => void,
  ) {
    this.globalDefs = this.findAll("global_defs").flatMap(({ block = [] }) => block);
    this.checks = [
      ...this.findAll("vrrp_script").flatMap((statement) => this.readCheck(statement, "script", "command")),
      ...this.findAll("vrrp_track_process").flatMap((statement) => this.readCheck(statement, "process", "program")),
    ];
  }

  read(node: NodeName): NodeSettings {
    const { globalDefs } = this;
    const alert = lastStatement(globalDefs, "smtp_alert_vrrp") ?? lastStatement(globalDefs, "smtp_alert");
    const blocks = this.findAll("vrrp_instance").flatMap(({ block = [] }) => block);
    const sourceAddress = lastStatement(blocks, "unicast_src_ip") ?? lastStatement(blocks, "mcast_src_ip");
    return {
      node,
      ...defined({ address: sourceAddress?.values.map(withoutSuffix)[0] }),
      peers: listItems(blocks, "unicast_peer").map((peer) => ({ ...peer, keyword: withoutSuffix(peer.keyword) })),
      instances: this.findAll("vrrp_instance").map((statement) => this.readInstance(statement)),
      groups: this.findAll("vrrp_sync_group").map((statement) => this.readGroup(statement)),
      mail: {
        to: lastStatement(globalDefs, "notification_email")?.block ?? [],
        ...defined({
          sender: lastStatement(globalDefs, "notification_email_from")?.values[0],
          server: lastStatement(globalDefs, "smtp_server")?.values.join(":"),
          alert: alert && isEnabled(alert) ? alert : undefined,
        }),
      },
    };
  }

  private findAll(keyword: string): readonly Statement[] {
    return this.statements.filter((statement) => statement.keyword === keyword);
  }

  // ---- instances and sync groups ----

  private readInstance(from: Statement): Instance {
    const { block = [] } = from;
    const priorityFrom = lastStatement(block, "priority");
    const state = lastStatement(block, "state")?.values[0]?.toUpperCase();
    // keepalived 2.2.7 makes a MASTER without a priority the address owner.
    const priority = this.readNumber(priorityFrom, state === "MASTER" && !priorityFrom ? OWNER_PRIORITY : 100, 1, 255);
    const nicFrom = lastStatement(block, "interface");
    const dontTrackPrimary = lastStatement(block, "dont_track_primary");
    const routerId = lastStatement(block, "virtual_router_id")?.values[0];
    const refresh =
      lastStatement(block, "garp_master_refresh") ?? lastStatement(this.globalDefs, "vrrp_garp_master_refresh");
    const refreshSeconds = this.readNumber(refresh, 0, 0, 2 ** 32);
    if (routerId === undefined)
      this.addNote("assumed", from, "keepalived does not start without virtual_router_id; Quorate runs the instance");
    return {
      name: from.values[0] ?? "",
      from,
      isBackup: state === "BACKUP",
      priority,
      priorityFrom: priorityFrom ?? from,
      ...this.readPreemption(
        block,
        state === "MASTER" ? "`state MASTER`" : priority === OWNER_PRIORITY && "priority 255",
      ),
      ...defined({ routerId, dontTrackPrimary, trackedInterface: dontTrackPrimary ? undefined : nicFrom }),
      addresses: this.readAddresses(block, nicFrom),
      ...(refreshSeconds > 0 && { garpRefresh: String(refreshSeconds) }),
      routes: listItems(block, "virtual_routes"),
      tracked: this.readTrackedChecks(from),
      ...this.readNotifications(block),
    };
  }

  /**
   * Returns the preemption settings that take effect in an instance. `overriddenBy` names the setting that makes
   * keepalived ignore `nopreempt` and `preempt_delay`.
   */
  private readPreemption(
    block: readonly Statement[],
    overriddenBy: string | false,
  ): Pick<Instance, "nopreempt" | "preemptDelay"> {
    const nopreempt = lastStatement(block, "nopreempt");
    const delay = lastStatement(block, "preempt_delay");
    const seconds = delay ? this.readNumber(delay, 0, 0, 1000) : 0;
    if (!overriddenBy) {
      const hasDelay = delay && seconds > 0 && !nopreempt;
      return defined({ nopreempt, preemptDelay: hasDelay ? { seconds, from: delay } : undefined });
    }
    const message = `has no effect with ${overriddenBy}: the address fails back immediately, as it does in keepalived`;
    for (const statement of [nopreempt, delay]) if (statement) this.addNote("ineffective", statement, message);
    return {};
  }

  private readAddresses(block: readonly Statement[], nicFrom: Statement | undefined): readonly Address[] {
    const read = (keyword: string) => listItems(block, keyword).flatMap((from) => this.readAddress(from, nicFrom));
    const advertised = read("virtual_ipaddress").filter((address, _, [first]) => {
      if (address.ip.includes(":") === first?.ip.includes(":")) return true;
      const message = "ignored, as in keepalived: list another address family in virtual_ipaddress_excluded";
      this.addNote("ineffective", address.from, message);
      return false;
    });
    return [...advertised, ...read("virtual_ipaddress_excluded")];
  }

  private readAddress(from: Statement, interfaceFrom: Statement | undefined): readonly Address[] {
    const [ip = "", prefixText, ...extraFields] = from.keyword.split("/");
    const address = parseIpAddress(ip);
    const hostPrefix = ip.includes(":") ? 128 : 32;
    const prefix = prefixText ?? String(hostPrefix);
    if (!address || extraFields.length > 0 || !/^[1-9]\d*$/.test(prefix) || Number(prefix) > hostPrefix) {
      this.addNote("unknown", from, "not an IP address; skipped");
      return [];
    }
    const device = wordAfter(from, "dev");
    const nicFrom = device ? undefined : (interfaceFrom ?? lastStatement(this.globalDefs, "default_interface"));
    const nic = device ?? nicFrom?.values[0] ?? "eth0";
    return [
      { ip, canonical: address.canonical, prefix, nic, from, ...defined({ nicFrom, label: wordAfter(from, "label") }) },
    ];
  }

  private readGroup(from: Statement): SyncGroup {
    const { block = [] } = from;
    const members = listItems(block, "group").flatMap((member) => {
      if (this.findAll("vrrp_instance").some(({ values }) => values[0] === member.keyword)) return [member.keyword];
      this.noteUnknownName(
        member,
        "vrrp_instance",
        this.findAll("vrrp_instance").map(({ values }) => values[0] ?? ""),
      );
      return [];
    });
    return {
      name: from.values[0] ?? "",
      from,
      members,
      allowsWeights: block.some(({ keyword }) => /^(global_tracking|sync_group_tracking_weight)$/.test(keyword)),
      tracked: this.readTrackedChecks(from),
      ...this.readNotifications(block),
    };
  }

  private readNotifications(block: readonly Statement[]): Notifications {
    const notify = block.flatMap((from): NotifyScript[] => {
      const match = /^notify(?:_(master|backup|fault|stop))?$/.exec(from.keyword);
      const [command, ...user] = from.values;
      if (!match || command === undefined) return [];
      if (block.find(({ keyword }) => keyword === from.keyword) === from)
        return [{ event: match[1] ?? "any", command, user: this.readUser(user), from }];
      this.addNote("ineffective", from, `ignored, as in keepalived: ${from.keyword} is already set`);
      return [];
    });
    return { notify, ...defined({ smtpAlert: lastStatement(block, "smtp_alert") }) };
  }

  /**
   * Returns the user of a script as `USER[:GROUP]`, or the default alternatives. `words` are a user and a group. Only
   * the node knows whether the default user exists, so its agent decides.
   */
  private readUser(words: readonly string[]): string {
    const chosen = words.length > 0 ? words : (lastStatement(this.globalDefs, "script_user")?.values ?? []);
    return chosen.length > 0 ? chosen.slice(0, 2).join(":") : DEFAULT_SCRIPT_USERS;
  }

  // ---- checks ----

  /**
   * Returns the scripts, processes and interfaces that an instance or sync group tracks. keepalived reads the file
   * once, so `owner` can track only the checks that are defined before it.
   */
  private readTrackedChecks(owner: Statement): readonly TrackedCheck[] {
    const { block = [] } = owner;
    const isEarlier = ({ from }: Check) => this.statements.indexOf(from) < this.statements.indexOf(owner);
    const readList = (list: string, definition: string) =>
      listItems(block, list).flatMap((from) => {
        const checks = this.checks.filter((check) => check.from.keyword === definition && isEarlier(check));
        const check = checks.find(({ name }) => name === from.keyword);
        if (check) return [this.readTrackedCheck(check, from)];
        const isLater = this.findAll(definition).some(({ values }) => values[0] === from.keyword);
        this.noteUnknownName(
          from,
          definition,
          checks.map(({ name }) => name),
          isLater ? " before this block" : "",
        );
        return [];
      });
    return [
      ...readList("track_script", "vrrp_script"),
      ...readList("track_process", "vrrp_track_process"),
      ...listItems(block, "track_interface").map((from) => this.readTrackedCheck(linkCheck(from.keyword, from), from)),
    ];
  }

  private readTrackedCheck(check: Check, from: Statement): TrackedCheck {
    const weightText = wordAfter(from, "weight");
    if (from.values.length > 0 && from.values[0] !== "weight")
      this.addNote(
        "unknown",
        from,
        "keepalived 2.2.7 rejects options that do not begin with `weight`; Quorate tracks it",
      );
    const weight =
      weightText === undefined
        ? check.weight
        : this.readNumber({ ...from, values: [weightText] }, check.weight, -254, 254);
    const direction = from.values.find((word) => /^(no_?)?reverse$/.test(word));
    return { check, from, weight, reverse: direction === undefined ? check.reverse : direction === "reverse" };
  }

  private readCheck(from: Statement, keyword: string, kind: "command" | "program"): readonly Check[] {
    const { block = [] } = from;
    const statement = lastStatement(block, keyword);
    if (!statement || statement.values.length === 0) {
      this.addNote("unknown", from, `has no ${keyword} and is skipped`);
      return [];
    }
    if (kind === "command" && statement.values.length > 1)
      this.addNote("ineffective", statement, "the arguments are ignored, as in keepalived: quote the whole command");
    const weight = lastStatement(block, "weight");
    return [
      {
        name: from.values[0] ?? "",
        from,
        probe: {
          kind,
          target: statement.values[0] ?? "",
          from: statement,
        },
        interval: this.readSeconds(lastStatement(block, "interval")) ?? "1",
        ...defined({ intervalFrom: lastStatement(block, "interval") }),
        ...defined({ timeout: this.readSeconds(lastStatement(block, "timeout")) }),
        rise: this.readNumber(lastStatement(block, "rise"), 1, 1, 1_000_000),
        fall: this.readNumber(lastStatement(block, "fall"), 1, 1, 1_000_000),
        weight: this.readNumber(weight, 0, -254, 254),
        reverse: weight?.values.includes("reverse") ?? false,
        ...(kind === "command" && {
          user: this.readUser(lastStatement(block, "user")?.values ?? []),
          isSecure: lastStatement(this.globalDefs, "enable_script_security") !== undefined,
        }),
      },
    ];
  }

  // ---- values ----

  private readSeconds(statement: Statement | undefined): string | undefined {
    const value = statement?.values[0];
    if (statement === undefined || (value !== undefined && /^\d{1,6}(\.\d{1,6})?$/.test(value) && Number(value) > 0))
      return value;
    this.addNote("unknown", statement, "must be a positive number of seconds; using the default");
    return undefined;
  }

  private readNumber(statement: Statement | undefined, fallback: number, min: number, max: number): number {
    if (!statement) return fallback;
    const value = Number(statement.values[0] ?? Number.NaN);
    if (value >= min && value <= max) return Math.round(value);
    this.addNote("unknown", statement, `must be a number from ${min} to ${max}; using ${fallback}`);
    return fallback;
  }

  private noteUnknownName(from: Statement, keyword: string, names: readonly string[], where = ""): void {
    const hint = nearestName(from.keyword, names);
    const message = `${keyword} ${quoted(from.keyword)} is not defined${where}; keepalived ignores it too`;
    this.onNote({ kind: "unknown", at: from.at, subject: from.keyword, message, ...defined({ hint }) });
  }

  private addNote(kind: ImportNote["kind"], from: Statement, message: string): void {
    this.onNote({ kind, at: from.at, subject: [from.keyword, ...from.values].join(" "), message });
  }
}

/** Returns a check that passes while the interface has a carrier. */
export function linkCheck(nic: string, from: Statement): Check {
  const probe = { kind: "interface", target: nic, from } as const;
  return {
    name: `link-${nic}`,
    from,
    probe,
    interval: "1",
    rise: 1,
    fall: 1,
    weight: 0,
    reverse: false,
  };
}

export function isEnabled({ values }: Statement): boolean {
  return !/^(off|false|no)$/i.test(values[0] ?? "on");
}

/** Returns the last statement with this keyword, or undefined. If a keyword is repeated, the last one wins. */
export function lastStatement(block: readonly Statement[], keyword: string): Statement | undefined {
  return block.filter((statement) => statement.keyword === keyword).at(-1);
}

function listItems(block: readonly Statement[], keyword: string): readonly Statement[] {
  return block.flatMap((statement) => (statement.keyword === keyword ? (statement.block ?? []) : []));
}

/**
 * Returns an IP address without its suffix, and any other text unchanged. keepalived accepts a prefix length or a range
 * after the address of a host (observed with `--config-test`).
 */
function withoutSuffix(text: string): string {
  const address = text.replace(/[/-].*/, "");
  return parseIpAddress(address) ? address : text;
}

function wordAfter({ values }: Statement, word: string): string | undefined {
  const index = values.indexOf(word);
  return index < 0 ? undefined : values[index + 1];
}
