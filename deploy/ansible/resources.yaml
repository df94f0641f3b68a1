# A minimal cluster configuration. For fence devices and services, see docs/reference/cluster-yaml.md and examples/.
properties:
  stonith-enabled: false # unsafe: remove this line once you have added fence devices
  failure-retry-max-delay: 20s # keep retrying a resource that has failed on every node
rsc_defaults:
  migration-threshold: 3
  failure-timeout: 10min
resources:
  hello:
    agent: ocf:quorate:Dummy
    op: { monitor: { interval: 10s } }
