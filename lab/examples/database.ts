/** MariaDB on machines of the lab that replicate each other, and a client's session with whichever a proxy gives it. */
import type { ChildProcess } from "node:child_process";
import { createInterface, type Interface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Machine } from "../namespaces/machine.js";

const PATIENCE_MS = 30_000;
/** Where clients on the machine look for it. */
const SOCKET = "/run/mysqld/mysqld.sock";
const OPTIONS = [
  "--no-defaults",
  "--log-bin=binlog",
  "--log-slave-updates",
  "--innodb-log-file-size=8M",
  "--innodb-buffer-pool-size=16M",
];
const USERS = `CREATE USER app@'%' IDENTIFIED BY 'app'; GRANT ALL ON shop.* TO app@'%';
CREATE USER copy@'%' IDENTIFIED BY 'copy'; GRANT REPLICATION SLAVE ON *.* TO copy@'%';
CREATE USER 'check'@'%'; CREATE DATABASE shop; CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what TEXT); RESET MASTER;`;

/** Resolves when it takes connections. `number`: its own among those that replicate each other, from 1. */
export async function startDatabase(machine: Machine, number: number): Promise<void> {
  const data = `${machine.disk}/mysql`;
  // All machines have the host's /tmp, and count their processes alike, after which MariaDB names its files there.
  const temporary = `${machine.disk}/tmp`;
  await machine.runOrFail(["mkdir", temporary, "/run/mysqld"]);
  const place = [`--datadir=${data}`, `--tmpdir=${temporary}`, "--user=root"];
  const install = ["--no-defaults", ...place, "--skip-test-db"];
  await machine.runOrFail(["mariadb-install-db", ...install, "--auth-root-authentication-method=normal"]);
  const own = [...place, `--socket=${SOCKET}`, "--pid-file=/run/mysqld/mysqld.pid"];
  const ids = [`--server-id=${number}`, `--auto-increment-offset=${number}`, "--auto-increment-increment=2"];
  machine.spawn(["mariadbd", ...OPTIONS, ...own, ...ids], "ignore");
  const deadline = monotonicMs() + PATIENCE_MS;
  while ((await machine.run(sql("SELECT 1"))).code !== 0) {
    if (monotonicMs() > deadline) throw new LabError(`MariaDB does not answer on ${machine.name}: see ${data}/*.err`);
    await delay(100);
  }
  await machine.runOrFail(sql(USERS));
}

/** Each takes over what the other one is told. */
export async function replicate(one: Machine, other: Machine): Promise<void> {
  for (const [machine, source] of [
    [one, other],
    [other, one],
  ] as const) {
    const from = `MASTER_HOST='${source.address}', MASTER_USER='copy', MASTER_PASSWORD='copy', MASTER_USE_GTID=slave_pos`;
    await machine.runOrFail(sql(`CHANGE MASTER TO ${from}; START SLAVE`));
  }
}

function sql(statement: string): string[] {
  return ["mariadb", "--no-defaults", `--socket=${SOCKET}`, "--user=root", "--batch", `--execute=${statement}`];
}

/** One connection of an application, which it opens again when it breaks. */
export class Session {
  private readonly lines: AsyncIterator<string>;

  private constructor(
    private readonly child: ChildProcess,
    lines: Interface,
  ) {
    this.lines = lines[Symbol.asyncIterator]();
  }

  static open(machine: Machine, host: string, port: number): Session {
    const how = ["--no-defaults", "--batch", "--skip-column-names", "--unbuffered", "--force", "--reconnect"];
    const whom = [`--host=${host}`, `--port=${port}`, "--user=app", "--password=app", "shop"];
    const child = machine.spawn(["mariadb", ...how, ...whom], ["pipe", "pipe", "ignore"]);
    if (!child.stdout) throw new LabError("mariadb has no standard output");
    return new Session(child, createInterface({ input: child.stdout }));
  }

  /** The first line of the answer. */
  async ask(statement: string): Promise<string> {
    this.child.stdin?.write(`${statement};\n`);
    const line = await Promise.race([this.lines.next(), delay(PATIENCE_MS, undefined, { ref: false })]);
    if (!line || line.done) throw new LabError(`no answer to ${statement}`);
    return line.value;
  }

  close(): void {
    this.child.stdin?.end();
  }
}
