# The cluster's resources: crm configure load replace web.yaml
properties:
  stonith-enabled: true
  failure-retry-max-delay: 20s # keep retrying a resource that has failed on every node
rsc_defaults:
  resource-stickiness: 100
resources:
  # Replace this with your fence device: any agent from the fence-agents package, such as stonith:fence_ipmilan.
  # fence_lab only works in the lab.
  power:
    agent: stonith:fence_lab
    params: { switch: /run/power, pcmk_host_list: lb1 lb2 lb3 }
    op: { monitor: { interval: 30s } }
  web:
    meta: { requires: fencing } # without this, a lease protects the address, and no fence device is needed
    group:
      vip:
        agent: ocf:quorate:vip
        params: { ip: 198.18.0.100, cidr_netmask: 24, nic: eth0 }
        op: { monitor: { interval: 1s, timeout: 10s } }
      haproxy:
        agent: ocf:quorate:haproxy
        params: { conf: /etc/haproxy/haproxy.cfg }
        op: { monitor: { interval: 1s, timeout: 10s } }
