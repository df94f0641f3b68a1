---
quorate_text: "{{ lookup('ansible.builtin.template', 'quorate.yaml.j2') }}"

# `crm configure apply` carries out these keys of quorate.yaml.
quorate_applied_keys: [setup, fence, configuration, etcd, tickets]
# The deletion of the last service leaves no key.
quorate_has_resources: >-
  {{ quorate_setup | length > 0 or quorate_fence | length > 0 or quorate_configuration | length > 0
     or quorate_options.keys() | intersect(quorate_applied_keys) | length > 0 or quorate_allow_deletion | bool }}

# The name of the package decides between apt and dnf, so the role needs no facts.
quorate_is_rpm: "{{ quorate_package.endswith('.rpm') }}"
quorate_package_copy: /var/cache/quorate.{{ 'rpm' if quorate_is_rpm else 'deb' }}

# What status.yml has found last. The status is empty if the daemon does not run.
quorate_status: "{{ quorate_status_result.stdout | default('{}', true) | from_json }}"
quorate_has_quorum: "{{ quorate_status.summary.quorate | default(false) }}"
quorate_is_configured: "{{ quorate_status.summary.revision.time | default(none) is not none }}"
quorate_offline_nodes: "{{ quorate_status.nodes | default([]) | rejectattr('online') | map(attribute='name') | list }}"

# A restart does nothing for these keys of quorate.yaml. The node list counts only until the cluster has stored one.
quorate_cluster_keys: "{{ ['cluster', 'port'] + (['nodes', 'quorum'] if quorate_is_configured else []) }}"
quorate_restart_marker: /run/quorate-ansible-restart
