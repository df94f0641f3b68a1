---
# Required variables:
#   quorate_package   the path of the Debian package on the controller (npm run package -- --pinned)
#   quorate_id        per host: a node id that never changes

quorate_cluster: web

# The inventory group that contains the nodes.
quorate_group: cluster

# Further quorate.yaml settings, such as { quorum: { two_node: true } }. A change restarts the daemons.
# To change the token without a restart, set the property `timing` in the file that quorate_resources names.
quorate_options: {}

# Generated once and stored next to the inventory. With Ansible Vault, set the key here instead.
quorate_key: "{{ lookup('ansible.builtin.password', inventory_dir ~ '/quorate.key', length=64, chars=['0123456789abcdef']) }}"

# How many times, at 2 s intervals, to check that a restarted node has rejoined and all services are running.
quorate_restart_retries: 150
