/** Scenarios for agents of real servers. Each machine has the configuration files in its own /run. */
import type { Machine } from "../../../../lab/namespaces/machine.js";
import { signalProcess } from "../../../../lab/namespaces/processes.js";
import { missing } from "../../../unit/resource-agents/agent-under-test.js";
import { singleUserSkipReason } from "../server-fixtures.js";
import {
  type AgentScenario,
  killByName,
  monitored,
  promotable,
  type ScenarioEnvironment,
  succeeds,
} from "./scenario.js";

const APACHE = `ServerName localhost
Listen 127.0.0.1:8081
PidFile /run/apache/httpd.pid
ErrorLog /run/apache/error.log
LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
LoadModule status_module /usr/lib/apache2/modules/mod_status.so
User nobody
Group nogroup
DocumentRoot /run/apache
<Location "/server-status">
SetHandler server-status
</Location>
`;

const NGINX_TEMP_PATHS = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
const NGINX = `user root;
pid /run/nginx/nginx.pid;
error_log /run/nginx/error.log;
events { worker_connections 64; }
http {
  access_log off;
  ${NGINX_TEMP_PATHS.map((each) => `${each}_temp_path /run/nginx/${each};`).join(" ")}
  server { listen 127.0.0.1:8082; location /status { stub_status; } }
}
`;

const REDIS = `port 6379
bind 0.0.0.0
protected-mode no
dir /run/redis
pidfile /run/redis/redis-server.pid
unixsocket /run/redis/redis.sock
daemonize yes
save ""
`;

/** The agent expects the socket's path on a line of its own. */
const CONNTRACKD = `Sync {
  Mode NOTRACK { }
  UDP {
    IPv4_address 127.0.0.1
    IPv4_Destination_Address 127.0.0.1
    Port 3780
    Interface lo
  }
}
General {
  HashSize 1024
  HashLimit 4096
  LockFile /run/conntrackd.lock
  UNIX {
    Path /run/conntrackd.ctl
  }
  Filter From Userspace { Address Ignore { IPv4_address 127.0.0.1 } }
}
`;

