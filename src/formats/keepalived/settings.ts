/**
 * Extracts one node's instances, sync groups and checks from keepalived.conf statements. Each setting keeps the
 * statement that it comes from. A missing value gets keepalived's default, and so does an invalid one, with a note.
 */
import { parseIpAddress } from "../../core/model/ip-address.js";
import type { NodeName } from "../../core/model/names.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { defined } from "../common/defined.js";
import type { Remark } from "../common/import-notes.js";
import { quoted } from "../common/problem.js";
import type { Statement } from "./statements.js";

export interface Settings {
  readonly node: NodeName;
  readonly instances: readonly Instance[];
  readonly groups: readonly SyncGroup[];
  readonly mail: MailSettings;
  /** The node's own address, from `unicast_src_ip` or `mcast_src_ip`. */
  readonly address?: string;
  readonly peers: readonly Statement[];
}

/** A `vrrp_instance`: addresses that are always on the same node. */
export interface Instance extends Notifying {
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
  readonly tracked: readonly Tracked[];
}

export interface SyncGroup extends Notifying {
  readonly name: string;
  readonly from: Statement;
  readonly members: readonly string[];
  readonly tracked: readonly Tracked[];
}

interface Notifying {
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
export interface Tracked {
  readonly check: Check;
  readonly weight: number;
  /** Inverts the result of the check. */
  readonly reverse: boolean;
  readonly from: Statement;
}

export interface Check {
  readonly name: string;
  readonly from: Statement;
  readonly asks: {
    readonly kind: "command" | "program" | "interface";
    readonly what: string;
    readonly from: Statement;
  };
  /** In seconds. */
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

export interface MailSettings {
  readonly to: readonly Statement[];
  readonly sender?: string;
  readonly server?: string;
  /** The global `smtp_alert`, which is the default for all instances. */
  readonly alert?: Statement;
}

export function readSettings(
  statements: readonly Statement[],
  node: NodeName,
  remark: (remark: Remark) => void,
): Settings {
  return new SettingsReader(statements, remark).settings(node);
}

class SettingsReader {
  private readonly checks: ReadonlyMap<string, Check>;
  /** Maps each canonical address to the instance that has it. */
  private readonly holders = new Map<string, string>();

  constructor(
    private readonly statements: readonly Statement[],
    private readonly remark: (remark: Remark) => void,
  ) {
    const checks = [
      ...this.named("vrrp_script").flatMap((each) => this.check(each, "script", "command", 0)),
      ...this.named("vrrp_track_process").flatMap((each) => this.check(each, "process", "program", 1)),
    ];
    this.checks = new Map(checks.map((check) => [check.name, check]));
  }

  settings(node: NodeName): Settings {
    const global = this.statements.flatMap(({ keyword, block = [] }) => (keyword === "global_defs" ? block : []));
    const alert = last(global, "smtp_alert_vrrp") ?? last(global, "smtp_alert");
    const blocks = this.named("vrrp_instance").flatMap(({ block = [] }) => block);
    const own = last(blocks, "unicast_src_ip") ?? last(blocks, "mcast_src_ip");
    return {
      node,
      ...defined({ address: own?.values[0] }),
      peers: listed(blocks, "unicast_peer"),
      instances: this.named("vrrp_instance").map((each) => this.instance(each)),
      groups: this.named("vrrp_sync_group").map((each) => this.group(each)),
      mail: {
        to: last(global, "notification_email")?.block ?? [],
        ...defined({
          sender: last(global, "notification_email_from")?.values[0],
          server: last(global, "smtp_server")?.values.join(":"),
          alert: alert && isOn(alert) ? alert : undefined,
        }),
      },
    };
  }

  private named(keyword: string): readonly Statement[] {
    return this.statements.filter((statement) => statement.keyword === keyword);
  }

  // ---- instances and sync groups ----

  private instance(from: Statement): Instance {
    const { block = [] } = from;
    const priority = last(block, "priority");
    const addresses = [...listed(block, "virtual_ipaddress"), ...listed(block, "virtual_ipaddress_excluded")];
    if (addresses.length === 0) this.say("mistake", from, "has no address: there is nothing that could move");
    return {
      name: from.values[0] ?? "",
      from,
      isBackup: last(block, "state")?.values[0]?.toUpperCase() === "BACKUP",
      priority: this.number(priority, 100, 1, 255),
      priorityFrom: priority ?? from,
      ...this.preemption(block),
      ...defined({ routerId: last(block, "virtual_router_id")?.values[0], interface: last(block, "interface") }),
      addresses: addresses.flatMap((each) => this.address(each, from.values[0] ?? "")),
      routes: listed(block, "virtual_routes"),
      tracked: this.tracked(block),
      ...notifying(block),
    };
  }

  /** `nopreempt` and `preempt_delay` have no effect if the initial state is MASTER (keepalived.conf(5)). */
  private preemption(block: readonly Statement[]): Pick<Instance, "nopreempt" | "preemptDelay"> {
    const nopreempt = last(block, "nopreempt");
    const delay = last(block, "preempt_delay");
    const seconds = delay ? this.number(delay, 0, 0, 1000) : 0;
    if (last(block, "state")?.values[0]?.toUpperCase() !== "MASTER") {
      const waits = delay && seconds > 0 && !nopreempt;
      return defined({ nopreempt, preemptDelay: waits ? { seconds, from: delay } : undefined });
    }
    for (const each of [nopreempt, delay]) {
      if (each)
        this.say(
          "mistake",
          each,
          "does nothing beside `state MASTER`: the address goes back at once, with keepalived and so here",
        );
    }
    return {};
  }

