/** quorate.yaml can say what the options of the commands say. The tests of the set-ups cover `crm setup`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "yaml";
import { loadCommand } from "../../../../src/cli/crm/command-line/levels.js";
import { pick } from "../../../../src/core/model/records.js";
import { parseFileConfiguration } from "../../../../src/formats/node-config/file-configuration.js";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";

const NODES = [1, 2].map((id) => ({ name: `lb${id}`, id, address: `198.18.0.${id}` }));
const PROFILE = { parameters: ["plug", "password"], replacements: {}, actions: ["off"], onTarget: [], unfences: false };
const CONTEXT = { nodeIds: {}, fenceAgents: [{ agent: "fence_x", profile: PROFILE }] };

/** Two files that differ in the key of one option, or the reason why the option needs no key. */
type Counterpart = readonly [without: object, withKey: object] | string;

/** Returns a function that makes the counterpart of an option from its keys. `place` puts an entry into a file. */
function entry(place: (keys: object) => object, required: object) {
  return (keys: object): Counterpart => [place(required), place({ ...required, ...keys })];
}

const top = entry((keys) => keys, {});
const witness = entry((quorum) => ({ quorum }), { witness: "198.18.0.9" });
const fence = entry((keys) => ({ fence: [keys] }), { agent: "fence_x" });
const mail = entry((ops) => ({ configuration: { alerts: { ops } } }), { mail: "ops@example.com" });
const webhook = entry((ops) => ({ configuration: { alerts: { ops } } }), { webhook: "https://example.com/" });
const ETCD = { endpoints: ["https://a:2379"], cert: "/c", key: "/k", user: "u", "password-file": "/p" };
const etcd = entry((keys) => ({ etcd: keys }), ETCD);
const ticket = entry((shop) => ({ etcd: ETCD, tickets: { shop } }), {});

const NODE_OPTIONS = {
  "--interface": top({ nodes: NODES.map((node) => ({ ...node, address: `198.18.1.${node.id}` })) }),
  "--watchdog": top({ watchdog: { device: "/dev/watchdog" } }),
  "--quiet": "it changes only the output",
};
const ALERT_NAME = "the key of an alert is its id";

const COMMANDS: Readonly<Record<string, Readonly<Record<string, Counterpart>>>> = {
  "cluster init": {
    ...NODE_OPTIONS,
    "--name": top({ cluster: "other" }),
    "--admin-ip": top({
      configuration: { resources: { "admin-ip": { agent: "ocf:quorate:vip", params: { ip: "198.18.0.100" } } } },
    }),
    "--port": top({ port: 5415 }),
    "--timing": top({ configuration: { properties: { timing: "fast" } } }),
    "--qnetd-hostname": witness({ witness: "198.18.0.8" }),
    "--etcd": witness({ witness: "etcd" }),
    "--qdevice-port": witness({ witness_port: 5404 }),
    "--qdevice-algo": witness({ witness_algorithm: "lms" }),
    "--qdevice-tie-breaker": witness({ witness_tie_breaker: "highest" }),
  },
  "cluster join": {
    ...NODE_OPTIONS,
    "--token-file": "nodes that have the key need no join token",
    "--cluster-node": "it only says where to get a join token",
  },
  "cluster add": {},
  "cluster quorum": {},
  "cluster timing": {},
  "node votes": {},
  "cluster etcd": {
    "--endpoints": etcd({ endpoints: "https://a:2379,https://b:2379" }),
    "--prefix": etcd({ prefix: "/other/" }),
    "--cacert": etcd({ cacert: "/other" }),
    "--cert": etcd({ cert: "/other" }),
    "--key": etcd({ key: "/other" }),
    "--user": etcd({ user: "other" }),
    "--password-file": etcd({ "password-file": "/other" }),
  },
  "site ticket": { "--lease": ticket({ lease: "5s" }), "--preferred": ticket({ preferred: "east" }) },
  "fence add": {
    "--node": fence({ nodes: { lb1: "7" } }),
    "--name": fence({ name: "other" }),
    "--password-file": fence({ "password-file": "/p" }),
  },
  "alert mail": {
    "--name": ALERT_NAME,
    "--sender": mail({ sender: "cluster@example.com" }),
    "--smtp-server": mail({ "smtp-server": "mail" }),
    "--smtp-user": mail({ "smtp-server": "mail", "smtp-user": "u", password: "p" }),
  },
  "alert webhook": { "--name": ALERT_NAME, "--format": webhook({ format: "ntfy" }) },
};

function read(keys: object): object {
  const text = stringify({ cluster: "web", nodes: NODES, setup: [], ...keys });
  const settings = parseQuorateYaml(text, "q.yaml");
  const result = parseFileConfiguration(text, "q.yaml", CONTEXT);
  assert.ok(settings.kind === "ok" && result.kind === "ok", JSON.stringify([settings, result]));
  return { ...settings.config, ...pick(result.declared, "configuration", "arbitration") };
}

for (const [command, counterparts] of Object.entries(COMMANDS))
  test(`the file has each option of crm ${command}`, async () => {
    const [level, name = ""] = command.split(" ");
    const { options = [] } = await loadCommand(level, name);
    const flags = options.flatMap(({ flags, isInapplicable }) =>
      isInapplicable ? [] : (/--[\w-]+/.exec(flags) ?? []),
    );
    // These belong to every command that changes the cluster.
    const own = flags.filter((flag) => !["--dry-run", "--run-checks", "--show-resources"].includes(flag));
    assert.deepEqual(
      own.sort(),
      Object.keys(counterparts).sort(),
      "give the option a key in quorate.yaml, and list it here",
    );
    for (const [flag, files] of Object.entries(counterparts))
      if (typeof files !== "string") assert.notDeepEqual(read(files[0]), read(files[1]), flag);
  });
