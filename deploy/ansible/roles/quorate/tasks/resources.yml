---
# Runs on all hosts at once. It needs quorum, but no working service.
- name: Find the nodes that have quorum
  ansible.builtin.import_tasks: status.yml

# A new cluster waits for all its nodes, because an absent one might serve from another file.
- name: Note whether this node can make changes
  ansible.builtin.set_fact:
    quorate_can_apply: "{{ quorate_has_quorum and (quorate_is_configured or quorate_offline_nodes | length == 0) }}"

# The change reads these files, so they cannot wait for the next play.
- name: Write the passwords and tokens
  ansible.builtin.import_tasks: secrets.yml
  when: quorate_can_apply

- name: Change the resources through one node
  run_once: true
  vars:
    quorate_candidates: >-
      {{ ansible_play_batch | map('extract', hostvars) | selectattr('quorate_can_apply') | map(attribute='inventory_hostname') | list }}
  block:
    - name: Note whether the cluster has quorum
      ansible.builtin.set_fact:
        quorate_had_quorum: "{{ quorate_candidates | length > 0 }}"

    # --force would skip the trial and the undo. Without no_log, Ansible would send the file's passwords to syslog.
    - name: Apply the resources
      ansible.builtin.command:
        cmd: >-
          quorate {{ 'configure plan' if ansible_check_mode else '--yes --wait configure apply' }} - --detailed-exit-code
          --as quorate.yaml {{ '' if quorate_allow_deletion | bool else '--no-delete' }}
        stdin: "{{ quorate_text }}"
      delegate_to: "{{ quorate_candidates | first | default(inventory_hostname) }}"
      register: quorate_apply
      when: quorate_had_quorum and quorate_has_resources
      check_mode: false
      changed_when: quorate_apply.rc == 2
      failed_when: false
      no_log: true

    # Exit code 0 means unchanged, and 2 changed. The output has no passwords.
    - name: Report the result
      ansible.builtin.debug:
        msg: "{{ quorate_apply.stdout_lines + quorate_apply.stderr_lines + (quorate_hint if '--no-delete' in quorate_apply.stderr else []) }}"
      vars:
        quorate_hint: ["If you mean that, run the play once with -e quorate_allow_deletion=true."]
      when: quorate_apply is not skipped and quorate_apply.rc != 0
      failed_when: quorate_apply.rc != 2
