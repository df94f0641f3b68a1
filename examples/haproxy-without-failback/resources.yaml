# crm configure load replace resources.yaml
properties:
  # Fail over without a fence device or a witness. As with VRRP, both nodes may hold an address in a network split.
  two-node-mode: availability
  failure-retry-max-delay: 20s # keep retrying a resource that has failed on every node
rsc_defaults:
  resource-stickiness: 100 # keepalived's `nopreempt`: no failback when a node returns
resources:
  # HAProxy runs on both nodes, so a failover only has to move the address.
  proxies:
    clone:
      haproxy:
        agent: ocf:quorate:haproxy
        params: { conf: /etc/haproxy/haproxy.cfg }
        op: { monitor: { interval: 1s, timeout: 10s } }
        # Replaces a check script that runs `systemctl restart haproxy || systemctl stop keepalived`. The first failure
        # moves the address and restarts HAProxy; after a second within ten minutes, it stays stopped on that node.
        meta: { requires: quorum, migration-threshold: 2, failure-timeout: 10min }
  vip:
    agent: ocf:quorate:vip
    params: { ip: 198.18.0.100, cidr_netmask: 24, nic: eth0 }
    meta: { requires: lease }
    op: { monitor: { interval: 1s, timeout: 10s } }
constraints:
  vip-with-haproxy: { colocation: vip, with: proxies, score: INFINITY }
  # An address runs only on a node with a running proxy, and is removed before the proxy stops.
  haproxy-before-vip: { order: [proxies, vip], kind: Mandatory }
