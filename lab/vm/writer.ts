/** Collects the reports of lab-writer, which stands for a database: each is a record that a node has synced to its disk. */
import { createSocket } from "node:dgram";
import type { NodeName } from "../../src/core/model/names.js";
import { monotonicMs } from "../common/monotonic.js";

export const WRITER_COMMAND = "/usr/local/sbin/lab-writer";
const PORT = 7002;

export interface Write {
  readonly node: NodeName;
  /** The line in the writer's file. */
  readonly record: string;
  /** The monotonic time at which the report arrived. */
  readonly at: number;
}

export class WriteLog {
  /** Oldest first. */
  readonly writes: Write[] = [];

  constructor() {
    const onReport = (report: Buffer) => {
      const record = report.toString().trim();
      this.writes.push({ node: record.split(" ", 1).join(), record, at: monotonicMs() });
    };
    createSocket("udp4", onReport).bind(PORT).unref();
  }

  /** Returns the writes after a monotonic time on any of these nodes. */
  since(time: number, ...nodes: readonly NodeName[]): readonly Write[] {
    return this.writes.filter(({ node, at }) => at > time && nodes.includes(node));
  }
}
