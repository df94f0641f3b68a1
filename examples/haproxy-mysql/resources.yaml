# crm configure load replace resources.yaml
properties:
  # Fail over without a fence device or a witness. As with VRRP, both nodes may hold an address in a network split.
  two-node-mode: availability
  failure-retry-max-delay: 20s # keep retrying a resource that has failed on every node
alerts:
  # keepalived's `notify /etc/haproxy/notify`
  notify:
    path: /usr/lib/quorate/alert-agents/notify
    select: [resources]
    attributes: { service: vip, any: /etc/haproxy/notify }
rsc_defaults:
  resource-stickiness: 100
resources:
  proxies:
    clone:
      haproxy:
        agent: ocf:quorate:haproxy
        params: { conf: /etc/haproxy/haproxy.cfg }
        meta: { requires: quorum }
        op: { monitor: { interval: 1s, timeout: 10s } }
  # After a planned move, open sessions continue through the old node for up to five minutes.
  vip:
    agent: ocf:quorate:vip
    params: { ip: 198.18.0.100, cidr_netmask: 24, nic: eth0, drain_timeout: 300 }
    meta: { requires: lease }
    op: { monitor: { interval: 1s, timeout: 10s } }
constraints:
  vip-with-haproxy: { colocation: vip, with: proxies, score: INFINITY }
  # An address runs only on a node with a running proxy, and is removed before the proxy stops.
  haproxy-before-vip: { order: [proxies, vip], kind: Mandatory }
