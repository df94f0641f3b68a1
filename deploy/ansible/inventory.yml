---
cluster:
  vars:
    ansible_user: root
    # Built by `npm run package`.
    quorate_package: ../../dist/quorate_0.11.1+bundled_amd64.deb
    quorate_cluster: dns
    # Every host runs a DNS server. The address goes to one that answers.
    quorate_setup:
      - address: { vip: 192.0.2.53, check: "dns://127.0.0.1/localhost", prefer: ns1 }
  hosts:
    ns1: { ansible_host: 192.0.2.11, quorate_id: 1 }
    ns2: { ansible_host: 192.0.2.12, quorate_id: 2 }
    ns3: { ansible_host: 192.0.2.13, quorate_id: 3 }
