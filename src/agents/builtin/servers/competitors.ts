/** Finds what competes with the cluster for a service: another listener on its ports, or a systemd unit. */
import { existsSync, lstatSync, readdirSync, statSync } from "node:fs";
import { listTcpSockets, type TcpSocket } from "../../../linux/netlink/tcp-sockets.js";
import type { AgentCall } from "../agent.js";

const UNITS = "/etc/systemd/system";

export class PortWatch {
  /** The inodes of overlapping listeners that have turned out to take no connections from the server. */
  private harmless: ReadonlySet<number> = new Set();

  /** Finding a socket's owner reads every descriptor of every process, so the script is asked only about new overlaps. */
  async check(call: AgentCall): Promise<string | undefined> {
    const inodes = overlappingListeners();
    if (inodes.every((inode) => this.harmless.has(inode))) return undefined;
    const { warning } = await call.runScript("check-ports");
    this.harmless = new Set(warning ? [] : inodes);
    return warning;
  }
}

function overlappingListeners(): number[] {
  const byPort = new Map<number, TcpSocket[]>();
  for (const socket of listTcpSockets({ states: ["listening"], maxPerUser: 64 })) {
    const others = byPort.get(socket.local.port);
    if (others) others.push(socket);
    else byPort.set(socket.local.port, [socket]);
  }
  return [...byPort.values()]
    .flatMap((all) => all.filter((a) => all.some((b) => a !== b && (covers(a, b) || covers(b, a)))))
    .map(({ inode }) => inode);
}

function covers({ local: wide, isIpv6Only }: TcpSocket, { local: narrow }: TcpSocket): boolean {
  const isIpv6 = narrow.address.includes(":");
  if (wide.address === "::") return isIpv6 || !isIpv6Only;
  return wide.address === narrow.address || (wide.address === "0.0.0.0" && !isIpv6);
}

/** Returns a warning if the unit is enabled or active, by the rules of resource-agents/lib/unit.sh. */
export function checkUnit(name: string): string | undefined {
  if (name === "none" || !existsSync("/run/systemd/system")) return undefined;
  const unit = `${name.replace(/\.service$/, "")}.service`;
  const isEnabled = isWantedUnit(unit);
  const states = [isEnabled && "enabled", isLink(`/run/systemd/units/invocation:${unit}`) && "active"].filter(Boolean);
  if (states.length === 0) return undefined;
  return `${unit} is ${states.join(" and ")}, but the cluster manages this service: run 'systemctl disable --now ${unit}'`;
}

/** Whether systemd starts the unit at boot. */
export function isWantedUnit(unit: string): boolean {
  const isWanted = (existsSync(UNITS) ? readdirSync(UNITS, { withFileTypes: true }) : []).some(
    (entry) => /\.(wants|requires)$/.test(entry.name) && !entry.isFile() && isLink(`${UNITS}/${entry.name}/${unit}`),
  );
  return isWanted && !statSync(`${UNITS}/${unit}`, { throwIfNoEntry: false })?.isCharacterDevice();
}

function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}
