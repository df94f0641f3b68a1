---
# On one node, when all have been set up. quorate_resources: the document on the controller.
- name: Copy the document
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

- name: Bring the document into force, if the cluster has another configuration
  ansible.builtin.command: crm configure apply /etc/quorate/resources.yaml
  register: quorate_apply
  changed_when: "'nothing was changed' not in quorate_apply.stderr"
