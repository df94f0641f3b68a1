/**
 * `crm configure import` detects keepalived.conf and corosync.conf, prints annotated YAML, and applies it only with
 * --apply.
 */
import { after, before, test } from "node:test";
import { clusterState } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { checkTranscript } from "./support/transcript.js";

let daemon: CannedDaemon;
before(async () => {
  daemon = await cannedDaemon(clusterState(), () => doneResponse(""));
});
after(() => daemon.close());

function expectTranscript(transcript: string, input: string): Promise<void> {
  return checkTranscript({ daemon, formatRequest: ({ kind }) => kind }, transcript, input);
}

test("keepalived.conf is converted to resources and constraints", async () => {
  const text = `vrrp_instance VI_1 {
  interface eth0
  virtual_ipaddress {
    198.18.0.100/24   # 虚拟IP地址
  }
  virtual_router_id 51
}
`;
  await expectTranscript(
    `
$ crm configure import lb1=-
properties:
  two-node-mode: availability                                   # as with VRRP, two nodes without a witness may both hold the address in a network partition
  failure-retry-max-delay: 20s                                  # keep retrying a resource that has failed on every node
rsc_defaults:
  failure-timeout: 10min                                        # retry on a node this long after a failure
resources:
  VI_1:                                                         # stdin:1 vrrp_instance VI_1
    agent: ocf:quorate:vip                                      # stdin:1
    params: { ip: 198.18.0.100, cidr_netmask: 24, nic: eth0 }   # stdin:4 198.18.0.100/24, stdin:2 interface eth0
    meta: { requires: lease }                                   # stdin:1 vrrp_instance VI_1
    op:                                                         # stdin:1
      monitor: { interval: 1s }                                 # stdin:1
constraints:
  VI_1-on-lb1: { location: VI_1, node: lb1, score: 100 }        # stdin:1 vrrp_instance VI_1
  VI_1-elsewhere:                                               # stdin:1 vrrp_instance VI_1
    location: VI_1                                              # stdin:1
    rules:                                                      # stdin:1
      - score: 99                                               # stdin:1
        and:                                                    # stdin:1
          - { attribute: "#uname", operation: ne, value: lb1 }  # stdin:1
! WARNING: stdin:1:1: vrrp_instance VI_1: assuming that the other nodes have a lower priority for VI_1; pass NODE=FILE for each node to import the real priorities
! INFO: stdin:1:1: vrrp_instance VI_1: one of two nodes serves alone, as in keepalived; with a witness or a third node, Quorate stops all addresses on a node without quorum, such as the last of three
$ crm configure import lb1=- --apply
! WARNING: stdin:1:1: vrrp_instance VI_1: assuming that the other nodes have a lower priority for VI_1; pass NODE=FILE for each node to import the real priorities
! WARNING: stdin:1:1: vrrp_instance VI_1: keepalived serves as long as any one node is up; Quorate stops all addresses on a node without quorum, such as the last of three
! ERROR: configure.import: confirmation required: "Do you want to apply the configuration despite these differences?"; run the command again with --yes
exit 107
$ crm --yes configure import lb1=- --apply
! WARNING: stdin:1:1: vrrp_instance VI_1: assuming that the other nodes have a lower priority for VI_1; pass NODE=FILE for each node to import the real priorities
! WARNING: stdin:1:1: vrrp_instance VI_1: keepalived serves as long as any one node is up; Quorate stops all addresses on a node without quorum, such as the last of three
! WARNING: vip will stop on lb1, and no node will take over: deleted from the configuration
! WARNING: haproxy will be deleted: it keeps running where the cluster found its systemd unit running, and stops elsewhere
! WARNING: api will stop on lb1, lb2, and no node will take over: deleted from the configuration
> replace-configuration
`,
    text,
  );
  await expectTranscript(
    `
$ crm configure import lb1=-
! ERROR: configure.import: stdin:1:1: the block of vrrp_instance is never closed: a } is missing
exit 78
`,
    text.replace(/\}\n$/, ""),
  );
});

test("corosync.conf is converted to cluster settings", async () => {
  const nodeBlock = (id: number) => `  node {
    name: lb${id}
    nodeid: ${id}
    ring0_addr: 198.18.0.1${id}
    ring1_addr: 198.18.1.1${id}
  }
`;
  const text = `totem {
  cluster_name: web
  token: 3000
  crypto_cipher: aes256
}
nodelist {
${nodeBlock(1)}${nodeBlock(2)}}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
loging {
}
`;
  await expectTranscript(
    `
$ crm configure import -
# quorated keeps \`nodes\` and \`quorum\` in sync with the cluster. Change them with \`crm cluster\`.

cluster: web                                                       # stdin:2
token: 3s                                                          # stdin:3
nodes:                                                             # stdin:6
  - { name: lb1, id: 1, addresses: [ 198.18.0.11, 198.18.1.11 ] }  # stdin:7
  - { name: lb2, id: 2, addresses: [ 198.18.0.12, 198.18.1.12 ] }  # stdin:13
quorum:                                                            # stdin:20
  two_node: "true"                                                 # stdin:22
! INFO: stdin:4:3: crypto_cipher: not needed: messages are always encrypted with the key in /etc/quorate/key
! WARNING: stdin:24:1: loging: not a corosync.conf(5) setting; ignored (did you mean "logging"?)
! INFO: stdin:1:1: port: the firewall must allow port 5405 on every link, for TCP as well as UDP
`,
    text,
  );
  const errorTranscript = (error: string) => `
$ crm configure import -
! ERROR: configure.import: stdin:${error}
exit 78
`;
  await expectTranscript(
    errorTranscript('3:3: token is "soon", but must be a whole number'),
    text.replace("3000", "soon"),
  );
  await expectTranscript(
    errorTranscript("13:3: address 198.18.0.11 is already used on line 7"),
    text.replace("198.18.0.12", "198.18.0.11"),
  );
});

test("a command in an option that Pacemaker ignores is not applied", async () => {
  await expectTranscript(
    `
$ crm --yes configure import - --apply
! ERROR: configure.import: ip: Pacemaker ignores check=command:id, but Quorate acts on it, possibly as root
! ERROR: configure.import: nothing was changed; remove that from Pacemaker's configuration, or accept it with --force
exit 107
`,
    "primitive ip ocf:heartbeat:IPaddr2 params ip=198.18.0.100 meta check=command:id op monitor interval=10s\n",
  );
});

test("--force does not hide errors that leave no result", async () => {
  await expectTranscript(
    `
$ crm -F configure import -
! ERROR: configure.import: stdin:2:1: rrp_mode is "pasive", but must be passive, active or rr
! ERROR: configure.import: --force cannot skip these errors: correct them in a copy of the file, and import that
exit 78
`,
    "totem {\nrrp_mode: pasive\n}\nnodelist {\nnode {\nname: a\nnodeid: 1\nring0_addr: 198.18.0.1\n}\n}\n",
  );
});
