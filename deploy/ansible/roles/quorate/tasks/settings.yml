---
- name: Show the changed settings
  ansible.builtin.debug:
    msg:
      before: "{{ quorate_old | selectattr('key', 'in', quorate_changed_keys) | list | items2dict }}"
      after: "{{ quorate_new | selectattr('key', 'in', quorate_changed_keys) | list | items2dict }}"
  when: ansible_diff_mode and quorate_changed_keys | length > 0

# A handler would forget the restart if this run fails. A daemon that has quorum already uses the right key.
- name: Schedule a restart of the daemon
  ansible.builtin.copy:
    content: ""
    dest: "{{ quorate_restart_marker }}"
    mode: "0600"
  diff: false
  when:
    - quorate_status | length > 0
    - quorate_changed_keys is not subset(quorate_cluster_keys) or (quorate_new_key | default({}) is changed and not quorate_has_quorum)

- name: Name the settings that need a command
  ansible.builtin.debug:
    msg: >-
      The file alone does not change {{ quorate_changed_keys | intersect(quorate_cluster_keys) | join(', ') }}.
      If the cluster differs, `crm status` says what to run.
  when: quorate_status | length > 0 and quorate_changed_keys | intersect(quorate_cluster_keys) | length > 0
