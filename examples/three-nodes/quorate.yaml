# /etc/quorate/quorate.yaml: the same file on every node.
cluster: web
key: /etc/quorate/key # 64 hexadecimal digits, readable by root only: openssl rand -hex 32
token: 1000ms # a node is considered lost after this long without a heartbeat
port: 5405 # UDP for heartbeats, TCP for messages
nodes:
  - { name: lb1, id: 1, address: 198.18.0.11 }
  - { name: lb2, id: 2, address: 198.18.0.12 }
  - { name: lb3, id: 3, address: 198.18.0.13 }