  private address(from: Statement, instance: string): readonly Address[] {
    const [ip = "", prefix, ...more] = from.keyword.split("/");
    const address = parseIpAddress(ip);
    if (!address || more.length > 0 || !/^\d{1,3}$/.test(prefix ?? "0")) {
      this.say("unknown", from, "is no address: it is left out");
      return [];
    }
    const holder = this.holders.get(address.canonical);
    if (holder !== undefined) {
      this.say(
        "mistake",
        from,
        `is an address of ${holder} already, and can only be in one place: it is left out here`,
      );
      return [];
    }
    this.holders.set(address.canonical, instance);
    return [{ ip, from, ...defined({ prefix, nic: wordAfter(from, "dev") }) }];
  }

  private group(from: Statement): SyncGroup {
    const { block = [] } = from;
    const members = listed(block, "group").flatMap((member) => {
      if (this.named("vrrp_instance").some(({ values }) => values[0] === member.keyword)) return [member.keyword];
      this.unknownName(
        member,
        "vrrp_instance",
        this.named("vrrp_instance").map(({ values }) => values[0] ?? ""),
      );
      return [];
    });
    return { name: from.values[0] ?? "", from, members, tracked: this.tracked(block), ...notifying(block) };
  }

  // ---- checks ----

  private tracked(block: readonly Statement[]): readonly Tracked[] {
    const named = [...listed(block, "track_script"), ...listed(block, "track_process")];
    return [
      ...named.flatMap((from) => {
        const check = this.checks.get(from.keyword);
        if (!check) this.unknownName(from, "vrrp_script", [...this.checks.keys()]);
        return check ? [this.trackedCheck(check, from)] : [];
      }),
      ...listed(block, "track_interface").map((from) => this.trackedCheck(linkCheck(from), from)),
    ];
  }

  private trackedCheck(check: Check, from: Statement): Tracked {
    const written = wordAfter(from, "weight");
    const weight =
      written === undefined ? check.weight : this.number({ ...from, values: [written] }, check.weight, -254, 254);
    return { check, from, weight, reverse: written === undefined ? check.reverse : from.values.includes("reverse") };
  }

  private check(from: Statement, keyword: string, kind: "command" | "program", usualWeight: number): readonly Check[] {
    const { block = [] } = from;
    const asked = last(block, keyword);
    if (!asked || asked.values.length === 0) {
      this.say("unknown", from, `has no ${keyword}: nothing is asked`);
      return [];
    }
    const weight = last(block, "weight");
    return [
      {
        name: from.values[0] ?? "",
        from,
        asks: { kind, what: kind === "program" ? (asked.values[0] ?? "") : asked.values.join(" "), from: asked },
        interval: this.seconds(last(block, "interval")) ?? "1",
        ...defined({ intervalFrom: last(block, "interval") }),
        ...defined({ timeout: this.seconds(last(block, "timeout")) }),
        rise: this.number(last(block, "rise"), 1, 1, 1_000_000),
        fall: this.number(last(block, "fall"), 1, 1, 1_000_000),
        weight: this.number(weight, usualWeight, -254, 254),
        reverse: weight?.values.includes("reverse") ?? false,
        initFail: last(block, "init_fail") !== undefined,
      },
    ];
  }

  // ---- values ----

  private seconds(statement: Statement | undefined): string | undefined {
    const value = statement?.values[0];
    if (statement === undefined || (value !== undefined && /^\d{1,6}(\.\d{1,6})?$/.test(value) && Number(value) > 0))
      return value;
    this.say("unknown", statement, "is no time in seconds: the default is taken");
    return undefined;
  }

  private number(statement: Statement | undefined, usual: number, least: number, most: number): number {
    if (!statement) return usual;
    const value = Number(statement.values[0] ?? Number.NaN);
    if (value >= least && value <= most) return Math.round(value);
    this.say("unknown", statement, `must be a number from ${least} to ${most}: ${usual} is taken`);
    return usual;
  }

  private unknownName(from: Statement, what: string, names: readonly string[]): void {
    const hint = nearestName(from.keyword, names);
    const message = `is not defined: there is no ${what} ${quoted(from.keyword)}, and keepalived passes over it`;
    this.remark({ kind: "unknown", at: from.at, subject: from.keyword, message, ...defined({ hint }) });
  }

  private say(kind: "unknown" | "mistake", from: Statement, message: string): void {
    this.remark({ kind, at: from.at, subject: [from.keyword, ...from.values].join(" "), message });
  }
}

/** A check that passes while the interface has a carrier. */
function linkCheck(from: Statement): Check {
  const asks = { kind: "interface", what: from.keyword, from } as const;
  return {
    name: `link-${from.keyword}`,
    from,
    asks,
    interval: "1",
    rise: 1,
    fall: 1,
    weight: 0,
    reverse: false,
    initFail: false,
  };
}

function notifying(block: readonly Statement[]): Notifying {
  const alert = last(block, "smtp_alert");
  return {
    notify: block.filter(
      ({ keyword, values }) => /^notify(_master|_backup|_fault|_stop)?$/.test(keyword) && values.length > 0,
    ),
    ...defined({ smtpAlert: alert }),
  };
}

export function isOn({ values }: Statement): boolean {
  return !/^(off|false|no)$/i.test(values[0] ?? "on");
}

/** If a keyword is repeated, the last statement wins. */
function last(block: readonly Statement[], keyword: string): Statement | undefined {
  return block.filter((statement) => statement.keyword === keyword).at(-1);
}

function listed(block: readonly Statement[], keyword: string): readonly Statement[] {
  return block.flatMap((statement) => (statement.keyword === keyword ? (statement.block ?? []) : []));
}

function wordAfter({ values }: Statement, word: string): string | undefined {
  const at = values.indexOf(word);
  return at < 0 ? undefined : values[at + 1];
}
