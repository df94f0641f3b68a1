/**
 * Asks BIRD 2 whether it announces an address, and if not, why. Only reads: BIRD's configuration is the administrator's.
 *
 * On the control socket, a line of a reply begins with a four-digit code, or with a space if it repeats the code. The
 * code of the last line is followed by a space (BIRD Programmer's Documentation, "Command line interface").
 */
import { connect } from "node:net";
import { OcfRc } from "../../../core/model/ocf.js";
import { hostPrefix } from "../../../linux/inet.js";
import { isSystemUser } from "../../../linux/programs.js";
import { descriptorOf, peerCredentials } from "../../../linux/socket.js";
import { type AgentCall, AgentFailure, failure, isShortage, notInstalled } from "../agent.js";

/** BIRD runs as another user. It describes a protocol in about 2 KiB. */
const MAX_REPLY_LENGTH = 4 * 1024 * 1024;
/** IPv4 and IPv6. Each channel repeats the details of its protocol, so their number must be bounded. */
const MAX_CHANNELS = 2;
/** Each session costs a query for every address. */
const MAX_SESSIONS = 256;

/** The IPv4 or IPv6 channel of a protocol. */
interface Channel {
  readonly name: string;
  readonly type: string;
  readonly version: string;
  readonly isUp: boolean;
  readonly neighbor: string;
  /** The BGP state and the last error. */
  readonly detail: string;
}

/** One action's view of BIRD. The methods throw an AgentFailure if BIRD cannot announce an address. */
export class Bird {
  /** Problems that do not keep the addresses from being announced. */
  readonly warnings = new Set<string>();
  /** The process that opened the control socket, once BIRD has answered. */
  pid: number | undefined;
  private channels: readonly Channel[] | undefined;

  /** An empty list of `protocols` selects all. */
  constructor(
    private readonly call: AgentCall,
    private readonly settings: { readonly socket: string; readonly protocols: readonly string[] },
  ) {}

  /** Returns the established sessions that can carry the address. Throws if there is none. */
  async sessionsFor(address: string): Promise<Channel[]> {
    const { protocols } = this.settings;
    this.channels ??= parseChannels(await this.ask("show protocols all"));
    const allBgp = this.channels.filter(({ type, neighbor }) => type === "BGP" && neighbor);
    const unknown = protocols.find((wanted) => !allBgp.some(({ name }) => name === wanted));
    if (unknown)
      throw notInstalled(`parameter protocols: BIRD has no BGP protocol ${unknown}: see 'birdc show protocols'`);
    const version = address.includes(":") ? "6" : "4";
    if (!this.channels.some((each) => each.type === "Direct" && each.version === version && each.isUp))
      throw notInstalled(
        `BIRD does not import IPv${version} addresses: add 'protocol direct { ipv${version}; interface "lo"; }' to bird.conf`,
      );
    const bgp = allBgp.filter(
      (each) => each.version === version && (!protocols.length || protocols.includes(each.name)),
    );
    if (bgp.length === 0)
      throw notInstalled(`BIRD has no BGP protocol with an ipv${version} channel: add one to bird.conf`);
    if (bgp.length > MAX_SESSIONS)
      throw notInstalled(`BIRD has more than ${MAX_SESSIONS} BGP protocols: select some with the parameter protocols`);
    const sessions = bgp.filter(({ isUp }) => isUp);
    const down = bgp
      .flatMap((each) => (each.isUp ? [] : `${each.name} to ${each.neighbor} (${each.detail})`))
      .join(", ");
    if (sessions.length === 0)
      throw failure(`no BGP session is established for IPv${version}: ${down}: check the router and the link`);
    if (down) this.warnings.add(`BGP session down: ${down}`);
    return sessions;
  }

  /**
   * Adds a warning for each session whose neighbour has no BFD session that is up. Without BFD, a router keeps the
   * route of a dead node until the BGP hold time has passed.
   */
  async checkBfd(address: string): Promise<void> {
    const sessions = await this.sessionsFor(address);
    const rows = (await this.ask("show bfd sessions")).matchAll(/^(\S+) +\S+ +Up\b/gm);
    const upPeers = new Set([...rows].map(([, peer]) => peer));
    for (const { neighbor } of sessions)
      if (!upPeers.has(neighbor))
        this.warnings.add(
          `BFD to ${neighbor} is down, so that router would notice a failure late: set 'bfd on' at both ends`,
        );
  }

  /** Returns whether any session has exported the route of the address. */
  async isExported(address: string): Promise<boolean> {
    const sessions = await this.sessionsFor(address);
    const lacking: string[] = [];
    for (const { name } of sessions) if (!(await this.hasRoute(address, ` exported ${name}`))) lacking.push(name);
    if (lacking.length > 0)
      this.warnings.add(
        `${address} is not exported by ${lacking.join(" ")}: check the export filter, or set the parameter protocols`,
      );
    return lacking.length < sessions.length;
  }

