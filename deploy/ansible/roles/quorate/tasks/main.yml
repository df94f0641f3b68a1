---
- name: Find out whether this is a running node
  ansible.builtin.command: sh -c 'crm cluster status'
  register: quorate_before
  changed_when: false
  failed_when: false

# A node has one cluster manager, and these have the same commands.
- name: Remove Pacemaker and corosync
  ansible.builtin.apt:
    name: [corosync, crmsh, pacemaker, pacemaker-cli-utils]
    state: absent

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ quorate_package }}"
    dest: /var/cache/quorate.deb
    owner: root
    group: root
    mode: "0644"

# Where the daemon runs, the package has systemd start it anew, and no service moves.
- name: Install the package
  ansible.builtin.apt:
    deb: /var/cache/quorate.deb
  notify: Wait until the cluster is well

- name: Write the key
  ansible.builtin.copy:
    content: "{{ quorate_key }}\n"
    dest: /etc/quorate/key
    owner: root
    group: root
    mode: "0600"
  no_log: true
  notify: Restart the node

- name: Write the configuration
  ansible.builtin.template:
    src: quorate.yaml.j2
    dest: /etc/quorate/quorate.yaml
    owner: root
    group: root
    mode: "0644"
    validate: quorated --config %s --check
  notify: Restart the node

- name: Start the daemon with the machine
  ansible.builtin.command:
    cmd: systemctl enable quorated.service
    creates: /etc/systemd/system/multi-user.target.wants/quorated.service

- name: Start the daemon
  ansible.builtin.command: crm cluster start
  register: quorate_start
  changed_when: "'runs already' not in quorate_start.stderr"
