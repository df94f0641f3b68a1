/** Finds the other TCP ports of a program that the cluster knows only by the port that a check asks. */
import { basename } from "node:path";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import { LISTENING_STATES } from "../../agents/builtin/checks/listeners.js";
import type { SurveyedAddress, SurveyedListener } from "../../core/health/survey/survey.js";
import type { Millis } from "../../core/model/duration.js";
import type { TcpSocket } from "../../linux/netlink/tcp-sockets.js";
import { executableOf, findSocketOwner, socketsOf } from "../../linux/programs.js";
import { LOOPBACK_ADDRESSES, privilegeOf, type Snapshot } from "./listeners.js";
import { listListeners, socketsByPort } from "./server-sockets.js";

/** No search begins after this time. The next survey continues with the remaining programs. */
const SEARCH_BUDGET_MS: Millis = 500;
/** A search can fail because the host is busy, but to repeat it is expensive. */
const RETRY_MS: Millis = 3_600_000;
/** These programs listen on behalf of unrelated services. */
const FORWARDERS =
  /^(systemd|x?inetd|inetutils-inetd|sshd?|sshd-session|dockerd|rootlesskit|rootlessport|slirp4netns|pas(st|ta)(\.avx2)?|kube-proxy|k3s|qemu-.*)$/;

/** The cached facts about the socket of a checked port. */
type Owner =
  /** `open`: the inodes of the process's listeners, among those in `examined`. */
  | {
      readonly kind: "found";
      readonly pid: number;
      readonly examined: ReadonlySet<number>;
      readonly open: ReadonlySet<number>;
    }
  | { readonly kind: "unknown"; readonly retryAt: Millis };

export class CheckedPrograms {
  /** By the inode of the checked socket. */
  private readonly owners = new Map<number, Owner>();

  /**
   * Resolves with the other TCP listeners of the processes that have the `foreignPorts`, for the addresses without stated
   * ports. A process that cannot be identified adds none. Rejects if the kernel cannot be asked.
   */
  async findOtherListeners(addresses: readonly SurveyedAddress[], snapshot: Snapshot): Promise<SurveyedListener[]> {
    const unstated = addresses.filter(({ ports, foreignPorts }) => !ports && foreignPorts?.length);
    if (unstated.length === 0) return [];
    const stable = listListeners(unstated.map(({ address }) => address)).filter(
      ({ local }) => local.port < snapshot.firstEphemeralPort,
    );
    const checked = findCheckedSockets(snapshot.foreignSockets);
    const live = new Set([...checked.values()].map(({ inode }) => inode));
    for (const inode of this.owners.keys()) if (!live.has(inode)) this.owners.delete(inode);
    const deadline = performance.now() + SEARCH_BUDGET_MS;
    const found: SurveyedListener[] = [];
    for (const { address, foreignPorts = [] } of unstated) {
      const own: TcpSocket[] = [];
      for (const socket of foreignPorts.flatMap((port) => checked.get(port) ?? [])) {
        // The sockets of other users do not count, so they cannot cause a search either.
        const candidates = stable.filter(({ uid, local }) => uid === socket.uid && local.port !== socket.local.port);
        if (candidates.length > 0) own.push(...(await this.selectSiblings(socket, candidates, deadline)));
      }
      for (const [port, sockets] of socketsByPort(address, own).filter(([each]) => !foreignPorts.includes(each)))
        found.push({ address, port, isBoundToAddress: sockets.every(({ local }) => local.address === address) });
    }
    return found;
  }

  /** Resolves with the candidates that are open in the same process as `socket`. It reads /proc only if one is new. */
  private async selectSiblings(
    socket: TcpSocket,
    candidates: readonly TcpSocket[],
    deadline: Millis,
  ): Promise<TcpSocket[]> {
    let owner = this.owners.get(socket.inode);
    if (isOutdated(owner, candidates) && performance.now() < deadline) {
      owner = examineOwner(socket, candidates, owner);
      this.owners.set(socket.inode, owner);
      await yieldToEvents();
    }
    return candidates.filter(({ inode }) => owner?.kind === "found" && owner.open.has(inode));
  }
}

function isOutdated(owner: Owner | undefined, candidates: readonly TcpSocket[]): boolean {
  if (owner?.kind === "found") return candidates.some(({ inode }) => !owner.examined.has(inode));
  return !owner || owner.retryAt <= performance.now();
}

function examineOwner(socket: TcpSocket, candidates: readonly TcpSocket[], earlier: Owner | undefined): Owner {
  const isSame = earlier?.kind === "found" && socketsOf(earlier.pid).has(socket.inode);
  const pid = isSame ? earlier.pid : findSocketOwner(socket);
  if (pid === undefined || pid === 1 || FORWARDERS.test(basename(executableOf(pid) ?? "")))
    return { kind: "unknown", retryAt: performance.now() + RETRY_MS };
  const examined = new Set(candidates.map(({ inode }) => inode));
  return { kind: "found", pid, examined, open: new Set([...socketsOf(pid)].filter((inode) => examined.has(inode))) };
}

/**
 * Returns the TCP listener that a check reaches on each port. A local user can take the same port in another family or
 * protocol. So only the most privileged user of a port counts, and of equals neither.
 */
function findCheckedSockets(sockets: readonly TcpSocket[]): Map<number, TcpSocket> {
  const reachable = sockets.filter(({ local }) => ["0.0.0.0", "::", ...LOOPBACK_ADDRESSES].includes(local.address));
  const checked = new Map<number, TcpSocket>();
  for (const [port, rivals] of Map.groupBy(reachable, ({ local }) => local.port)) {
    const listener = rivals.find(
      (socket) =>
        socket.state === LISTENING_STATES.tcp &&
        rivals.every((rival) => rival.uid === socket.uid || privilegeOf(rival) < privilegeOf(socket)),
    );
    if (listener) checked.set(port, listener);
  }
  return checked;
}
