# Prometheus alert rules for quorate-web. Use one scrape job per cluster: every node reports the whole cluster, and
# the rules merge these reports by job.
groups:
  - name: quorate
    rules:
      - alert: QuorateDaemonDown
        expr: quorate_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "quorated on {{ $labels.instance }} does not respond"
          description: "Run `systemctl status quorated` on that node."

      - alert: QuorateExporterMissing
        expr: max_over_time(quorate_up[1h]) >= 0 unless quorate_up
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus can no longer scrape {{ $labels.instance }}"
          description: "Check the node, and run `systemctl status quorate-web` on it."

      - alert: QuorateNoQuorum
        expr: quorate_quorate == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
          description: "Run `crm status` on that node."

      - alert: QuorateCritical
        expr: max by (job) (quorate_health) == 2
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "A service is down or would not be recovered"
          description: "Run `crm_mon -s` for the reason."

      - alert: QuorateWarning
        expr: max by (job) (quorate_health) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "A failover may not work"
          description: "Run `crm_mon -s` for the reason."

      - alert: QuorateNodeOffline
        expr: max by (job, node) (quorate_node{state="online"}) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} is offline"
          description: "Run `crm history events` for the cause."

      - alert: QuorateNodeUnclean
        expr: max by (job, node) (quorate_node{state="unclean"} and on (job, instance) quorate_quorate == 1) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} has not been fenced, which blocks recovery"
          description: "Run `stonith_admin --history {{ $labels.node }}`."

      - alert: QuorateResourceFailed
        expr: max by (job, resource, node) (quorate_resource_failed) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.resource }} has failed on {{ $labels.node }}"
          description: "Run `crm why {{ $labels.resource }}`."

      - alert: QuorateAddressProbeFailing
        expr: max by (job, service, reason) (quorate_address_problem)
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.service }}: {{ $labels.reason }}"
          description: "Run `crm why {{ $labels.service }}`."

      - alert: QuorateCheckFailing
        expr: max by (job, check, node) (quorate_check_problem)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The check {{ $labels.check }} fails on {{ $labels.node }}"
          description: "Run `crm why {{ $labels.check }}`."

      - alert: QuorateStandbyNotReady
        expr: max by (job, service, node) (quorate_readiness_problem{state!="warning"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} cannot take over {{ $labels.service }}"
          description: "Run `crm cluster health` for the reason."

      - alert: QuorateStandbyDiffers
        expr: max by (job, service, node) (quorate_standby_difference)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} would not serve all clients of {{ $labels.service }}"
          description: "Run `crm why {{ $labels.service }}`."

      - alert: QuorateLinkDown
        expr: quorate_link_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Link {{ $labels.link }} from {{ $labels.instance }} to {{ $labels.peer }} is down"
          description: "Run `corosync-cfgtool -s` on that node."

      - alert: QuorateNodeMismatch
        expr: max by (job, node, setting) (quorate_node_mismatch) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} differs from its peers in the setting {{ $labels.setting }}"
          description: "Run `crm cluster health` for the remedy."

      - alert: QuorateBackendServerDown
        expr: max by (job, resource, backend, server) (quorate_backend_server_fault) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.backend }}/{{ $labels.server }} is down"
          description: "Run `crm why {{ $labels.resource }}`. If that is by design, as with a primary and replicas, run `crm backend expect {{ $labels.backend }} one --resource {{ $labels.resource }}`."

      - alert: QuorateBackendEmpty
        expr: max by (job, resource, backend) (quorate_backend_fault{kind="empty-backend"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "No server is up in backend {{ $labels.backend }}"
          description: "Run `crm why {{ $labels.resource }}`. If clients do not need the backend, run `crm backend expect {{ $labels.backend }} optional --resource {{ $labels.resource }}`."

      - alert: QuorateBackendOnBackup
        expr: max by (job, resource, backend) (quorate_backend_fault{kind="backup-only"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Only backup servers are up in backend {{ $labels.backend }}"
          description: "Run `crm why {{ $labels.resource }}`. If the backup is a full replacement with a health check, run `crm backend expect {{ $labels.backend }} one --resource {{ $labels.resource }}`."

      - alert: QuorateFileDiffers
        expr: max by (job, path, node, state) (quorate_file_state{state=~"drifted|outdated"}) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.node }} is {{ $labels.state }}"
          description: "Run `crm file list`."

      - alert: QuorateCertificateExpiring
        expr: min by (job, path) (quorate_certificate_expiry_seconds) - time() < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A certificate in {{ $labels.path }} expires in less than 14 days"
          description: "Renew it, and distribute it with `crm file push`."

      - alert: QuorateCertificateExpiryImminent
        expr: min by (job, path) (quorate_certificate_expiry_seconds) - time() < 2 * 86400
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "A certificate in {{ $labels.path }} has expired or will within 2 days"
          description: "Renew it, and distribute it with `crm file push`."
