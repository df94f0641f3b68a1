/**
 * Records which machines answer ARP requests for an IPv4 address.
 *
 * The switch itself sends the requests, so they also reach a machine that it has isolated. Two machines conflict if both
 * answer the same request, which does not depend on any clock or on what their address tables say.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { PROJECT } from "../common/project.js";
import { recordViolation } from "../common/safety.js";
import { type Machine, macAddress } from "../namespaces/machine.js";
import { switchName } from "../namespaces/network.js";
import type { AnswerChange } from "./answer-history.js";

export class WireWatch {
  private readonly changes: AnswerChange[] = [];
  private readonly child: ChildProcess;

  /** An answer counts only if it arrives within `periodMs`, the time between two requests. */
  constructor(address: string, machines: readonly Machine[], periodMs = 5) {
    const names = new Map(machines.map((machine) => [macAddress(machine.address), machine.name]));
    const args = [`${PROJECT}/lab/programs/arp-watch.pl`, switchName(0), address, String(periodMs)];
    const child = spawn("perl", args, { stdio: ["ignore", "pipe", "inherit"] });
    createInterface({ input: child.stdout }).on("line", (line) => {
      const macs = line === "" ? [] : line.split(" ");
      const answering = macs.map((mac) => names.get(mac) ?? mac);
      this.changes.push({ atMs: monotonicMs(), machines: answering });
      if (answering.length > 1) recordViolation(`${answering.join(" and ")} answered for ${address} at once`);
    });
    this.child = child;
  }

  /**
   * Returns every change so far, oldest first. Throws LabError if the watch has ended, since it would miss conflicts.
   */
  get history(): readonly AnswerChange[] {
    if (this.child.exitCode !== null || this.child.signalCode !== null) throw new LabError("arp-watch.pl has exited");
    return this.changes;
  }

  /** Returns the machine that answered last. */
  holder(): string | undefined {
    return this.history.findLast(({ machines }) => machines.length > 0)?.machines[0];
  }

  stop(): void {
    this.child.kill();
  }
}
