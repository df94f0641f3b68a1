/**
 * Connections from a machine of the lab that are held for as long as the other side lets them (programs/held-connections.ts). Every second
 * one asks for something ten times a second; the others ask once, and then only listen.
 */
import type { ChildProcess } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { Millis } from "../../src/core/model/duration.js";
import type { Machine } from "../namespaces/machine.js";

const PROGRAM = fileURLToPath(new URL("../programs/held-connections.js", import.meta.url));

export interface HeldEnd {
  readonly atMs: Millis;
  /** It had something to say, again and again. */
  readonly talks: boolean;
  /** An error's code, or `closed`. */
  readonly how: string;
}

/** A line of the program's output. */
export type HeldNews =
  | { readonly kind: "open" }
  | ({ readonly kind: "end" } & HeldEnd)
  | { readonly kind: "answering"; readonly count: number }
  /** The last one: how long an answer took at the worst. */
  | { readonly kind: "worst"; readonly worstMs: Millis };

export class HeldConnections {
  /** Of those that the other side has ended, or that broke; in their order. */
  readonly ends: HeldEnd[] = [];
  private worstMs = 0;

  private readonly answers = new EventEmitter();

  private constructor(private readonly child: ChildProcess) {}

  /** To the hosts in turn. Resolves when all are open. */
  static async open(machine: Machine, count: number, port: number, hosts: readonly string[]): Promise<HeldConnections> {
    const argv = [process.execPath, PROGRAM, String(count), String(port), ...hosts];
    const child = machine.spawn(argv, ["pipe", "pipe", "inherit"]);
    const held = new HeldConnections(child);
    if (!child.stdout) throw new Error("the program has no standard output");
    const lines = createInterface({ input: child.stdout });
    const open = once(lines, "line");
    lines.on("line", (line) => held.take(JSON.parse(line) as HeldNews));
    await open;
    return held;
  }

  /**
   * How many still work: all are asked once more, and waited for until each has answered or ended, at most so long. A connection whose other
   * side is gone without a word looks open for a quarter of an hour.
   */
  async answering(timeoutMs: Millis): Promise<number> {
    const counted = once(this.answers, "count") as Promise<[number]>;
    this.child.stdin?.write(`${timeoutMs}\n`);
    return (await counted)[0];
  }

  /** Closes them, and says how long an answer took at the worst. */
  async close(): Promise<Millis> {
    this.child.stdin?.end();
    await once(this.child, "close");
    return this.worstMs;
  }

  private take(news: HeldNews): void {
    if (news.kind === "end") this.ends.push(news);
    if (news.kind === "answering") this.answers.emit("count", news.count);
    if (news.kind === "worst") this.worstMs = news.worstMs;
  }
}
