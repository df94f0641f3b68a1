/** Reports readiness and a status line to systemd (sd_notify(3)). */
import { unlessThrown } from "../../core/model/invariant.js";
import { printable } from "../../core/model/printable.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { sendDatagram } from "../../linux/socket.js";
import type { Logger } from "../log.js";

/** Bounds how often the cluster state is computed for the status line. */
const UPDATE_DELAY_MS = 500;

/** The time for the rest of a shutdown after the stop of a slow unit. */
const STOP_EXTENSION_MS = 600_000;

const WAITING_STATUS = "Waiting for the address of this node";

/**
 * Tells systemd that the daemon is waiting for its address. Unlike `ServiceNotifier.reportWaitingForAddress`, it needs
 * no logger.
 */
export function notifyWaitingForAddress(): void {
  const socket = process.env.NOTIFY_SOCKET;
  const error = socket && notify(socket, WAITING_STATUS);
  if (error) process.stderr.write(`quorated: cannot notify systemd: ${error.message}\n`);
}

function notify(socket: string, status: string): NodeJS.ErrnoException | undefined {
  try {
    sendDatagram(socket, `READY=1\nSTATUS=${printable(status)}\n`);
    return undefined;
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
}

export class ServiceNotifier {
  private readonly socket = process.env.NOTIFY_SOCKET;
  private timer: NodeJS.Timeout | undefined;
  private retryTimer: NodeJS.Timeout | undefined;
  private status = "";

  /** Does nothing unless systemd expects notifications. Hides its socket from processes that are started later. */
  constructor(private readonly logger: Logger) {
    delete process.env.NOTIFY_SOCKET;
  }

  /** Sends the status line to systemd. The first report also tells systemd that the daemon is ready. */
  report(state: ClusterState): void {
    this.send(statusLine(state));
  }

  /**
   * Tells systemd that the daemon is waiting for its address, which counts as ready. The wait has no limit, and systemd
   * would otherwise restart the daemon after each start timeout.
   */
  reportWaitingForAddress(): void {
    this.send(WAITING_STATUS);
  }

  /** Keeps systemd from killing a daemon that is stopping. It is called repeatedly, so a message may be lost. */
  extendStopTimeout(): void {
    const { socket } = this;
    if (socket) unlessThrown(() => sendDatagram(socket, `EXTEND_TIMEOUT_USEC=${STOP_EXTENSION_MS * 1000}\n`));
  }

  private send(status: string): void {
    if (!this.socket || status === this.status) return;
    clearTimeout(this.retryTimer);
    const error = notify(this.socket, status);
    const isQueueFull = error?.code === "EAGAIN";
    this.status = isQueueFull ? "" : status;
    if (isQueueFull) this.retryTimer = setTimeout(() => this.send(status), UPDATE_DELAY_MS);
    else if (error) this.logger.warn(`cannot notify systemd: ${error.message}`);
  }

  reportSoon(getState: () => ClusterState): void {
    if (!this.socket) return;
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.report(getState());
    }, UPDATE_DELAY_MS);
  }

  close(): void {
    clearTimeout(this.timer);
    clearTimeout(this.retryTimer);
  }
}

function statusLine({ self, dc, quorate, quorumNote, status }: ClusterState): string {
  if (dc === undefined) return "Joining the cluster";
  const isStopping = status.nodes[self]?.attributes.shutdown !== undefined;
  return `${isStopping ? "Moving resources away" : "Member"}; DC: ${dc}; ${quorate ? "quorum" : "no quorum"}: ${quorumNote}`;
}