  /** Returns the reason why no session has exported the route of the address. */
  async exportFailure(address: string): Promise<AgentFailure> {
    const names = (await this.sessionsFor(address)).map(({ name }) => name).join(" ");
    return (await this.hasRoute(address, ""))
      ? failure(`BIRD does not export ${address}: check the export filter of ${names}`)
      : failure(`BIRD has no route for ${address}: check the interface and import filter of its direct protocol`);
  }

  /**
   * Returns whether BIRD has a route to the address through `lo`. A route from any other source than `lo` would not
   * disappear with the address.
   */
  private async hasRoute(address: string, filter: string): Promise<boolean> {
    return /dev lo$/m.test(await this.ask(`show route ${address}/${hostPrefix(address)}${filter}`));
  }

  /** Resolves with the reply, without its codes. */
  private ask(command: string): Promise<string> {
    const path = this.settings.socket;
    // quorated waits two seconds for the ready action that explains a failure, and otherwise retries on the same node.
    const seconds = this.call.action === "ready" ? 1 : 2;
    const hung = () => failure(`BIRD does not respond within ${seconds} s on ${path}: check its process`);
    const absent = () =>
      failure(`BIRD is not running (no answer on ${path}): run 'systemctl start bird', or set the parameter socket`);
    this.call.signal.throwIfAborted();
    this.call.trace(`asking BIRD: ${command}`);
    const socket = connect({ path }).setEncoding("utf8");
    let timer: NodeJS.Timeout;
    return new Promise<string>((resolve, reject) => {
      let text = "";
      let lastLine = "";
      let isGreeted = false;
      // Deferred, so that a process that was paused first reads what has arrived in the meantime.
      const timeOut = () => setImmediate(() => reject(hung()));
      timer = setTimeout(timeOut, Math.min(1000 * seconds, this.call.remainingMs));
      socket.on("close", () => reject(absent()));
      socket.on("error", (error: NodeJS.ErrnoException) => {
        if (error.code === "EAGAIN") reject(hung());
        else if (error.code !== "EACCES") reject(isShortage(error) ? error : absent());
        else reject(new AgentFailure(OcfRc.insufficientPrivileges, `not permitted to connect to ${path}: run as root`));
      });
      socket.on("data", (chunk: string) => {
        text += chunk;
        if (text.length > MAX_REPLY_LENGTH)
          return reject(failure(`BIRD's reply on ${path} is larger than 4 MiB: check 'birdc ${command}'`));
        // Only the new chunk is searched, because a reply may arrive byte by byte.
        const lineStart = chunk.slice(0, -1).lastIndexOf("\n") + 1;
        lastLine = lineStart > 0 ? chunk.slice(lineStart) : lastLine + chunk;
        if (!chunk.endsWith("\n")) return;
        const isComplete = /^\d{4} /.test(lastLine);
        lastLine = "";
        if (!isComplete) return;
        if (isGreeted) return resolve(text.replace(/^(\d{4}[ -]| )/gm, ""));
        if (text.includes("BIRD 1."))
          return reject(notInstalled("BIRD 1 is not supported: install BIRD 2 (on Debian, the package bird2)"));
        const { pid, uid } = peerCredentials(descriptorOf(socket) as number);
        if (!isSystemUser(uid))
          return reject(failure(`uid ${uid} listens on ${path}, but BIRD must run as root or a system account`));
        this.pid = pid;
        text = "";
        isGreeted = true;
        socket.write(`${command}\n`);
      });
    }).finally(() => {
      clearTimeout(timer);
      socket.destroy();
    });
  }
}

/**
 * Returns the IPv4 and IPv6 channels in the reply to `show protocols all`. The reply has a block for each protocol,
 * whose details are indented.
 */
function parseChannels(reply: string): Channel[] {
  const blocks = reply.split(/\n(?=\S)/).filter((block) => block.includes("Channel"));
  return blocks.flatMap((block) => {
    const [name = "", type = ""] = block.split(/\s+/, 2);
    const field = (label: string) => new RegExp(`^ +${label}: *(.*)`, "m").exec(block)?.[1];
    const neighbor = field("Neighbor address")?.replace(/%.*/, "") ?? "";
    const detail = [field("BGP state"), field("Last error")].filter(Boolean).join(", ");
    const channels = [...block.matchAll(/^ {2}Channel ipv([46])\n +State: +(\w+)/gm)];
    return channels.slice(0, MAX_CHANNELS).map(([, version = "", state]) => {
      return { name, type, version, isUp: state === "UP", neighbor, detail };
    });
  });
}
