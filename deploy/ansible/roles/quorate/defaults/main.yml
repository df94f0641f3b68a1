---
# Required variables:
#   quorate_package   the path of the .deb or .rpm on the controller (npm run package)
#   quorate_id        per host: a node id that never changes

quorate_cluster: web

# The inventory group that contains the nodes.
quorate_group: cluster

# The keys `setup`, `fence` and `configuration` of quorate.yaml. If all are empty, the role leaves the resources alone.
quorate_setup: []
quorate_fence: []
quorate_configuration: {}

# The files that `password-file` and `token-file` name, such as { /etc/quorate/bmc.password: "{{ vault_bmc_password }}" }.
quorate_secret_files: {}

# Whether the play may delete a running service or a node's last fence device.
# Pass it for one run, with -e quorate_allow_deletion=true.
quorate_allow_deletion: false

# Further quorate.yaml settings, such as { quorum: { witness: 192.0.2.13 } }.
quorate_options: {}

# Generated once and stored next to the inventory. With Ansible Vault, set the key here instead.
quorate_key: "{{ lookup('ansible.builtin.password', inventory_dir ~ '/quorate.key', length=64, chars=['0123456789abcdef']) }}"

# How many times, at 2 s intervals, to check that the services are up after a start or a restart.
quorate_restart_retries: 150
