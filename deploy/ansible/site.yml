---
- name: Install or update the nodes, one at a time
  hosts: cluster
  serial: 1
  roles: [quorate]

- name: Configure the cluster's resources
  hosts: cluster[0]
  tasks:
    - name: Load the resources
      ansible.builtin.include_role:
        name: quorate
        tasks_from: resources
