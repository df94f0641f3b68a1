---
# Runs on one node after all are set up. quorate_resources is the path of the cluster configuration on the controller.
- name: Copy the cluster configuration
  ansible.builtin.template:
    src: "{{ quorate_resources }}"
    dest: /etc/quorate/resources.yaml
    owner: root
    group: root
    mode: "0600"
  # It contains fence device passwords.
  diff: false

- name: Wait for quorum
  ansible.builtin.command: crm cluster status
  register: quorate_status
  changed_when: false
  until: "'; quorum: ' in quorate_status.stdout and 'DC: none' not in quorate_status.stdout"
  retries: 30
  delay: 1

- name: Load the cluster configuration if it has changed
  ansible.builtin.command: crm configure apply /etc/quorate/resources.yaml
  register: quorate_apply
  changed_when: "'nothing was changed' not in quorate_apply.stderr"
