/** Reads HAProxy's statistics page from the client. */
import { setTimeout as delay } from "node:timers/promises";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Site } from "./site.js";

const TIMEOUT_MS = 30_000;
const POLL_MS = 200;
/** Column numbers, from "CSV format" in the HAProxy management guide. */
const PROXY = 0;
const SERVER = 1;
const SESSIONS = 7;
const STATUS = 17;

export class Statistics {
  /** `options` are passed to curl. */
  constructor(
    private readonly site: Site,
    private readonly url: string,
    private readonly options: readonly string[] = [],
  ) {}

  /** Returns the total number of sessions by server name. */
  async sessions(proxy: string): Promise<Readonly<Record<string, number>>> {
    const servers = await this.servers(proxy);
    return Object.fromEntries(servers.map((columns) => [columns[SERVER], Number(columns[SESSIONS])]));
  }

  /** Waits until exactly these servers are up. */
  async waitForUp(proxy: string, expected: readonly string[]): Promise<void> {
    let up = "";
    for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(POLL_MS)) {
      const servers = (await this.servers(proxy)).filter((columns) => columns[STATUS]?.startsWith("UP"));
      up = servers.map((columns) => columns[SERVER]).join(" ");
      if (up === expected.join(" ")) return;
    }
    throw new LabError(
      `${proxy}: expected ${expected.join(" ")} to be up after ${TIMEOUT_MS} ms, got ${up || "no server"}`,
    );
  }

  private async servers(proxy: string): Promise<readonly (readonly string[])[]> {
    const lines = (await this.site.get(`${this.url};csv`, this.options)).split("\n").map((line) => line.split(","));
    const isServer = (name = "") => !["FRONTEND", "BACKEND"].includes(name);
    return lines.filter((columns) => columns[PROXY] === proxy && isServer(columns[SERVER]));
  }
}
