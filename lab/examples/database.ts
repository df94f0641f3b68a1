/** MariaDB servers that replicate from each other, and a client session through a proxy. */
import type { ChildProcess } from "node:child_process";
import { createInterface, type Interface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Machine } from "../namespaces/machine.js";

const TIMEOUT_MS = 30_000;
/** The default socket path of MariaDB clients. */
const SOCKET = "/run/mysqld/mysqld.sock";
const OPTIONS = [
  "--no-defaults",
  "--log-bin=binlog",
  "--log-slave-updates",
  "--innodb-log-file-size=8M",
  "--innodb-buffer-pool-size=16M",
];
const SETUP_SQL = `CREATE USER app@'%' IDENTIFIED BY 'app'; GRANT ALL ON shop.* TO app@'%';
CREATE USER copy@'%' IDENTIFIED BY 'copy'; GRANT REPLICATION SLAVE ON *.* TO copy@'%';
CREATE USER 'check'@'%'; CREATE DATABASE shop; CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what TEXT); RESET MASTER;`;

/** Resolves when the server accepts connections. `serverId` starts at 1. */
export async function startDatabase(machine: Machine, serverId: number): Promise<void> {
  const data = `${machine.disk}/mysql`;
  // MariaDB names temporary files by pid. Lab machines share /tmp and reuse pids, so the names would collide.
  const temporary = `${machine.disk}/tmp`;
  await machine.runOrFail(["mkdir", temporary, "/run/mysqld"]);
  const paths = [`--datadir=${data}`, `--tmpdir=${temporary}`, "--user=root"];
  const install = ["--no-defaults", ...paths, "--skip-test-db"];
  await machine.runOrFail(["mariadb-install-db", ...install, "--auth-root-authentication-method=normal"]);
  const serverPaths = [...paths, `--socket=${SOCKET}`, "--pid-file=/run/mysqld/mysqld.pid"];
  const ids = [`--server-id=${serverId}`, `--auto-increment-offset=${serverId}`, "--auto-increment-increment=2"];
  machine.spawn(["mariadbd", ...OPTIONS, ...serverPaths, ...ids], "ignore");
  const deadline = monotonicMs() + TIMEOUT_MS;
  while ((await machine.run(sqlCommand("SELECT 1"))).code !== 0) {
    if (monotonicMs() > deadline) throw new LabError(`MariaDB does not answer on ${machine.name}: see ${data}/*.err`);
    await delay(100);
  }
  await machine.runOrFail(sqlCommand(SETUP_SQL));
}

/** Sets up replication in both directions. */
export async function replicate(first: Machine, second: Machine): Promise<void> {
  for (const [machine, source] of [
    [first, second],
    [second, first],
  ] as const) {
    const sourceOptions = `MASTER_HOST='${source.address}', MASTER_USER='copy', MASTER_PASSWORD='copy', MASTER_USE_GTID=slave_pos`;
    await machine.runOrFail(sqlCommand(`CHANGE MASTER TO ${sourceOptions}; START SLAVE`));
  }
}

function sqlCommand(statement: string): string[] {
  return ["mariadb", "--no-defaults", `--socket=${SOCKET}`, "--user=root", "--batch", `--execute=${statement}`];
}

/** One client connection, which reconnects when it breaks. */
export class Session {
  private readonly lines: AsyncIterator<string>;

  private constructor(
    private readonly child: ChildProcess,
    lines: Interface,
  ) {
    this.lines = lines[Symbol.asyncIterator]();
  }

  static open(machine: Machine, host: string, port: number): Session {
    const options = ["--no-defaults", "--batch", "--skip-column-names", "--unbuffered", "--force", "--reconnect"];
    const target = [`--host=${host}`, `--port=${port}`, "--user=app", "--password=app", "shop"];
    const child = machine.spawn(["mariadb", ...options, ...target], ["pipe", "pipe", "ignore"]);
    if (!child.stdout) throw new LabError("mariadb has no standard output");
    return new Session(child, createInterface({ input: child.stdout }));
  }

  /** Runs a statement and returns the first line of the result. */
  async query(statement: string): Promise<string> {
    this.child.stdin?.write(`${statement};\n`);
    const line = await Promise.race([this.lines.next(), delay(TIMEOUT_MS, undefined, { ref: false })]);
    if (!line || line.done) throw new LabError(`no response to ${statement}`);
    return line.value;
  }

  close(): void {
    this.child.stdin?.end();
  }
}
