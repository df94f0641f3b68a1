---
# Runs on one node after all are set up. A new cluster loads its resources by itself, but not later changes.
- name: Wait for quorum
  ansible.builtin.command: quorate cluster status
  register: quorate_status
  changed_when: false
  until: "'; quorum: ' in quorate_status.stdout and 'DC: none' not in quorate_status.stdout"
  retries: 30
  delay: 1

- name: Apply the resources if they have changed
  ansible.builtin.command: quorate configure apply /etc/quorate/quorate.yaml
  register: quorate_apply
  changed_when: "'nothing was changed' not in quorate_apply.stderr"
  when: quorate_setup | length > 0 or quorate_configuration | length > 0
