/** The metadata of haproxy, nginx, httpd and lvs. */
import { type AgentDescription, actions, parameter } from "../description.js";

const conf = (path: string, text: string) => parameter(["conf", "string", path], "Configuration", text);
const binary = (name: string, text = `The ${name} program: a name in PATH or an absolute path.`) =>
  parameter(["binary", "string", name], "Program", text);
const pidFile = (type: string, text: string) =>
  parameter(
    ["pidfile", "string", type && `$HA_RSCTMP/${type}-$OCF_RESOURCE_INSTANCE.pid`, "unique"],
    "Pid file",
    type === "lvs" ? text : `${text} Only for a direct start: a unit has its own.`,
  );
const url = (text: string) => parameter(["url", "string", "", "reloadable"], "URL to monitor", text);
const backendWait = (text: string) => parameter(["backend_wait", "time", "5", "reloadable"], "Backend wait time", text);

const UNLOADED_CHANGES = `Saving a file loads nothing. The monitor reports the files that have changed since the last start or reload, and
whether they are valid, in the node attribute unloaded-files.RESOURCE. Invalid files also degrade the resource.`;

const maxOldWorkers = (byDefault: string) =>
  parameter(
    ["max_old_workers", "integer", byDefault, "reloadable"],
    "Maximum old workers",
    `The maximum number of workers that may still be draining connections after reloads. Beyond this limit the oldest
are terminated, which closes their connections.`,
  );

const unit = (names: string) =>
  parameter(
    ["unit", "string", ""],
    "systemd unit",
    `The unit that runs the server on a node with systemd. The default is ${names}, unless that is missing,
or conf or binary name another instance. In those cases, and with 'none', the agent starts the server directly. A node
on which the unit is masked does not start the server.`,
  );

const ACTIONS = actions(5, "ready", "reload", "reload-agent");

const MIGRATION = [
  { name: "migrate_to", timeout: 5 },
  { name: "migrate_from", timeout: 20 },
];

export const HAPROXY_DESCRIPTION: AgentDescription = {
  type: "haproxy",
  summary: "HAProxy load balancer",
  description: `Runs HAProxy in its systemd unit, and adopts a unit that is already running. 'systemctl reload' and 'systemctl restart'
keep working. Without a unit, the agent starts HAProxy directly, in master-worker mode. If such a start fails, it is
repeated with the last good configuration: the last one that has served on this node.

${UNLOADED_CHANGES}

A reload validates the files first, and refuses no connection. To avoid losing
requests on keep-alive connections, add 'option idle-close-on-response' to the defaults section.

OCF_CHECK_LEVEL sets the monitor depth: 0 checks the process, 10 also queries the stats socket, and 20 (the default)
also requires a status below 400 from the url parameter, if set. Unhealthy backends and another process on one of HAProxy's
ports degrade the resource, but do not fail it.

The node attributes servers-up.RESOURCE.BACKEND and servers-down.RESOURCE.BACKEND count
each backend's available and unavailable (down, in maintenance or draining) servers, without the spare slots of a
server-template. crm_mon displays them. The attributes
servers.RESOURCE.BACKEND describe each server for 'crm backend'. Neither needs a stats socket.`,
  parameters: [
    conf("/etc/haproxy/haproxy.cfg", "The configuration file, or a directory whose *.cfg files HAProxy reads."),
    binary("haproxy"),
    pidFile("haproxy", "Where HAProxy's master process writes its pid."),
    parameter(
      ["stats_socket", "string", "", "reloadable"],
      "Stats socket",
      `The Unix socket to query for the state of HAProxy and its servers. Defaults to the first Unix socket in a 'stats
socket' line of the configuration. Without one, only the URL shows that HAProxy hangs.`,
    ),
    url(`A URL served by the proxy. The resource is degraded unless it responds within one second with a status below 400, and
fails if HAProxy itself does not respond. In TCP mode, telling the two apart needs a stats socket.`),
    parameter(
      ["server_states", "string", "", "reloadable"],
      "Server states",
      `Maintained by 'crm backend'. A list of BACKEND/SERVER=drain, BACKEND/SERVER=maint and BACKEND/SERVER=WEIGHT. A
change is applied without reloading HAProxy, and again after every start and reload.`,
    ),
    backendWait(`Seconds that start waits for any server to pass its first health check, so that an address does not move to a
proxy without backends. Start succeeds even if the time runs out, and does not wait if no server has a health check. 0
disables the wait.`),
    maxOldWorkers("4"),
    unit("haproxy.service"),
  ],
  actions: [...ACTIONS, ...MIGRATION],
};

