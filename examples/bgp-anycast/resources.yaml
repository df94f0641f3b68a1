# crm configure load replace resources.yaml
properties:
  timing: fast # the cluster notices a lost node before BFD does
  failure-retry-max-delay: 20s # keep retrying a resource that has failed on every node
rsc_defaults:
  resource-stickiness: 100
resources:
  proxies:
    clone:
      haproxy:
        agent: ocf:quorate:haproxy
        params: { conf: /etc/haproxy/haproxy.cfg }
        op: { monitor: { interval: 1s, timeout: 10s } }
        meta: { requires: quorum, migration-threshold: 2, failure-timeout: 10min }
  # Active-active: every node announces this address, and the router spreads the connections over them.
  anycast:
    meta: { interleave: true } # each instance depends only on the proxy of its own node
    clone:
      anycast-ip:
        agent: ocf:quorate:routed-vip
        params: { ip: 198.19.0.100 }
        meta: { requires: lease }
        op: { monitor: { interval: 2s, timeout: 10s } }
  # Active-passive: one node announces this address, and it fails over between the subnets.
  vip:
    agent: ocf:quorate:routed-vip
    params: { ip: 198.19.0.101 }
    meta: { requires: lease }
    op: { monitor: { interval: 2s, timeout: 10s } }
constraints:
  # A node announces an address only while its proxy runs, and withdraws it before the proxy stops.
  anycast-with-haproxy: { colocation: anycast, with: proxies, score: INFINITY }
  haproxy-before-anycast: { order: [proxies, anycast], kind: Mandatory }
  vip-with-haproxy: { colocation: vip, with: proxies, score: INFINITY }
  haproxy-before-vip: { order: [proxies, vip], kind: Mandatory }
