/** Shell commands that prepare Debian's PostgreSQL for a shared disk, as docs/how-to/postgresql.md does. */

export const UNIT = "postgresql@17-main";
export const DATA_DIRECTORY = "/var/lib/postgresql";

/** Lets the lab's `Committer` in, and empties the mount point. Run `formatDisk` first. */
export const PREPARE_NODE = `
  echo manual >/etc/postgresql/17/main/start.conf
  echo "listen_addresses = '*'" >/etc/postgresql/17/main/conf.d/lab.conf
  echo 'host all all 198.18.0.0/24 trust' >>/etc/postgresql/17/main/pg_hba.conf
  mv ${DATA_DIRECTORY} ${DATA_DIRECTORY}.old
  mkdir ${DATA_DIRECTORY}
  systemctl daemon-reload`;

export const KILL_POSTMASTER = "read -r pid </run/postgresql/17-main.pid; kill -KILL $pid";

/** Returns the command that formats the disk with a copy of the node's database. It mounts nothing. */
export function formatDisk(device: string): string {
  return `mkfs.ext4 -q -E lazy_itable_init=0 -d ${DATA_DIRECTORY} ${device}`;
}
