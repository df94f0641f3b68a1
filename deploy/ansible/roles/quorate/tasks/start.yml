---
- name: Check that the cluster can do without this daemon
  ansible.builtin.fail:
    msg: "Not restarted while a node is offline. Start {{ quorate_offline_nodes | join(', ') }}, and run the playbook again."
  when: quorate_has_quorum and quorate_is_configured and quorate_offline_nodes | length > 0

- name: Start the daemon, or restart it with its resources left running
  ansible.builtin.command: quorate cluster {{ 'restart' if quorate_status else 'start' }}
  changed_when: true

- name: Report that the daemon would start
  ansible.builtin.debug:
    msg: The daemon would be {{ 'restarted' if quorate_status else 'started' }}.
  when: ansible_check_mode
  changed_when: true

- name: Clear the pending restart
  ansible.builtin.file:
    path: "{{ quorate_restart_marker }}"
    state: absent
  when: quorate_pending.stat.exists

- name: Wait for the restarted daemon
  ansible.builtin.import_tasks: rejoin.yml
  when: not ansible_check_mode
