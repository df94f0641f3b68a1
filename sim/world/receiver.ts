/** The mail server or webhook that gets the messages about the verdict. */
import type { AlertRun } from "../../src/core/alerts/alert-runs.js";
import type { AlertResult } from "../../src/core/alerts/failures.js";
import { type MessageEntry, messagesOf, type VerdictLog } from "../../src/core/alerts/verdict-log.js";
import { entryKey } from "../../src/core/journal/entry.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { TraceLine } from "../trace-log.js";
import type { Machine } from "./machine.js";

/** The part of a world that the receiver needs. */
interface Cluster {
  readonly now: Millis;
  machine(node: NodeName): Machine<unknown>;
  verdictLogOf(node: NodeName): VerdictLog;
  recordInfo(node: NodeName, name: TraceLine["name"], fields: TraceLine["fields"], text: string): void;
}

export interface Arrival {
  readonly at: Millis;
  /** The node whose agent has delivered the message. */
  readonly sender: NodeName;
  readonly entry: MessageEntry;
  readonly subject: string;
  readonly text: string;
  /** The disk of its author had a fault, so a power cut may make the cluster forget the message. */
  readonly mayBeUnwritten: boolean;
}

export class Receiver {
  readonly arrivals: Arrival[] = [];
  readonly unreachableFrom = new Set<NodeName>();
  /** The receiver refuses a message for good if this matches `NODE: SUBJECT`. */
  refuses: RegExp | undefined;
  /** The attempts that it has refused, in that form. */
  readonly refused: string[] = [];
  /** An attempt has failed, so later messages may wait for a retry. */
  hasFailed = false;

  /** Runs an alert agent. Returns its error, unless the message has arrived. */
  receive(
    world: Cluster,
    sender: NodeName,
    { receipt, environment }: AlertRun,
  ): Pick<AlertResult, "error" | "isRefused"> {
    const subject = environment.CRM_alert_desc ?? "";
    const isRefused = this.refuses?.test(`${sender}: ${subject}`) ?? false;
    this.hasFailed ||= isRefused || this.unreachableFrom.has(sender);
    if (isRefused) {
      this.refused.push(`${sender}: ${subject}`);
      return { error: "554 no", isRefused };
    }
    if (this.unreachableFrom.has(sender)) return { error: "connection refused" };
    const entry = messagesOf(world.verdictLogOf(sender)).find(({ id }) => entryKey(id) === receipt?.message);
    if (!entry) return {};
    const { disk, daemon } = world.machine(entry.node);
    const mayBeUnwritten = disk.isImpaired || daemon?.components.disk.isHanging === true;
    const text = environment.QUORATE_ALERT_TEXT ?? "";
    this.arrivals.push({ at: world.now, sender, entry, subject, text, mayBeUnwritten });
    const { level, problems } = entry.event.message;
    const services = [...new Set(problems.flatMap(({ service }) => service ?? []))];
    world.recordInfo(sender, "world.alert", { level, ...(services.length > 0 && { services }) }, subject);
    return {};
  }
}
