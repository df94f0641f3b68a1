---
- name: Install or update the nodes, one at a time
  hosts: cluster
  serial: 1
  roles: [quorate]

- name: Apply changes to the resources
  hosts: cluster[0]
  tasks:
    - name: Apply the file
      ansible.builtin.include_role:
        name: quorate
        tasks_from: resources
