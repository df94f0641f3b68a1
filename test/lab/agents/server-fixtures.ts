/**
 * Minimal server configurations for agent tests. Each server answers GET / with a given body, on its own loopback port.
 * A broken configuration contains the directive `bogus`.
 */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { AgentUnderTest, missing } from "../../unit/resource-agents/agent-under-test.js";

export interface ServerKind {
  readonly agent: string;
  /** Why the server cannot run on this machine, or false. */
  readonly skipReason: string | false;
  readonly configuration: (directory: string, port: number, body: string) => string;
  /** The number of workers that the server starts with. */
  readonly workerCount: number;
  /** The endpoint that the monitor queries in addition to checking the process. */
  readonly healthCheck: "stats socket" | "url";
  /** False if the server exits when it cannot apply a valid configuration. */
  readonly survivesFailedReload: boolean;
}

const haproxy: ServerKind = {
  agent: "haproxy",
  skipReason: missing("haproxy"),
  workerCount: 1,
  healthCheck: "stats socket",
  survivesFailedReload: true,
  configuration: (directory, port, body) => `global
  stats socket ${directory}/stats.sock mode 600
defaults
  mode http
  timeout connect 1s
  timeout client 60s
  timeout server 60s
frontend web
  bind 127.0.0.1:${port}
  http-request return status 200 content-type text/plain string ${body}
`,
};

const NGINX_TEMP_PATHS = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];

const nginx: ServerKind = {
  agent: "nginx",
  skipReason: missing("nginx"),
  workerCount: 1,
  healthCheck: "url",
  survivesFailedReload: true,
  configuration: (directory, port, body) => `user root;
pid ${directory}/nginx.pid;
error_log ${directory}/error.log;
events { worker_connections 64; }
http {
  access_log off;
  ${NGINX_TEMP_PATHS.map((each) => `${each}_temp_path ${directory}/${each};`).join(" ")}
  server { listen 127.0.0.1:${port}; location / { return 200 ${body}; } }
}
`,
};

/** A skip reason if the user namespace has only root. Apache needs another user to drop its privileges to. */
export function singleUserSkipReason(): string | false {
  const users = Number(readFileSync("/proc/self/uid_map", "utf8").trim().split(/\s+/)[2]);
  return users === 1 && "Apache does not run in a user namespace that has only root";
}

const httpd: ServerKind = {
  agent: "httpd",
  skipReason: missing("apache2") || singleUserSkipReason(),
  workerCount: 3,
  healthCheck: "url",
  survivesFailedReload: false,
  configuration: (directory, port, body) => {
    mkdirSync(join(directory, body), { recursive: true });
    writeFileSync(join(directory, body, "index.html"), body);
    return `ServerName localhost
Listen 127.0.0.1:${port}
ErrorLog ${directory}/error.log
LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
LoadModule dir_module /usr/lib/apache2/modules/mod_dir.so
StartServers 3
User nobody
Group nogroup
DocumentRoot ${directory}/${body}
DirectoryIndex index.html
`;
  },
};

export const SERVERS: readonly ServerKind[] = [haproxy, nginx, httpd];

let lastPort = 18080;

export class ServerUnderTest extends AgentUnderTest {
  readonly port = ++lastPort;
  readonly conf: string;

  constructor(readonly kind: ServerKind) {
    super(kind.agent);
    chmodSync(this.directory, 0o755);
    this.conf = join(this.directory, "server.conf");
    this.configure("first");
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}/`;
  }

  override environment(params: Readonly<Record<string, string>> = {}): Record<string, string> {
    const url = this.kind.healthCheck === "url" ? { url: this.url } : undefined;
    const environment = super.environment({ conf: this.conf, ...url, ...params });
    return { ...environment, QUORATE_KEEP: join(this.directory, "keep") };
  }

  configure(body: string): void {
    writeFileSync(this.conf, this.kind.configuration(this.directory, this.port, body));
  }

  breakConfiguration(): void {
    writeFileSync(this.conf, `${this.kind.configuration(this.directory, this.port, "broken")}bogus\n`);
  }
}
