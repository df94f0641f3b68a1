---
- name: Read the status
  ansible.builtin.command: quorate status --json
  register: quorate_status_result
  check_mode: false
  changed_when: false
  failed_when: false
