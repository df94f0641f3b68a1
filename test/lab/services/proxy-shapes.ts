/** The configurations of proxy-shapes.test.ts. */
import { SITE_ADDRESS } from "../../../lab/services/site.js";

/** The addresses of the machines, and the path of a certificate. */
type SiteFacts = Readonly<Record<"web1" | "web2" | "client" | "certificate", string>>;

export interface ProxyShape {
  readonly title: string;
  /** The default is HAProxy. */
  readonly proxy?: "haproxy" | "nginx";
  readonly configuration: (site: SiteFacts) => string;
  /** The nftables table `inet site` of every node. */
  readonly firewall?: (site: SiteFacts) => string;
  /** The arguments of the one `crm` command that the set-up names. */
  readonly setting?: string;
  /** The expected replies, by the arguments of curl. The default is a plain request to port 80. */
  readonly requests?: Readonly<Record<string, RegExp>>;
  /** What `crm_mon -s` says when the servers are lost, for the shapes that could hide that. */
  readonly alarm?: RegExp;
}

const WITHOUT_SOCKET = `global
  maxconn 500
defaults
  mode http
  timeout connect 5s
  timeout check 5s
  timeout client 30s
  timeout server 30s`;
const WITH_SOCKET = WITHOUT_SOCKET.replace("global", "global\n  stats socket /run/haproxy.sock mode 600 level admin");

function servers({ web1, web2 }: SiteFacts): string {
  return `server web1 ${web1}:8080 check\n  server web2 ${web2}:8080 check`;
}

export const SHAPES: readonly ProxyShape[] = [
  {
    title: "Patroni's layout with ports for the primary and the replicas",
    configuration: (site) => `${WITH_SOCKET}
listen stats
  bind :7000
  stats enable
  stats uri /
listen primary
  mode tcp
  bind :5000
  option httpchk GET /health
  default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
  ${servers(site)}
listen replicas
  mode tcp
  bind :5001
  option httpchk GET /health
  http-check expect status 503
  ${servers(site)}`,
    setting: "backend expect primary,replicas one",
    requests: { [`${SITE_ADDRESS}:5000`]: /^web1/, [`${SITE_ADDRESS}:5001`]: /^web2/ },
    alarm: /CRIT.*no server up: lb-proxy.primary/,
  },
  {
    title: "a site with a backend for certbot",
    configuration: (site) => `${WITH_SOCKET}
listen site
  bind :80
  use_backend certbot if { path_beg /.well-known/acme-challenge/ }
  ${servers(site)}
backend certbot
  server certbot 127.0.0.1:8888 check`,
    setting: "backend expect certbot optional",
  },
  {
    title: "discovery through SRV and A records with spare slots",
    configuration: ({ web1 }) => `${WITHOUT_SOCKET}
  default-server resolvers dns resolve-prefer ipv4 init-addr none check
resolvers dns
  nameserver one ${web1}:53
listen site
  bind :80
  use_backend api if { path_beg /api }
  server-template app 5 _app._tcp.test
backend api
  server-template api 4 app.test:8080`,
    requests: { [SITE_ADDRESS]: /^web/, [`${SITE_ADDRESS}/api`]: /^web/ },
    alarm: /CRIT.*no server up: lb-proxy.site/,
  },
  {
    title: "a site with a maintenance page",
    configuration: (site) => `${WITHOUT_SOCKET}
listen site
  bind :80
  ${servers(site)}
  server sorry 127.0.0.1:8081 backup
frontend sorry
  bind 127.0.0.1:8081
  http-request return status 503 content-type text/plain string "Back soon"`,
    alarm: /CRIT.*only backup servers up: lb-proxy.site/,
  },
  {
    title: "a site whose firewall admits only clients",
    configuration: (site) => `${WITH_SOCKET}
listen site
  bind :80
  ${servers(site)}`,
    firewall: ({ client }) => `add table inet site
add chain inet site input { type filter hook input priority 0; }
add rule inet site input tcp dport 80 ip saddr != ${client} drop`,
  },
  {
    title: "TLS termination with a redirect from port 80",
    configuration: (site) => `${WITH_SOCKET}
frontend plain
  bind :80
  default_backend redirect
backend redirect
  http-request redirect scheme https
listen site
  bind :443 ssl crt ${site.certificate} alpn h2,http/1.1
  ${servers(site)}`,
    requests: { [`--insecure --location ${SITE_ADDRESS}`]: /^web/ },
  },
  {
    title: "a listener that requires the PROXY protocol",
    configuration: (site) => `${WITH_SOCKET}
listen edge
  mode tcp
  bind :80 accept-proxy
  server inner abns@site send-proxy-v2 check
listen site
  bind abns@site accept-proxy
  option forwardfor
  ${servers(site)}`,
    requests: { [`--haproxy-protocol ${SITE_ADDRESS}`]: /^web/ },
  },
  {
    title: "routing by host, with a retired backend and no default one,",
    configuration: ({ web1, web2 }) => `${WITH_SOCKET}
frontend hosts
  bind :80
  use_backend shop if { hdr(host) shop.test }
  use_backend blog if { hdr(host) blog.test }
backend shop
  server web1 ${web1}:8080 check
  server-template spare 3 0.0.0.0:8080 check disabled
backend blog
  server web2 ${web2}:8080 check
backend retired
  server old ${web2}:8079 check disabled`,
    requests: { [`-H Host:shop.test ${SITE_ADDRESS}`]: /^web1/, [`-H Host:blog.test ${SITE_ADDRESS}`]: /^web2/ },
  },
  {
    title: "an active/passive database in TCP mode that has failed over to its backup",
    configuration: ({ web1, web2 }) => `${WITH_SOCKET}
listen db
  mode tcp
  bind :3306
  option httpchk GET /health
  server first ${web2}:8080 check
  server second ${web1}:8080 check backup`,
    setting: "backend expect db one",
    requests: { [`${SITE_ADDRESS}:3306`]: /^web1/ },
  },
  {
    title: "nginx with an upstream group",
    proxy: "nginx",
    configuration: ({ web1, web2 }) => `pid /run/nginx.pid;
error_log /run/nginx.log;
events {}
http {
  access_log off;
  upstream app { server ${web1}:8080; server ${web2}:8080; }
  server { listen 80; location / { proxy_pass http://app; } }
}`,
    setting: "setup load-balancer --name lb --check TARGET",
    alarm: /CRIT.*failing check/,
  },
];
