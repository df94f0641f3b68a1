---
# A new cluster loads its resources by itself. One that was stopped does not.
- name: Wait for quorum and a configuration
  block:
    - name: Wait for the cluster
      ansible.builtin.command: quorate status --json
      register: quorate_status_result
      changed_when: false
      until: quorate_has_quorum and (quorate_is_configured or not quorate_has_resources)
      retries: 30
      delay: 1
      # A failure would print the whole status as JSON.
      no_log: true
  rescue:
    - name: Read the reason
      ansible.builtin.command: quorate status
      register: quorate_reason
      changed_when: false
      failed_when: false

    # If all nodes have joined, the cluster has refused the file, and the next task prints the reason in full.
    - name: Report why the cluster has not started
      ansible.builtin.fail:
        msg: "{{ quorate_reason.stdout_lines + quorate_reason.stderr_lines }}"
      when: not quorate_has_quorum or quorate_offline_nodes | length > 0

- name: Apply the resources
  ansible.builtin.import_tasks: resources.yml

# Nothing has tried the first configuration, so a mistake shows only here. Exit code 2 means critical.
- name: Wait for the services
  ansible.builtin.command: quorate crm_mon -s
  register: quorate_health
  run_once: true
  when: quorate_has_resources
  changed_when: false
  failed_when: quorate_health.rc > 1
  until: quorate_health.rc < 2
  retries: "{{ quorate_restart_retries }}"
  delay: 2
