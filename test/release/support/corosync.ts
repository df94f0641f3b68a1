import type { SystemdNode } from "../../../lab/systemd/node.js";

/** For a pair. The long token timeout suits a busy machine. */
export function corosyncConf(nodes: readonly SystemdNode[]): string {
  const members = nodes.map(
    ({ name, machine }, index) => `node {\nname: ${name}\nnodeid: ${index + 1}\nring0_addr: ${machine.address}\n}`,
  );
  return [
    "totem {\nversion: 2\ncluster_name: old\ntoken: 20000\n}",
    "quorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}",
    "system {\nsched_rr: no\nmove_to_root_cgroup: no\nallow_knet_handle_fallback: yes\n}",
    `nodelist {\n${members.join("\n")}\n}\n`,
  ].join("\n");
}
