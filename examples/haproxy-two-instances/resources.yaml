# crm configure load replace resources.yaml
properties:
  # Fail over without a fence device or a witness. As with VRRP, both nodes may hold an address in a network split.
  two-node-mode: availability
  failure-retry-max-delay: 20s # keep retrying a resource that has failed on every node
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
  # Like keepalived's `preempt_delay`: a node gets its address back after it has been up for `rise` intervals. The delay
  # here is 5 s, for demonstration; `rise: 30` and `interval: 10s` give the usual 300 s.
  uptime:
    clone:
      steady:
        agent: ocf:quorate:check
        params: { command: "true", rise: 5, timer: true }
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
  vip1-with-haproxy: { colocation: vip1, with: proxies, score: INFINITY }
  vip2-with-haproxy: { colocation: vip2, with: proxies, score: INFINITY }
  # An address runs only on a node with a running proxy, and is removed before the proxy stops.
  haproxy-before-vip1: { order: [proxies, vip1], kind: Mandatory }
  haproxy-before-vip2: { order: [proxies, vip2], kind: Mandatory }
  vip1-at-home:
    location: vip1
    rules:
      [
        {
          score: 200,
          and: [{ attribute: "#uname", operation: eq, value: lb1 }, { attribute: steady, operation: eq, value: 1 }],
        },
      ]
  vip2-at-home:
    location: vip2
    rules:
      [
        {
          score: 200,
          and: [{ attribute: "#uname", operation: eq, value: lb2 }, { attribute: steady, operation: eq, value: 1 }],
        },
      ]
