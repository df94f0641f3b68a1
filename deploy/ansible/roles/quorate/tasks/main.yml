---
# Runs on one host at a time.
- name: Find out what runs
  ansible.builtin.import_tasks: status.yml
  tags: always

- name: Install the package and the key
  ansible.builtin.import_tasks: install.yml
  tags: install

# The daemon keeps this copy. The file itself may be the thing to repair.
- name: Read the previous settings
  ansible.builtin.slurp:
    src: /etc/quorate/quorate.yaml.last-valid
  register: quorate_previous
  failed_when: false
  no_log: true

- name: Write the passwords and tokens
  ansible.builtin.import_tasks: secrets.yml

- name: Write the configuration
  ansible.builtin.template:
    src: quorate.yaml.j2
    dest: /etc/quorate/quorate.yaml
    owner: root
    group: root
    # Checks and fence devices may have passwords. Other tasks show the differences without them.
    mode: "{{ '0600' if quorate_has_resources else '0644' }}"
    validate: quorated --config %s --check
  diff: false
  register: quorate_file

- name: Handle changes other than resources
  vars:
    quorate_old: "{{ quorate_previous.content | default('') | b64decode | from_yaml | default({}, true) | dict2items }}"
    quorate_new: "{{ quorate_text | from_yaml | dict2items }}"
    quorate_changed_keys: >-
      {{ quorate_old | symmetric_difference(quorate_new) | map(attribute='key') | difference(quorate_applied_keys) }}
  ansible.builtin.include_tasks: settings.yml
  when: quorate_file is changed or quorate_new_key | default({}) is changed

- name: Report resources that stay
  ansible.builtin.debug:
    msg: The cluster keeps its resources. To delete them, run the play once with -e quorate_allow_deletion=true.
  vars:
    quorate_old: "{{ quorate_previous.content | default('') | b64decode | from_yaml | default({}, true) }}"
  when: not quorate_has_resources and quorate_applied_keys | map('extract', quorate_old) | select('defined') | select | list | length > 0

- name: Look for a pending restart
  ansible.builtin.stat:
    path: "{{ quorate_restart_marker }}"
  register: quorate_pending

- name: Start or restart the daemon
  ansible.builtin.include_tasks: start.yml
  when: quorate_pending.stat.exists or not quorate_status
