---
# A node or a service that was down before does not hold up the play, which may be its repair.
- name: Wait until the nodes and services that were up are back
  vars:
    quorate_now: "{{ quorate_rejoin.stdout | default('{}', true) | from_json }}"
    quorate_were_up: "{{ quorate_status.services | selectattr('state', 'eq', 'up') | map(attribute='id') | list }}"
  ansible.builtin.command: quorate status --json
  register: quorate_rejoin
  when: quorate_has_quorum
  changed_when: false
  until:
    - quorate_now.summary.dc | default(none) is not none
    - quorate_now.nodes | rejectattr('online') | map(attribute='name') | list is subset(quorate_offline_nodes)
    - quorate_now.services | selectattr('id', 'in', quorate_were_up) | rejectattr('state', 'eq', 'up') | list | length == 0
  retries: "{{ quorate_restart_retries }}"
  delay: 2
