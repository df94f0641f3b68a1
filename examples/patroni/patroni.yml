# Debian reads this from /etc/patroni/config.yml. On each node, replace lb1 and 198.18.0.11 with its own name and address.
scope: db
name: lb1
restapi:
  listen: 0.0.0.0:8008
  connect_address: 198.18.0.11:8008
etcd3:
  hosts: 198.18.0.11:2379,198.18.0.12:2379,198.18.0.13:2379
bootstrap:
  dcs:
    # A lost primary is replaced after `ttl` seconds.
    ttl: 20
    loop_wait: 1
    retry_timeout: 4
    # Patroni promotes only a standby that has every committed transaction.
    synchronous_mode: true
    postgresql:
      use_pg_rewind: true
  initdb: [data-checksums]
postgresql:
  # All addresses, so that PostgreSQL accepts connections to the virtual IP when that arrives.
  listen: 0.0.0.0:5432
  connect_address: 198.18.0.11:5432
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/pgcluster/data
  pgpass: /var/lib/pgcluster/pgpass
  use_unix_socket: true
  parameters:
    unix_socket_directories: /run/postgresql
  pg_hba:
    - local all all peer
    - host replication replicator 127.0.0.1/32 scram-sha-256
    - host replication replicator 198.18.0.0/24 scram-sha-256
    - host all all 198.18.0.0/24 scram-sha-256
  authentication:
    superuser: { username: postgres, password: change-me }
    replication: { username: replicator, password: change-me }
