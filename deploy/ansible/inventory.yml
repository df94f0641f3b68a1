---
cluster:
  vars:
    ansible_user: root
    # Built by `npm run package -- --pinned`.
    quorate_package: ../../dist/quorate_0.1.0_amd64.deb
    quorate_resources: "{{ inventory_dir }}/resources.yaml"
  hosts:
    lb1: { ansible_host: 192.0.2.11, quorate_id: 1 }
    lb2: { ansible_host: 192.0.2.12, quorate_id: 2 }
    lb3: { ansible_host: 192.0.2.13, quorate_id: 3 }