export const NGINX_DESCRIPTION: AgentDescription = {
  type: "nginx",
  summary: "nginx web server",
  description: `Runs nginx in its systemd unit, and adopts a unit that is already running. Without a unit, the agent starts nginx
directly. If such a start fails, it is repeated with the last good configuration: the last one that has served on this node.

${UNLOADED_CHANGES}

A reload validates the files first, and refuses no connection. nginx closes idle keep-alive connections on reload,
so those clients must reconnect.

OCF_CHECK_LEVEL sets the monitor depth: 0 checks the process, 10 also requires any response from the url parameter, if
set, and 20 (the default) requires a status below 400. Unhealthy backends and another process on one of nginx's ports
degrade the resource, but do not fail it.`,
  parameters: [
    conf("/etc/nginx/nginx.conf", "Absolute path of the main configuration file."),
    binary("nginx"),
    pidFile(
      "",
      `The file to which the nginx master process writes its pid. Defaults to the 'pid' directive. Without one,
the instance with nginx's built-in configuration file uses the built-in pid file, and any other a file chosen by the agent.`,
    ),
    url(`A URL that must respond within one second with a status below 400. If nginx is a proxy and still responds by
itself, the resource is only degraded. If unset, only the process is monitored.`),
    backendWait(`Seconds that start waits for the URL to return a status below 400, so that an address does not move to a proxy
without backends. Start succeeds even if the time runs out, and does not wait if url is unset. 0 disables the wait.`),
    maxOldWorkers("32"),
    unit("nginx.service"),
  ],
  actions: [...ACTIONS, ...MIGRATION],
};

export const HTTPD_DESCRIPTION: AgentDescription = {
  type: "httpd",
  summary: "Apache web server",
  description: `Runs Apache (apache2 or httpd). Validates the configuration on start and reload, monitors the process and
optionally a URL, and reloads and stops gracefully.

${UNLOADED_CHANGES}

Apache runs in its systemd unit, and a unit that is already running is adopted. Without a unit, the agent starts Apache
directly. If such a start fails, it is repeated with the last good configuration: the last one that has served on this
node. That, unhealthy backends, and another process on one of Apache's ports degrade the resource, but do not fail it.`,
  parameters: [
    conf(
      "",
      "Absolute path of the main configuration file. Default: /etc/apache2/apache2.conf, or else /etc/httpd/conf/httpd.conf.",
    ),
    binary("", "The Apache program: a name in PATH or an absolute path. Default: apache2, or else httpd."),
    parameter(
      ["envfile", "string", "/etc/apache2/envvars"],
      "Environment file",
      "A shell file to source before running Apache, if it exists. Debian's configuration needs its variables.",
    ),
    pidFile("httpd", "The file to which Apache writes its pid. Overrides PidFile in the configuration."),
    url(`A URL that must respond within one second. With OCF_CHECK_LEVEL 20 (the default) the status must be below 400,
with 10 any status is accepted, and with 0 no request is made. If Apache is a proxy and still responds by itself, the
resource is only degraded. If unset, only the process is monitored.`),
    unit("apache2.service or httpd.service"),
  ],
  actions: [...ACTIONS.map((action) => (action.interval ? { ...action, timeout: 10 } : action)), ...MIGRATION],
};

export const LVS_DESCRIPTION: AgentDescription = {
  type: "lvs",
  summary: "Linux Virtual Server (IPVS) load balancer",
  description: `Runs 'keepalived --check', which puts the virtual_server blocks of its configuration into the kernel's IPVS table,
and removes real servers that fail their health checks. VRRP instances in the file are ignored. Run the resource as a
clone. With 'lvs_sync_daemon INTERFACE' in global_defs, established connections survive a failover.

${UNLOADED_CHANGES}

A reload validates the files first, and closes no connection. If they are invalid, the last good configuration stays in
use, even across restarts.

The monitor fails if keepalived has exited or a virtual server is missing from the kernel's table. An enabled
keepalived.service degrades the resource.

The node attributes servers-up.RESOURCE.BACKEND and servers-down.RESOURCE.BACKEND count the real servers of each virtual
server, and servers.RESOURCE.BACKEND describes them for 'crm backend list'.`,
  parameters: [
    conf(
      "/etc/keepalived/lvs.conf",
      `Absolute path of a file in the format of keepalived.conf(5). A line that begins with @NODE applies only to the
cluster node of that name.`,
    ),
    binary("keepalived"),
    pidFile("lvs", "Where keepalived's main process writes its pid."),
    backendWait(`Seconds that start waits for any real server to enter the kernel's table. With the keyword 'alpha', a server does so
only after its first health check. Start succeeds even if the time runs out. 0 disables the wait.`),
    parameter(
      ["unit", "string", "keepalived.service", "reloadable"],
      "Competing systemd unit",
      "The resource is degraded while this unit is enabled or active. 'none' ignores it.",
    ),
  ],
  // keepalived has no connections of its own to drain, so it does not migrate.
  actions: ACTIONS,
};
