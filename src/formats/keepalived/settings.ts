/**
 * Extracts one node's instances, sync groups and checks from keepalived.conf statements. Each setting keeps the
 * statement that it comes from. A mistake has the effect that it has in keepalived 2.2.7, and gets a note.
 * test/lab/migration/keepalived-reading.test.ts compares the two.
 */
import type { NodeName } from "../../core/model/names.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { defined } from "../common/defined.js";
import type { ImportNote } from "../common/import-notes.js";
import { quoted } from "../common/problem.js";
import type { Statement } from "./statements.js";
import { ValueReader } from "./values.js";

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
  /** `enable_script_security` */
  readonly isSecure: boolean;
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
  /** `interval` and `timeout` are in whole seconds. */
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

export const DEFAULT_SCRIPT_USER = "keepalived_script";
export const DEFAULT_SCRIPT_USERS = `${DEFAULT_SCRIPT_USER} root`;
/** The priority of the address owner (RFC 5798), which always preempts and ignores weights. */
export const OWNER_PRIORITY = 255;

const MAX_TRACKED_WEIGHT = 254;
const MAX_NUMBER = 1_000_000;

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
  private readonly values: ValueReader;
  private readonly isSecure: boolean;

  constructor(
    private readonly statements: readonly Statement[],
    private readonly onNote: (note: ImportNote) => void,
  ) {
    this.values = new ValueReader((kind, from, message) => this.addNote(kind, from, message));
    this.globalDefs = this.findAll("global_defs").flatMap(({ block = [] }) => block);
    this.isSecure = lastStatement(this.globalDefs, "enable_script_security") !== undefined;
    const readChecks = (definition: string, keyword: string, kind: "command" | "program") =>
      this.withoutRepeats(
        this.findAll(definition).flatMap((from) => this.readCheck(from, keyword, kind)),
        ({ name }) => name,
      );
    this.checks = [
      ...readChecks("vrrp_script", "script", "command"),
      ...readChecks("vrrp_track_process", "process", "program"),
    ];
  }

  read(node: NodeName): NodeSettings {
    const { globalDefs } = this;
    const alert = lastStatement(globalDefs, "smtp_alert_vrrp") ?? lastStatement(globalDefs, "smtp_alert");
    const instances = this.findNamed("vrrp_instance").map((statement) => this.readInstance(statement));
    const blocks = instances.flatMap(({ from: { block = [] } }) => block);
    const source = lastStatement(blocks, "unicast_src_ip") ?? lastStatement(blocks, "mcast_src_ip");
    return {
      node,
      ...defined({ address: source && this.values.host(source, source.values[0] ?? "") }),
      peers: this.listItems(blocks, "unicast_peer").flatMap((peer) => {
        const keyword = this.values.host(peer, peer.keyword);
        return keyword === undefined ? [] : [{ ...peer, keyword }];
      }),
      instances,
      groups: this.readGroups(instances.map(({ name }) => name)),
      mail: {
        to: this.listItems(globalDefs, "notification_email").flatMap(eachWord),
        ...defined({
          sender: lastStatement(globalDefs, "notification_email_from")?.values[0],
          server: lastStatement(globalDefs, "smtp_server")?.values.join(":"),
          alert: alert && isEnabled(alert) ? alert : undefined,
        }),
      },
    };
  }

  /** Returns the instances or sync groups that keepalived accepts. */
  private findNamed(keyword: string): readonly Statement[] {
    const named = this.findAll(keyword).flatMap((from) => {
      if (from.values.length === 1) return [{ from }];
      this.addNote("unknown", from, "ignored, as in keepalived: the name must be one word");
      return [];
    });
    return this.withoutRepeats(named, ({ from }) => from.values[0]).map(({ from }) => from);
  }

  /** Keeps the first of the items that have the same name. */
  private withoutRepeats<T extends { from: Statement }>(items: readonly T[], nameOf: (item: T) => unknown): T[] {
    return [...Map.groupBy(items, nameOf).values()].flatMap(([first, ...repeats]) => {
      for (const { from } of repeats)
        this.addNote("ineffective", from, "ignored, as in keepalived: an earlier entry has the same name");
      return first ?? [];
    });
  }

  private listItems(block: readonly Statement[], keyword: string): readonly Statement[] {
    for (const list of block) if (list.keyword === keyword) this.values.noteSurplus(list, 0);
    return listItems(block, keyword);
  }

  private findAll(keyword: string): readonly Statement[] {
    return this.statements.filter((statement) => statement.keyword === keyword);
  }

  // ---- instances and sync groups ----

  private readInstance(from: Statement): Instance {
    const { block = [] } = from;
    const { values } = this;
    const priorityFrom = values.last(block, "priority");
    const state = this.readState(block);
    const givenPriority = priorityFrom && (values.strictInteger(priorityFrom, 1, 255, "using 100") ?? 100);
    // keepalived 2.2.7 makes a MASTER without a priority the address owner.
    const priority = givenPriority ?? (state === "MASTER" ? OWNER_PRIORITY : 100);
    const nicFrom = values.last(block, "interface");
    const dontTrackPrimary = values.last(block, "dont_track_primary", 0);
    const routerId = block
      .filter(({ keyword }) => keyword === "virtual_router_id")
      .flatMap((statement) => values.strictInteger(statement, 1, 255, "ignored") ?? [])
      .at(-1)
      ?.toString();
    const refresh =
      values.last(block, "garp_master_refresh") ?? lastStatement(this.globalDefs, "vrrp_garp_master_refresh");
    const refreshSeconds = values.integer(refresh, 0, 0, 2 ** 32);
    if (routerId === undefined)
      this.addNote("assumed", from, "keepalived does not start without virtual_router_id; Quorate runs the instance");
    return {
      name: from.values[0] ?? "",
      from,
      isBackup: state?.toUpperCase() === "BACKUP",
      priority,
      priorityFrom: priorityFrom ?? from,
      ...this.readPreemption(
        block,
        state === "MASTER" ? "`state MASTER`" : priority === OWNER_PRIORITY && "priority 255",
      ),
      ...defined({ routerId, dontTrackPrimary, trackedInterface: dontTrackPrimary ? undefined : nicFrom }),
      addresses: this.readAddresses(block, nicFrom),
      ...(refreshSeconds > 0 && { garpRefresh: String(refreshSeconds) }),
      routes: this.listItems(block, "virtual_routes"),
      tracked: this.readTrackedChecks(from),
      ...this.readNotifications(block),
    };
  }

  /** Returns the initial state as it is written. keepalived takes every word but `MASTER` for BACKUP. */
  private readState(block: readonly Statement[]): string | undefined {
    let state: string | undefined;
    for (const from of block.filter(({ keyword }) => keyword === "state")) {
      const [word] = from.values;
      this.values.noteSurplus(from, 1);
      if (word === "BACKUP" && state === "MASTER") {
        this.addNote("ineffective", from, "ignored, as in keepalived: the state is already MASTER");
        continue;
      }
      if (word !== "MASTER" && word !== "BACKUP")
        this.addNote(
          "unknown",
          from,
          "read as BACKUP, as in keepalived, which knows only MASTER and BACKUP in capitals",
        );
      state = word;
    }
    return state;
  }

  /**
   * Returns the preemption settings that take effect in an instance. `overriddenBy` names the setting that makes
   * keepalived ignore `nopreempt` and `preempt_delay`.
   */
  private readPreemption(
    block: readonly Statement[],
    overriddenBy: string | false,
  ): Pick<Instance, "nopreempt" | "preemptDelay"> {
    const written = this.values.last(block, "nopreempt", 0);
    const isCancelled = block.findLast(({ keyword }) => /^(no)?preempt$/.test(keyword))?.keyword === "preempt";
    if (written && isCancelled)
      this.addNote("ineffective", written, "ignored, as in keepalived: a later preempt cancels it");
    const nopreempt = isCancelled ? undefined : written;
    const delay = this.values.last(block, "preempt_delay");
    const seconds = delay ? Math.round(this.values.seconds(delay, 1000)) : 0;
    if (!overriddenBy) {
      const hasDelay = delay && seconds > 0 && !nopreempt;
      return defined({ nopreempt, preemptDelay: hasDelay ? { seconds, from: delay } : undefined });
    }
    const message = `has no effect with ${overriddenBy}: the address fails back immediately, as it does in keepalived`;
    for (const statement of [nopreempt, delay]) if (statement) this.addNote("ineffective", statement, message);
    return {};
  }

  private readAddresses(block: readonly Statement[], nicFrom: Statement | undefined): readonly Address[] {
    const read = (keyword: string) => this.listItems(block, keyword).flatMap((from) => this.readAddress(from, nicFrom));
    const advertised = read("virtual_ipaddress").filter((address, _, [first]) => {
      if (address.ip.includes(":") === first?.ip.includes(":")) return true;
      const message = "ignored, as in keepalived: list another address family in virtual_ipaddress_excluded";
      this.addNote("ineffective", address.from, message);
      return false;
    });
    return [...advertised, ...read("virtual_ipaddress_excluded")];
  }

  private readAddress(written: Statement, interfaceFrom: Statement | undefined): readonly Address[] {
    const line = this.values.address(written);
    if (!line) return [];
    const { device, ...address } = line;
    const nicFrom = device ? undefined : (interfaceFrom ?? lastStatement(this.globalDefs, "default_interface"));
    return [{ ...address, nic: device ?? nicFrom?.values[0] ?? "eth0", ...defined({ nicFrom }) }];
  }

  private readGroups(instances: readonly string[]): readonly SyncGroup[] {
    const grouped = new Set<string>();
    return this.findNamed("vrrp_sync_group").map((from) => {
      const [list, ...otherLists] = (from.block ?? []).filter(({ keyword }) => keyword === "group");
      for (const other of otherLists)
        this.addNote("ineffective", other, "ignored, as in keepalived: group is already set");
      const members: string[] = [];
      for (const member of this.listItems(list ? [list] : [], "group").flatMap(eachWord)) {
        if (!instances.includes(member.keyword)) this.noteUnknownName(member, "vrrp_instance", instances);
        else if (!grouped.has(member.keyword)) members.push(member.keyword);
        else this.addNote("ineffective", member, "ignored, as in keepalived: the instance is already in a sync group");
        grouped.add(member.keyword);
      }
      return this.readGroup(from, members);
    });
  }

  private readGroup(from: Statement, members: readonly string[]): SyncGroup {
    const { block = [] } = from;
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
        return [{ event: match[1] ?? "any", command, user: this.readUser(user), isSecure: this.isSecure, from }];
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
      this.listItems(block, list).flatMap((from) => {
        const checks = this.checks.filter((check) => check.from.keyword === definition && isEarlier(check));
        const check = checks.find(({ name }) => name === from.keyword);
        if (check) return this.readTrackedCheck(check, from);
        const isLater = this.findAll(definition).some(({ values }) => values[0] === from.keyword);
        this.noteUnknownName(
          from,
          definition,
          checks.map(({ name }) => name),
          isLater ? " before this block" : "",
        );
        return [];
      });
    const interfaces = this.listItems(block, "track_interface").flatMap((from) =>
      this.readTrackedCheck(linkCheck(from.keyword, from), from),
    );
    return [
      readList("track_script", "vrrp_script"),
      readList("track_process", "vrrp_track_process"),
      interfaces,
    ].flatMap((list) => this.withoutRepeats(list, ({ check }) => check.name));
  }

  /** Reads `NAME [weight NUMBER [reverse|noreverse]]`. */
  private readTrackedCheck(check: Check, from: Statement): readonly TrackedCheck[] {
    const [option, weightText, direction = ""] = from.values;
    if (option !== undefined && (option !== "weight" || weightText === undefined)) {
      this.addNote(
        "unknown",
        from,
        "not tracked, as in keepalived: only `weight NUMBER` may follow the name on its line",
      );
      return [];
    }
    const hasDirection = /^(no)?reverse$/.test(direction);
    this.values.noteSurplus(from, hasDirection ? 3 : 2);
    const weight =
      weightText === undefined
        ? check.weight
        : this.values.integer(from, check.weight, -MAX_TRACKED_WEIGHT, MAX_TRACKED_WEIGHT, weightText);
    return [{ check, from, weight, reverse: hasDirection ? direction === "reverse" : check.reverse }];
  }

  private readCheck(from: Statement, keyword: string, kind: "command" | "program"): readonly Check[] {
    const { block = [] } = from;
    const { values } = this;
    const statement = kind === "command" ? values.last(block, keyword, Infinity) : values.first(block, keyword);
    const target = statement?.values[0];
    if (!statement || !target) {
      this.addNote("unknown", from, `has no ${keyword} and is skipped`);
      return [];
    }
    if (kind === "command" && statement.values.length > 1)
      this.addNote("ineffective", statement, "the arguments are ignored, as in keepalived: quote the whole command");
    const weight = values.last(block, "weight", Infinity);
    if (weight) values.noteSurplus(weight, weight.values[1] === "reverse" ? 2 : 1);
    // keepalived complains about a script's weight beyond the limit, and uses it.
    const maxWeight = kind === "command" ? MAX_NUMBER : MAX_TRACKED_WEIGHT;
    const check: Check = {
      ...{ name: from.values[0] ?? "", from, probe: { kind, target, from: statement } },
      ...{ interval: "1", rise: 1, fall: 1 },
      weight: values.integer(weight, 0, -maxWeight, maxWeight),
      reverse: block.some((each) => each.keyword === "weight" && each.values[1] === "reverse"),
    };
    return [kind === "command" ? { ...check, ...this.readScriptSettings(block) } : check];
  }

  private readScriptSettings(block: readonly Statement[]): Partial<Check> {
    const { values, isSecure } = this;
    const positive = (statement: Statement | undefined) => values.integer(statement, 1, 1, MAX_NUMBER);
    const intervalFrom = values.last(block, "interval");
    const timeout = values.last(block, "timeout");
    return {
      interval: String(positive(intervalFrom)),
      ...defined({ intervalFrom, timeout: timeout && String(positive(timeout)) }),
      rise: positive(values.last(block, "rise")),
      fall: positive(values.last(block, "fall")),
      user: this.readUser(values.last(block, "user", 2)?.values ?? []),
      isSecure,
    };
  }

  // ---- notes ----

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

/** Returns a statement for each word of a line, for the lists that allow several items on one line. */
function eachWord({ keyword, values, at }: Statement): readonly Statement[] {
  return [keyword, ...values].map((word) => ({ keyword: word, values: [], at }));
}
