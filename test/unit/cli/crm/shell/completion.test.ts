/** Tab completion in the crm shell. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { complete } from "../../../../../src/cli/crm/shell/completion.js";
import type { CompletionSource } from "../../../../../src/cli/crm/shell/completion-source.js";
import { agentNames, configurationCandidates } from "../../../../../src/cli/crm/shell/configuration-completion.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { clusterState } from "../../../status/cluster-states.js";

const { configuration } = clusterState().revision;

const NAMES: CompletionSource = {
  nodes: ["lb1", "lb2", "lb3"],
  configuration: {
    ...configuration,
    constraints: [{ kind: "location", id: "l-web", resource: "g-web", node: "lb1", score: 100 }],
    nodes: { lb1: { attributes: optionsOf({ rack: "1" }) } },
  },
  servers: () => ["app/one", "app/two", "static/one"],
  agents: () => ["ocf:heartbeat:IPaddr2", "ocf:heartbeat:Dummy", "ocf:quorate:vip", "stonith:fence_ipmilan"],
  metadata: async (agent) =>
    /IPaddr2$/.test(agent)
      ? {
          name: "IPaddr2",
          shortDescription: "",
          longDescription: "",
          parameters: [
            { name: "ip", required: true, unique: false, reloadable: false, type: "string", shortDescription: "" },
            {
              name: "lvs_support",
              required: false,
              unique: false,
              reloadable: false,
              type: "boolean",
              shortDescription: "",
            },
          ],
          actions: [{ name: "monitor", timeout: "20s", interval: "10s" }, { name: "meta-data" }],
        }
      : undefined,
  shadows: async () => ["trial"],
  files: (prefix) => [`${prefix}web.yaml`],
};

async function completions(line: string, level?: string): Promise<string> {
  const [candidates] = await complete(line, level, async () => NAMES);
  return candidates.join(",");
}

type Case = readonly [line: string, candidates: string];

test("completes levels, commands, resources, nodes and options", async () => {
  const cases: readonly Case[] = [
    ["no", "node "],
    ["node st", "standby,status-attr"],
    ["node standby ", "lb1,lb2,lb3"],
    ["node standby lb1 lb", "lb1,lb2,lb3"],
    ["node fence lb1 ", ""],
    ["resource move vip ", "lb1,lb2,lb3"],
    ["rsc mo g", "g-web "],
    ["resource move g-web --pi", "--pin "],
    ["resource move g-web lb2 10m f", "force "],
    ["resource maintenance vip ", "off,on"],
    ["node attribute lb1 s", "set,show"],
    ["node attribute lb1 show r", "rack "],
    ["status by", "bynode "],
    ["help node fe", "fence "],
    ["cib use t", "trial "],
    ["cd ../re", "../resource "],
    ['node standby "lb', ""],
    ["bogus ", ""],
    ["node bogus ", ""],
  ];
  for (const [line, candidates] of cases) assert.equal(await completions(line), candidates, line);
});

test("completes a level's commands and the shell commands", async () => {
  assert.match(await completions("", "node"), /^accept-listener,attribute,cd,.*,standby,/);
  assert.equal(await completions("mig", "resource"), "migrate ");
  assert.equal(await completions("standby ", "node"), "lb1,lb2,lb3");
  assert.equal(await completions("qu", "node"), "quit ");
  assert.equal(await completions("node sho"), "show ");
});

test("completes configure statements", async () => {
  const cases: readonly Case[] = [
    ["property no-q", "no-quorum-policy="],
    ["property no-quorum-policy=f", "no-quorum-policy=fence,no-quorum-policy=freeze"],
    ["property stonith-timeout=", "stonith-timeout=60s "],
    ["property maintenance-mode=t", "maintenance-mode=true "],
    ["delete l", "l-web "],
    ["delete g-web v", "vip "],
    ["load update ", "web.yaml "],
  ];
  for (const [line, candidates] of cases) assert.equal(await completions(line, "configure"), candidates, line);
  assert.equal(await completions("configure property no-q"), "no-quorum-policy=");
});

test("completes parameters and operations from the agent's metadata", async () => {
  const cases: readonly Case[] = [
    ["primitive x IPaddr2 params i", "ip="],
    ["primitive x IPaddr2 params ip=192.0.2.1 ", "params meta utilization op lvs_support="],
    ["primitive x IPaddr2 lvs_support=", "lvs_support=true lvs_support=false"],
    ["primitive x IPaddr2 op m", "monitor"],
    ["primitive x IPaddr2 op monitor t", "timeout= timeouts="],
    ["primitive x IPaddr2 op monitor timeout=", "timeout=20s"],
    ["primitive x IPaddr2 op monitor on-fail=s", "on-fail=stop on-fail=standby"],
    ["primitive x IPaddr2 meta target-role=S", "target-role=Stopped target-role=Started"],
    ["primitive x stonith:fence_ipmilan pcmk_host_c", "pcmk_host_check="],
    ["clone c vip meta inter", "interleave="],
    ["location l v", "vip"],
    ["location l vip 100: ", "lb1 lb2 lb3"],
    ["set vip.i", "vip.ip vip.is-managed"],
    ["fencing_topology lb1: f", "fence-lb1"],
  ];
  for (const [line, candidates] of cases) {
    const words = line.split(" ");
    const command = words.shift() ?? "";
    const prefix = words.pop() ?? "";
    const all = await configurationCandidates(command, words, prefix, NAMES);
    assert.equal([...new Set(all)].filter((each) => each.startsWith(prefix)).join(" "), candidates, line);
  }
});

test("completes the names of backends and servers", async () => {
  assert.deepEqual((await complete("backend drain app/", undefined, async () => NAMES))[0], ["app/one", "app/two"]);
  assert.deepEqual((await complete("backend list ", undefined, async () => NAMES))[0], ["app", "static"]);
});

test("completes an agent by class and provider, or by type alone", () => {
  const offers = (prefix: string) =>
    [...new Set(agentNames(NAMES.agents(), prefix))].filter((name) => name.startsWith(prefix)).join(" ");
  assert.equal(offers(""), "systemd: lsb: service: ocf: stonith: IPaddr2 Dummy");
  assert.equal(offers("ocf:"), "ocf:heartbeat: ocf:quorate:");
  assert.equal(offers("ocf:heartbeat:"), "ocf:heartbeat:IPaddr2 ocf:heartbeat:Dummy");
  assert.equal(offers("IP"), "IPaddr2");
});

test("the names of commands are completed without asking the cluster", async () => {
  const [candidates] = await complete("resource stat", undefined, () => assert.fail("the source was loaded"));
  assert.deepEqual(candidates, ["status "]);
});

test("does not offer names that a shell or a terminal would interpret", async () => {
  const source = { ...NAMES, shadows: async () => ["trial", "$(id)", "a;id", "\u001b[2J"] };
  assert.deepEqual(await complete("cib use ", undefined, async () => source), [["trial "], ""]);
});
