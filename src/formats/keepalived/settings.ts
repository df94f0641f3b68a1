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
  readonly peers: readonly Statement[];
}

/** A `vrrp_instance`: addresses that are always on the same node. */
export interface Instance extends Notifications {
  readonly name: string;
  readonly from: Statement;
  /** The initial state is BACKUP. */
  readonly isBackup: boolean;
  /** `virtual_router_id`, which identifies the instance across nodes. */
  readonly routerId?: string;
  readonly priority: number;
  readonly priorityFrom: Statement;
  /** The node does not take the address from a node with a lower priority. */
  readonly nopreempt?: Statement;
  /** The delay before the node takes the address back. */
  readonly preemptDelay?: { readonly seconds: number; readonly from: Statement };
  readonly interface?: Statement;
  readonly addresses: readonly Address[];
  readonly routes: readonly Statement[];
  readonly tracked: readonly TrackedCheck[];
}

export interface SyncGroup extends Notifications {
  readonly name: string;
  readonly from: Statement;
  readonly members: readonly string[];
  readonly tracked: readonly TrackedCheck[];
}

interface Notifications {
  readonly notify: readonly Statement[];
  readonly smtpAlert?: Statement;
}

export interface Address {
  readonly ip: string;
  readonly prefix?: string;
  readonly nic?: string;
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
  /** `interval` and `timeout` are in seconds, as written in the file. They may have a fraction. */
  readonly interval: string;
  readonly intervalFrom?: Statement;
  readonly timeout?: string;
  /** The number of consecutive successes (`rise`) or failures (`fall`) that change the check's state. */
  readonly rise: number;
  readonly fall: number;
  readonly weight: number;
  readonly reverse: boolean;
  /** The check starts in the failed state. */
  readonly initFail: boolean;
}

interface MailSettings {
  readonly to: readonly Statement[];
  readonly sender?: string;
  readonly server?: string;
  /** The global `smtp_alert`, which is the default for all instances. */
  readonly alert?: Statement;
}

export function readSettings(
  statements: readonly Statement[],
  node: NodeName,
  onNote: (onNote: ImportNote) => void,
): NodeSettings {
  return new SettingsReader(statements, onNote).read(node);
}

class SettingsReader {
  private readonly checks: ReadonlyMap<string, Check>;
  /** Maps each canonical address to the instance that has it. */
  private readonly instanceByAddress = new Map<string, string>();

  constructor(
    private readonly statements: readonly Statement[],
    private readonly onNote: (note: ImportNote) => void,
  ) {
    const checks = [
      ...this.findAll("vrrp_script").flatMap((statement) => this.readCheck(statement, "script", "command", 0)),
      ...this.findAll("vrrp_track_process").flatMap((statement) => this.readCheck(statement, "process", "program", 1)),
    ];
    this.checks = new Map(checks.map((check) => [check.name, check]));
  }

  read(node: NodeName): NodeSettings {
    const globalDefs = this.statements.flatMap(({ keyword, block = [] }) => (keyword === "global_defs" ? block : []));
    const alert = lastStatement(globalDefs, "smtp_alert_vrrp") ?? lastStatement(globalDefs, "smtp_alert");
    const blocks = this.findAll("vrrp_instance").flatMap(({ block = [] }) => block);
    const sourceAddress = lastStatement(blocks, "unicast_src_ip") ?? lastStatement(blocks, "mcast_src_ip");
    return {
      node,
      ...defined({ address: sourceAddress?.values[0] }),
      peers: listItems(blocks, "unicast_peer"),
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
    const priority = lastStatement(block, "priority");
    const addresses = [...listItems(block, "virtual_ipaddress"), ...listItems(block, "virtual_ipaddress_excluded")];
    if (addresses.length === 0) this.addNote("ineffective", from, "has no virtual address and is skipped");
    return {
      name: from.values[0] ?? "",
      from,
      isBackup: lastStatement(block, "state")?.values[0]?.toUpperCase() === "BACKUP",
      priority: this.readNumber(priority, 100, 1, 255),
      priorityFrom: priority ?? from,
      ...this.readPreemption(block),
      ...defined({
        routerId: lastStatement(block, "virtual_router_id")?.values[0],
        interface: lastStatement(block, "interface"),
      }),
      addresses: addresses.flatMap((statement) => this.readAddress(statement, from.values[0] ?? "")),
      routes: listItems(block, "virtual_routes"),
      tracked: this.readTrackedChecks(block),
      ...readNotifications(block),
    };
  }

  /** `nopreempt` and `preempt_delay` have no effect if the initial state is MASTER (keepalived.conf(5)). */
  private readPreemption(block: readonly Statement[]): Pick<Instance, "nopreempt" | "preemptDelay"> {
    const nopreempt = lastStatement(block, "nopreempt");
    const delay = lastStatement(block, "preempt_delay");
    const seconds = delay ? this.readNumber(delay, 0, 0, 1000) : 0;
    if (lastStatement(block, "state")?.values[0]?.toUpperCase() !== "MASTER") {
      const hasDelay = delay && seconds > 0 && !nopreempt;
      return defined({ nopreempt, preemptDelay: hasDelay ? { seconds, from: delay } : undefined });
    }
    for (const statement of [nopreempt, delay]) {
      if (statement)
        this.addNote(
          "ineffective",
          statement,
          "has no effect with `state MASTER`: the address fails back immediately, as it does in keepalived",
        );
    }
    return {};
  }

  private readAddress(from: Statement, instance: string): readonly Address[] {
    const [ip = "", prefix, ...extraFields] = from.keyword.split("/");
    const address = parseIpAddress(ip);
    if (!address || extraFields.length > 0 || !/^\d{1,3}$/.test(prefix ?? "0")) {
      this.addNote("unknown", from, "not an IP address; skipped");
      return [];
    }
    const owner = this.instanceByAddress.get(address.canonical);
    if (owner !== undefined) {
      this.addNote("ineffective", from, `already belongs to ${owner}; skipped`);
      return [];
    }
    this.instanceByAddress.set(address.canonical, instance);
    return [{ ip, from, ...defined({ prefix, nic: wordAfter(from, "dev") }) }];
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
      tracked: this.readTrackedChecks(block),
      ...readNotifications(block),
    };
  }

