---
- name: Copy the package
  ansible.builtin.copy:
    src: "{{ quorate_package }}"
    dest: "{{ quorate_package_copy }}"
    owner: root
    group: root
    mode: "0644"
  register: quorate_package_file
  diff: false

# The package restarts a running daemon without moving any service.
- name: Install the package
  when: not (ansible_check_mode and quorate_package_file is changed)
  block:
    - name: Install the Debian package
      ansible.builtin.apt:
        deb: "{{ quorate_package_copy }}"
      register: quorate_apt
      when: not quorate_is_rpm

    # The RPM is not signed. dnf itself does not check the signature of a local file either.
    - name: Install the RPM
      ansible.builtin.dnf:
        name: "{{ quorate_package_copy }}"
        disable_gpg_check: true
      register: quorate_dnf
      when: quorate_is_rpm

- name: Wait for the upgraded daemon
  ansible.builtin.include_tasks: rejoin.yml
  when: (quorate_apt is changed or quorate_dnf is changed) and not ansible_check_mode

# The cluster rotates its own key, so quorate_key may be outdated. It is used only if no node has a key yet.
- name: Look for the key
  ansible.builtin.stat:
    path: /etc/quorate/key
    get_checksum: false
  register: quorate_key_file

- name: Read the current key from the other nodes
  ansible.builtin.slurp:
    src: /etc/quorate/key
  delegate_to: "{{ item }}"
  loop: "{{ groups[quorate_group] | reject('eq', inventory_hostname) | list }}"
  register: quorate_peer_keys
  when: not quorate_key_file.stat.exists
  failed_when: false
  ignore_unreachable: true
  no_log: true

- name: Write the key
  vars:
    quorate_found: "{{ quorate_peer_keys.results | selectattr('content', 'defined') | map(attribute='content') | list }}"
  ansible.builtin.copy:
    content: "{{ (quorate_found[0] | b64decode | trim) if quorate_found else quorate_key }}\n"
    force: false
    dest: /etc/quorate/key
    owner: root
    group: root
    mode: "0600"
  no_log: true
  when: not quorate_key_file.stat.exists
  register: quorate_new_key

- name: Restrict an existing key to root
  ansible.builtin.file:
    path: /etc/quorate/key
    owner: root
    group: root
    mode: "0600"
  when: quorate_key_file.stat.exists

- name: Enable the daemon at boot
  ansible.builtin.command:
    cmd: systemctl enable quorated.service
    creates: /etc/systemd/system/multi-user.target.wants/quorated.service
