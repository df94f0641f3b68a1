# crm configure load replace resources.yaml
properties:
  # Fail over without a fence device or a witness. As with VRRP, both nodes may hold an address in a network split.
  two-node-mode: availability
  failure-retry-max-delay: 20s # keep retrying a resource that has failed on every node
alerts:
  # Mails `lb1 changed to be MASTER`, like a keepalived notify script, and the outages of vip1.
  mail:
    path: /usr/lib/quorate/alert-agents/mail
    attributes: { service: vip1, smtp_server: 198.18.0.51:2525 }
    recipients: [root@localhost]
resources:
  proxies:
    clone:
      nginx:
        agent: ocf:quorate:nginx
        params: { conf: /etc/nginx/nginx.conf }
        meta: { requires: quorum }
        op: { monitor: { interval: 1s, timeout: 10s } }
  # Maintenance flag: `touch /etc/quorate/down` on a node moves its address to the other node.
  # The command runs as quorate-check, which must be able to enter the directory.
  maintenance:
    clone:
      up:
        agent: ocf:quorate:check
        params: { command: "test ! -e /etc/quorate/down" }
        meta: { requires: quorum }
        op: { monitor: { interval: 1s, timeout: 10s } }
  vip1:
    agent: ocf:quorate:vip
    params: { ip: 198.18.0.100, cidr_netmask: 24, nic: eth0 }
    meta: { requires: lease }
    op: { monitor: { interval: 1s, timeout: 10s } }
  vip2:
    agent: ocf:quorate:vip
    params: { ip: 198.18.0.101, cidr_netmask: 24, nic: eth0 }
    meta: { requires: lease }
    op: { monitor: { interval: 1s, timeout: 10s } }
constraints:
  vip1-with-nginx: { colocation: vip1, with: proxies, score: INFINITY }
  vip2-with-nginx: { colocation: vip2, with: proxies, score: INFINITY }
  # An address runs only on a node with a running proxy, and is removed before the proxy stops.
  nginx-before-vip1: { order: [proxies, vip1], kind: Mandatory }
  nginx-before-vip2: { order: [proxies, vip2], kind: Mandatory }
  vip1-at-home: { location: vip1, node: lb1, score: 100 }
  vip2-at-home: { location: vip2, node: lb2, score: 100 }
  # Like a check script's weight. The score outweighs the preferred node, unless the check fails on both nodes.
  vip1-where-up:
    location: vip1
    rules: [{ score: 200, and: [{ attribute: up, operation: eq, value: 1 }] }]
  vip2-where-up:
    location: vip2
    rules: [{ score: 200, and: [{ attribute: up, operation: eq, value: 1 }] }]
