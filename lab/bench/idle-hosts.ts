/** The hosts of the benchmark `idle`: Debian's defaults, NetworkManager and BIND, and one service of each kind. */
import type { SystemdCluster } from "../systemd/cluster.js";
import type { SystemdNode } from "../systemd/node.js";

/** The user's servers by name, with their ports. Each is an nginx of its own, which logs to /var/log/NAME.log. */
export const SERVERS = { "haproxy-backend": 9001, "nginx-backend": 9002, checked: 9003, unit: 9004 } as const;

/** Five addresses, of which one is IPv6. */
const SETUPS = [
  "load-balancer --name haproxy --proxy haproxy --vip 198.18.0.100 --vip 2001:2::100",
  "load-balancer --name nginx --proxy nginx --vip 198.18.0.101",
  `address --vip 198.18.0.102 --check http://127.0.0.1:${SERVERS.checked}/`,
  `service --unit unit --vip 198.18.0.103 --check http://127.0.0.1:${SERVERS.unit}/`,
];

const DISK = "[Unit]\nPartOf=unit.service\n[Mount]\nWhat=tmpfs\nWhere=/srv\nType=tmpfs\n";

/** Prepares a host, with or without Quorate. `backend` is the address of the host that runs the proxies' backends. */
export async function prepareHost(node: SystemdNode, backend: string): Promise<void> {
  const { address } = node.machine;
  for (const [name, port] of Object.entries(SERVERS)) {
    await node.writeFile(`/etc/${name}.conf`, serverConfiguration(name, port));
    const needs = name === "unit" ? "[Unit]\nRequires=srv.mount\nAfter=srv.mount\n" : "";
    const service = `[Service]\nExecStart=/usr/sbin/nginx -c /etc/${name}.conf\n`;
    await node.writeFile(`/etc/systemd/system/${name}.service`, needs + service);
  }
  await node.writeFile("/etc/systemd/system/srv.mount", DISK);
  await node.sh(
    "cat >>/etc/haproxy/haproxy.cfg",
    `frontend site\n  bind :::80 v4v6\n  bind :::443 v4v6 ssl crt /etc/haproxy/site.pem\n  default_backend site
backend site\n  server web ${backend}:${SERVERS["haproxy-backend"]} check\n`,
  );
  await node.writeFile(
    "/etc/nginx/sites-available/default",
    `server { listen 8080; location / { proxy_pass http://${backend}:${SERVERS["nginx-backend"]}; } }\n`,
  );
  // The lab has no route to the root servers, and BIND would log its attempts to reach them.
  await node.writeFile(
    "/etc/bind/named.conf.options",
    'options { directory "/var/cache/bind"; dnssec-validation no; };\n',
  );
  await node.sh(`
    test -e /lab/site.pem || openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=site.example -days 90 \\
      -addext subjectAltName=DNS:site.example -keyout - >/lab/site.pem
    install -m 600 /lab/site.pem /etc/haproxy
    : >/etc/network/interfaces
    systemctl daemon-reload
    systemctl start NetworkManager
    nmcli connection add type ethernet con-name lan ifname eth0 ip4 ${address}/24 ip6 2001:2::${address.split(".")[3]}/64
    nmcli device set eth0 managed yes
    nmcli connection up lan
    systemctl restart haproxy nginx named checked`);
}

/** Forms the cluster, and sets up all services on the first node. */
export async function setUpCluster(cluster: SystemdCluster, tokenMs: number): Promise<void> {
  const isPair = cluster.nodes.length === 2;
  await (isPair ? cluster.form(tokenMs) : cluster.setUp(tokenMs));
  for (const setup of SETUPS) {
    const waiver = isPair && setup.startsWith("service") ? "--may-run-twice" : "";
    await cluster.node("lb1").sh(`crm setup ${setup} ${waiver} --prefer lb1 --yes`);
  }
  await cluster.waitUntilSettled();
}

function serverConfiguration(name: string, port: number): string {
  return `daemon off; pid /run/${name}.pid; events {}
http { access_log /var/log/${name}.log; server { listen ${port}; location / { return 200; } } }\n`;
}