export const SERVER_SCENARIOS: readonly AgentScenario[] = [
  {
    id: "web",
    agent: "ocf:heartbeat:apache",
    skipReason: missing("apache2", "curl") || singleUserSkipReason(),
    resources: () => ({
      web: monitored("ocf:heartbeat:apache", {
        httpd: "/usr/sbin/apache2",
        configfile: "/run/apache/httpd.conf",
        statusurl: "http://127.0.0.1:8081/server-status",
        client: "curl",
      }),
    }),
    prepare: (machine) => writeFileOn(machine, "/run/apache", "httpd.conf", APACHE),
    isWorking: (machine) => succeeds(machine, "curl", "-sf", "http://127.0.0.1:8081/server-status"),
    injectFault: async (machine) => killByName(machine, "apache2"),
  },
  {
    id: "proxy",
    agent: "ocf:heartbeat:nginx",
    skipReason: missing("nginx", "curl"),
    resources: () => ({
      proxy: monitored("ocf:heartbeat:nginx", {
        httpd: "/usr/sbin/nginx",
        configfile: "/run/nginx/nginx.conf",
        status10url: "http://127.0.0.1:8082/status",
        testclient: "curl",
      }),
    }),
    prepare: (machine) => writeFileOn(machine, "/run/nginx", "nginx.conf", NGINX),
    isWorking: (machine) => succeeds(machine, "curl", "-sf", "http://127.0.0.1:8082/status"),
    injectFault: async (machine) => killByName(machine, "nginx"),
  },
  {
    id: "database",
    agent: "ocf:heartbeat:mysql",
    skipReason: missing("mysqld_safe", "mariadbd", "mariadb-install-db"),
    resources: (environment) => ({
      database: monitored("ocf:heartbeat:mysql", {
        binary: "/usr/bin/mysqld_safe",
        config: `${dataDirectory(environment)}.cnf`,
        datadir: dataDirectory(environment),
        log: "/run/mysql/error.log",
        pid: "/run/mysql/mysqld.pid",
        socket: "/run/mysql/mysqld.sock",
        test_user: "root",
      }),
    }),
    setUpOnce: async (machine, environment) => {
      const data = dataDirectory(environment);
      const configuration = `[mysqld]\nskip-networking\ninnodb_log_file_size=8M\ninnodb_buffer_pool_size=16M\n`;
      await machine.runOrFail(["sh", "-c", `cat >"${data}.cnf"`], { input: configuration });
      const options = [`--defaults-file=${data}.cnf`, `--datadir=${data}`, "--user=mysql", "--skip-test-db"];
      await machine.runOrFail(["mariadb-install-db", ...options, "--auth-root-authentication-method=normal"]);
    },
    prepare: (machine) => createOwnedDirectory(machine, "mysql", "/run/mysql"),
    isWorking: (machine) =>
      succeeds(machine, "mariadb", "--no-defaults", "-S", "/run/mysql/mysqld.sock", "-e", "select 1"),
    injectFault: async (machine) => {
      // killByName ignores shell scripts, and this one would restart the server before a monitor notices.
      for (const { name, pid } of machine.processes()) if (name === "mysqld_safe") signalProcess(pid, "SIGKILL");
      killByName(machine, "mariadbd");
    },
  },
  {
    id: "cache",
    agent: "ocf:heartbeat:redis",
    slow: true,
    skipReason: missing("redis-server", "redis-cli"),
    clone: "promotable",
    resources: () =>
      promotable("cache", "ocf:heartbeat:redis", { config: "/run/redis/redis.conf", rundir: "/run/redis" }),
    prepare: async (machine) => {
      await createOwnedDirectory(machine, "redis", "/run/redis");
      await writeFileOn(machine, "/run/redis", "redis.conf", REDIS);
    },
    isWorking: async (machine, { promoted }) =>
      (await machine.run(["redis-cli", "info", "replication"])).stdout.includes(
        promoted ? "role:master" : "link_status:up",
      ),
    injectFault: async (machine) => killByName(machine, "redis-server"),
  },
  {
    id: "tracker",
    agent: "ocf:heartbeat:conntrackd",
    skipReason: missing("conntrackd"),
    clone: "promotable",
    resources: () => promotable("tracker", "ocf:heartbeat:conntrackd", { config: "/run/conntrackd/conntrackd.conf" }),
    prepare: (machine) => writeFileOn(machine, "/run/conntrackd", "conntrackd.conf", CONNTRACKD),
    isWorking: (machine) => succeeds(machine, "conntrackd", "-C", "/run/conntrackd/conntrackd.conf", "-s"),
    // Not SIGKILL: that leaves the socket behind, so the agent would consider conntrackd running and never stop it.
    injectFault: (machine) => machine.runOrFail(["conntrackd", "-C", "/run/conntrackd/conntrackd.conf", "-k"]),
  },
  {
    id: "program",
    agent: "ocf:heartbeat:anything",
    skipReason: false,
    resources: () => ({
      program: monitored("ocf:heartbeat:anything", {
        binfile: "/usr/bin/tail",
        cmdline_options: "-f /dev/null",
        pidfile: "/run/program.pid",
      }),
    }),
    isWorking: async (machine) => machine.processes().some(({ command }) => command.endsWith("tail -f /dev/null")),
    injectFault: async (machine) => killByName(machine, "tail"),
  },
];

async function writeFileOn(machine: Machine, directory: string, name: string, text: string): Promise<void> {
  await machine.runOrFail(["sh", "-c", `mkdir -p ${directory} && cat >${directory}/${name}`], { input: text });
}

async function createOwnedDirectory(machine: Machine, user: string, directory: string): Promise<void> {
  await machine.runOrFail(["install", "-d", "-o", user, directory]);
}

function dataDirectory({ directory }: ScenarioEnvironment): string {
  return `${directory}/mysql`;
}
