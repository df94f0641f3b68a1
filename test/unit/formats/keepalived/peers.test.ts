import assert from "node:assert/strict";
import { test } from "node:test";
import { runImport } from "./run-import.js";

const instance = (source: string, peer: string, address: string) => `vrrp_instance VI {
  interface eth0
  virtual_router_id 1
  unicast_src_ip ${source}
  unicast_peer {
    ${peer}
  }
  virtual_ipaddress {
    ${address}
  }
}`;

for (const [network, length] of [
  ["198.18.0.", 24],
  ["2001:2::", 64],
]) {
  test(`a source address and a peer may have the prefix length ${length}`, () => {
    const host = (number: number) => `${network}${number}/${length}`;
    const { peers, membership } = runImport([
      { node: "lb1", file: "1.conf", text: instance(host(1), `${host(2)} min_ttl 250`, host(9)) },
      { node: "lb2", file: "2.conf", text: instance(host(2), host(1), host(9)) },
    ]);
    assert.deepEqual(
      peers.map(({ keyword }) => keyword),
      [`${network}2`, `${network}1`],
    );
    assert.deepEqual(membership?.nodes.lb1?.addresses, [`${network}1`]);
  });
}
