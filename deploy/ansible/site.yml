---
# This comes first, so that a repair waits for no node, and a refused change reaches no file.
- name: Apply the resources to a running cluster
  hosts: cluster
  gather_facts: false
  tasks:
    - name: Apply the resources
      ansible.builtin.import_role:
        name: quorate
        tasks_from: resources

- name: Install or update the nodes, one at a time
  hosts: cluster
  gather_facts: false
  serial: 1
  roles: [quorate]

- name: Finish a cluster that had no quorum
  hosts: cluster
  gather_facts: false
  tasks:
    - name: Wait for the cluster and its services
      ansible.builtin.include_role:
        name: quorate
        tasks_from: startup
      when: not quorate_had_quorum and not ansible_check_mode
