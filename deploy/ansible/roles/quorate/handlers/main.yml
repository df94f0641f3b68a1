---
# These handlers run in order, on one node at a time. A node that was just started needs no restart.
- name: Check that the cluster can tolerate stopping this node
  ansible.builtin.command: quorate crm_mon -s
  register: quorate_health
  changed_when: false
  failed_when: quorate_health.rc > 1 or quorate_health.stdout is search('(offline|pending) node|No DC')
  when: quorate_before.rc == 0
  listen: Restart the node

- name: Restart the daemon, leaving the resources running
  ansible.builtin.command: quorate cluster restart
  changed_when: true
  when: quorate_before.rc == 0
  listen: Restart the node

- name: Wait until the node has rejoined and all resources are running
  ansible.builtin.command: quorate crm_mon -s
  register: quorate_health
  changed_when: false
  failed_when: quorate_health.rc > 1
  until: quorate_health.rc < 2 and quorate_health.stdout is not search('(offline|pending) node|No DC')
  retries: "{{ quorate_restart_retries }}"
  delay: 2
  when: quorate_before.rc == 0
  listen:
    - Restart the node
    - Wait until the cluster is healthy
