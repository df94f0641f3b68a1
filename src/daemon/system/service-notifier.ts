/**
 * Reports readiness and a status line to systemd (sd_notify(3)).
 *
 * Node.js cannot send on a Unix datagram socket, so systemd-notify does. One long-running shell starts it, because
 * starting a process from here would block the main thread in the middle of a view change.
 */
import { execFile, spawn } from "node:child_process";
import type { Writable } from "node:stream";
import type { ClusterState } from "../../core/protocol/client-api.js";
import type { Logger } from "../log.js";

const SCRIPT = 'while read -r status; do systemd-notify --ready --status="$status"; done';
/** Bounds how often the cluster state is computed for the status line. */
const UPDATE_DELAY_MS = 500;

const WAITING_STATUS = "Waiting for the address of this node";

/** Like `ServiceNotifier.reportWaitingForAddress`, before the daemon has a logger. */
export function notifyWaitingForAddress(): void {
  if (!process.env.NOTIFY_SOCKET) return;
  execFile("systemd-notify", ["--ready", `--status=${WAITING_STATUS}`], (error) => {
    if (error) process.stderr.write(`quorated: cannot notify systemd: ${error.message}\n`);
  });
}

export class ServiceNotifier {
  private readonly input: Writable | undefined;
  private timer: NodeJS.Timeout | undefined;
  private status = "";

  /** Does nothing unless systemd expects notifications. Hides its socket from processes that are started later. */
  constructor(logger: Logger) {
    if (!process.env.NOTIFY_SOCKET) return;
    const shell = spawn("sh", ["-c", SCRIPT], { stdio: ["pipe", "ignore", "inherit"] });
    delete process.env.NOTIFY_SOCKET;
    const warn = ({ message }: Error) => logger.warn(`cannot notify systemd: ${message}`);
    shell.on("error", warn);
    this.input = shell.stdin.on("error", warn);
  }

  /** The first report also tells systemd that the daemon is ready. */
  report(state: ClusterState): void {
    this.send(statusLine(state));
  }

  /** Counts as ready. The wait has no limit, and systemd would otherwise restart the daemon after each start timeout. */
  reportWaitingForAddress(): void {
    this.send(WAITING_STATUS);
  }

  private send(status: string): void {
    if (status !== this.status) this.input?.write(`${status}\n`);
    this.status = status;
  }

  reportSoon(getState: () => ClusterState): void {
    if (!this.input) return;
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.report(getState());
    }, UPDATE_DELAY_MS);
  }

  close(): void {
    clearTimeout(this.timer);
    this.input?.end();
  }
}

function statusLine({ self, dc, quorate, quorumNote, status }: ClusterState): string {
  if (dc === undefined) return "Joining the cluster";
  const isStopping = status.nodes[self]?.attributes.shutdown !== undefined;
  return `${isStopping ? "Moving resources away" : "Member"}; DC: ${dc}; ${quorate ? "quorum" : "no quorum"}: ${quorumNote}`;
}
