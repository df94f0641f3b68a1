resource r0 {
  device /dev/drbd0;
  disk /dev/disk/by-id/data;
  meta-disk internal;
  net {
    # A write completes when both nodes have it.
    protocol C;
  }
  disk {
    # A primary that loses its peer suspends writes until the handler has banned the peer from promotion.
    fencing resource-and-stonith;
  }
  handlers {
    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";
    after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";
  }
  on lb1 { address 198.18.0.11:7788; }
  on lb2 { address 198.18.0.12:7788; }
}
