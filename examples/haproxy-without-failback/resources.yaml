# crm configure load replace resources.yaml
properties:
  failure-retry-max-delay: 20s # keep retrying a resource that has failed on every node
rsc_defaults:
  resource-stickiness: 100 # keepalived's `nopreempt`: no failback when a node returns
resources:
  # Replace this with your fence device: any agent from the fence-agents package, such as stonith:fence_ipmilan.
  # fence_lab only works in the lab.
  power:
    agent: stonith:fence_lab
    params: { switch: /run/power, pcmk_host_list: lb1 lb2 }
  # HAProxy runs on both nodes, so a failover only has to move the address.
  proxies:
    clone:
      haproxy:
        agent: ocf:quorate:haproxy
        params: { conf: /etc/haproxy/haproxy.cfg }
        op: { monitor: { interval: 1s, timeout: 10s } }
        # Replaces a check script that runs `systemctl restart haproxy || systemctl stop keepalived`. The first failure
        # restarts HAProxy; a second within ten minutes moves the address.
        meta: { migration-threshold: 2, failure-timeout: 10min }
  vip:
    agent: ocf:quorate:vip
    params: { ip: 198.18.0.100, cidr_netmask: 24, nic: eth0 }
    op: { monitor: { interval: 1s, timeout: 10s } }
constraints:
  vip-with-haproxy: { colocation: vip, with: proxies, score: INFINITY }
  # An address runs only on a node with a running proxy, and is removed before the proxy stops.
  haproxy-before-vip: { order: [proxies, vip], kind: Mandatory }