  // ---- checks ----

  private readTrackedChecks(block: readonly Statement[]): readonly TrackedCheck[] {
    const trackItems = [...listItems(block, "track_script"), ...listItems(block, "track_process")];
    return [
      ...trackItems.flatMap((from) => {
        const check = this.checks.get(from.keyword);
        if (!check) this.noteUnknownName(from, "vrrp_script", [...this.checks.keys()]);
        return check ? [this.readTrackedCheck(check, from)] : [];
      }),
      ...listItems(block, "track_interface").map((from) => this.readTrackedCheck(linkCheck(from), from)),
    ];
  }

  private readTrackedCheck(check: Check, from: Statement): TrackedCheck {
    const weightText = wordAfter(from, "weight");
    const weight =
      weightText === undefined
        ? check.weight
        : this.readNumber({ ...from, values: [weightText] }, check.weight, -254, 254);
    return { check, from, weight, reverse: weightText === undefined ? check.reverse : from.values.includes("reverse") };
  }

  private readCheck(
    from: Statement,
    keyword: string,
    kind: "command" | "program",
    defaultWeight: number,
  ): readonly Check[] {
    const { block = [] } = from;
    const statement = lastStatement(block, keyword);
    if (!statement || statement.values.length === 0) {
      this.addNote("unknown", from, `has no ${keyword} and is skipped`);
      return [];
    }
    const weight = lastStatement(block, "weight");
    return [
      {
        name: from.values[0] ?? "",
        from,
        probe: {
          kind,
          target: kind === "program" ? (statement.values[0] ?? "") : statement.values.join(" "),
          from: statement,
        },
        interval: this.readSeconds(lastStatement(block, "interval")) ?? "1",
        ...defined({ intervalFrom: lastStatement(block, "interval") }),
        ...defined({ timeout: this.readSeconds(lastStatement(block, "timeout")) }),
        rise: this.readNumber(lastStatement(block, "rise"), 1, 1, 1_000_000),
        fall: this.readNumber(lastStatement(block, "fall"), 1, 1, 1_000_000),
        weight: this.readNumber(weight, defaultWeight, -254, 254),
        reverse: weight?.values.includes("reverse") ?? false,
        initFail: lastStatement(block, "init_fail") !== undefined,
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

  private noteUnknownName(from: Statement, keyword: string, names: readonly string[]): void {
    const hint = nearestName(from.keyword, names);
    const message = `${keyword} ${quoted(from.keyword)} is not defined; keepalived ignores it too`;
    this.onNote({ kind: "unknown", at: from.at, subject: from.keyword, message, ...defined({ hint }) });
  }

  private addNote(kind: "unknown" | "ineffective", from: Statement, message: string): void {
    this.onNote({ kind, at: from.at, subject: [from.keyword, ...from.values].join(" "), message });
  }
}

/** A check that passes while the interface has a carrier. */
function linkCheck(from: Statement): Check {
  const probe = { kind: "interface", target: from.keyword, from } as const;
  return {
    name: `link-${from.keyword}`,
    from,
    probe,
    interval: "1",
    rise: 1,
    fall: 1,
    weight: 0,
    reverse: false,
    initFail: false,
  };
}

function readNotifications(block: readonly Statement[]): Notifications {
  const alert = lastStatement(block, "smtp_alert");
  return {
    notify: block.filter(
      ({ keyword, values }) => /^notify(_master|_backup|_fault|_stop)?$/.test(keyword) && values.length > 0,
    ),
    ...defined({ smtpAlert: alert }),
  };
}

export function isEnabled({ values }: Statement): boolean {
  return !/^(off|false|no)$/i.test(values[0] ?? "on");
}

/** If a keyword is repeated, the last statement wins. */
function lastStatement(block: readonly Statement[], keyword: string): Statement | undefined {
  return block.filter((statement) => statement.keyword === keyword).at(-1);
}

function listItems(block: readonly Statement[], keyword: string): readonly Statement[] {
  return block.flatMap((statement) => (statement.keyword === keyword ? (statement.block ?? []) : []));
}

function wordAfter({ values }: Statement, word: string): string | undefined {
  const index = values.indexOf(word);
  return index < 0 ? undefined : values[index + 1];
}
