# What the cluster runs: a start. Fence devices and services: docs/reference/cluster-yaml.md and examples/.
properties:
  stonith-enabled: false # until your fence devices are here; without them no lost node is recovered safely
rsc_defaults:
  migration-threshold: 3
  failure-timeout: 10min
resources:
  hello:
    agent: ocf:quorate:Dummy
    op: { monitor: { interval: 10s } }
