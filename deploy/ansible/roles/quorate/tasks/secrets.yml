---
# The loop has only the paths, so the output can name a file that fails.
- name: Write the files with passwords and tokens
  ansible.builtin.copy:
    content: "{{ quorate_secret_files[item] }}\n"
    dest: "{{ item }}"
    owner: root
    group: root
    mode: "0600"
  loop: "{{ quorate_secret_files | list }}"
  diff: false
