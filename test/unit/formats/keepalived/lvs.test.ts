/** The import of virtual servers. test/vm/lvs.test.ts runs the result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runImport } from "./run-import.js";

const INSTANCE = "vrrp_instance VI_1 {\ninterface eth0\nvirtual_router_id 51\nvirtual_ipaddress {\n198.18.0.100\n}\n}";
const SERVICE = "virtual_server 198.18.0.100 80 {\nprotocol TCP\nreal_server 198.18.0.21 80 {\nweight 1\n}\n}";

function importTexts(...texts: readonly string[]) {
  return runImport(texts.map((text, index) => ({ node: `lb${index + 1}`, file: `lb${index + 1}.conf`, text })));
}

const fileOf = (...texts: readonly string[]) => importTexts(...texts).files[0]?.text ?? "";

test("virtual servers become a file and a clone, on which the addresses depend", () => {
  const { configuration, files, notes } = importTexts(`${INSTANCE}\n${SERVICE}`, `${INSTANCE}\n${SERVICE}`);
  assert.deepEqual(
    files.map(({ path, resource, nodes, secret }) => [path, resource, nodes, secret]),
    [["/etc/keepalived/lvs.conf", "lvs", ["lb1", "lb2"], false]],
  );
  assert.deepEqual(
    configuration.constraints.map(({ id }) => id).filter((id) => id.includes("lvs")),
    ["lvs-clone-nodes", "VI_1-with-lvs", "VI_1-after-lvs"],
  );
  assert.ok(!notes.some(({ kind, subject }) => kind === "unsupported" && subject.includes("virtual_server")));
  assert.deepEqual(importTexts(INSTANCE).files, []);
});

test("the file has what the health checker needs, with includes and parameters expanded and quotes kept", () => {
  const text = `$PORT=8080
global_defs {
  router_id one
  enable_script_security
  lvs_timeouts tcp 900
}
${INSTANCE}
track_file unused {
  file /run/unused
}
include services.conf`;
  const services = `virtual_server fwmark 1 {
  nat_mask 255.255.255.0
  real_server 198.18.0.21 $PORT {
    MISC_CHECK { misc_path "/bin/check \${PORT}" }
    HTTP_GET { url { regex '^a\\d+ #' } }
    BFD_CHECK { name peer }
  }
}`;
  const { files, notes } = runImport([{ node: "lb1", file: "k.conf", text }], {
    included: { "services.conf": services },
  });
  assert.equal(
    files[0]?.text,
    `global_defs {
    enable_script_security
    lvs_timeouts tcp 900
}
virtual_server fwmark 1 {
    real_server 198.18.0.21 8080 {
        MISC_CHECK {
            misc_path "/bin/check 8080"
        }
        HTTP_GET {
            url {
                regex '^a\\d+ #'
            }
        }
    }
}
`,
  );
  const kindOf = (subject: string) => notes.find((note) => note.subject === subject)?.kind;
  assert.deepEqual([kindOf("nat_mask"), kindOf("BFD_CHECK")], ["unknown", "unsupported"]);
});

test("the sync daemon no longer follows an instance, and keeps its id", () => {
  const syncLine = (text: string) => /lvs_sync_daemon.*/.exec(fileOf(`${text}\n${SERVICE}`))?.[0];
  for (const [values, expected] of [
    ["eth1 inst VI_1", "eth1 id 51"],
    ["eth1 VI_1 port 9000", "eth1 id 51 port 9000"],
    ["eth1 VI_1 7", "eth1 id 7"],
    ["eth1 inst VI_1 ttl 2 id 7", "eth1 ttl 2 id 7"],
    ["eth1", "eth1"],
  ])
    assert.equal(syncLine(`global_defs {\nlvs_sync_daemon ${values}\n}\n${INSTANCE}`), `lvs_sync_daemon ${expected}`);
  assert.equal(syncLine(INSTANCE.replace("{", "{\nlvs_sync_daemon_interface eth2")), "lvs_sync_daemon eth2 id 51");
});

test("lines that differ between the nodes get a condition", () => {
  assert.match(
    fileOf(SERVICE, SERVICE.replace("weight 1", "weight 2")),
    /^ +real_server 198.18.0.21 80 \{\n@lb1 +weight 1\n@lb2 +weight 2\n +\}/m,
  );
  const lines = fileOf(SERVICE, SERVICE.replace("0.21", "0.22")).split("\n");
  assert.deepEqual(
    lines.filter((line) => line.includes("real_server")).map((line) => line.replace(/ +/g, " ")),
    ["@lb1 real_server 198.18.0.21 80 {", "@lb2 real_server 198.18.0.22 80 {"],
  );
});

test("a node without virtual servers runs no LVS, and may still hold the address", () => {
  const { configuration, files, notes } = importTexts(
    `${INSTANCE}\n${SERVICE}`,
    `global_defs {\nlvs_flush\n}\n${INSTANCE}`,
  );
  assert.deepEqual(files[0]?.nodes, ["lb1"]);
  assert.ok(!configuration.constraints.some(({ kind }) => kind === "colocation"));
  assert.equal(notes.find(({ subject }) => subject === "lvs_flush")?.kind, "unsupported");
});

test("a password makes the file secret", () => {
  assert.equal(importTexts(`SSL {\npassword hush\n}\n${SERVICE}`).files[0]?.secret, true);
});
