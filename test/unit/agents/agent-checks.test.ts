// Tags: isolated
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { checkAgainstAgents, lookUpAgents } from "../../../src/agents/agent-checks.js";
import { agentPath, installedAgents, isInstalled } from "../../../src/agents/agent-files.js";
import { readAgentMetadata } from "../../../src/agents/metadata-run.js";
import { type AgentName, EMPTY_CONFIGURATION, formatAgent, parseAgent } from "../../../src/core/cib/configuration.js";
import { formatProblem } from "../../../src/formats/common/problem.js";
import { parseCrmText } from "../../../src/formats/crm/parser.js";
import { holdTimeout } from "../../hold-timeout.js";
import { eventually, lineWritten } from "../../lab/support/eventually.js";
import { alive } from "../resource-agents/agent-under-test.js";

/** Agents of a provider `test`, each a small shell script. */
const AGENTS = {
  good: `cat <<'END'
<resource-agent name="good"><parameters>
<parameter name="ip" required="1"/><parameter name="netmask"/><parameter name="new" required="1" obsoletes="old"/><parameter name="old" required="1"/>
<parameter name="usual" required="1"><content type="string" default="x"/></parameter>
</parameters></resource-agent>
END`,
  garbage: "echo hello",
  fails: "exit 3",
  floods: "while :; do echo xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx; done",
  hangs: 'sleep 1000 & echo $! $$ > "$(dirname "$0")/pids"; wait',
};

const root = mkdtempSync(join(tmpdir(), "quorate-agents-"));
const directory = join(root, "resource.d", "test");

before(() => {
  mkdirSync(directory, { recursive: true });
  for (const [name, script] of Object.entries(AGENTS)) {
    writeFileSync(join(directory, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(directory, name), 0o755);
  }
  writeFileSync(join(directory, "notes.txt"), "no program");
  process.env.OCF_ROOT = root;
});

after(() => {
  delete process.env.OCF_ROOT;
  rmSync(root, { recursive: true });
});

const ocf = (type: string): AgentName => ({ class: "ocf", provider: "test", type });

describe("installed agents", () => {
  it("are found for every provider", () => {
    assert.ok(isInstalled({ class: "ocf", provider: "quorate", type: "Dummy" }));
    assert.ok(isInstalled({ class: "stonith", type: "fence_lab" }));
    assert.ok(isInstalled(ocf("good")));
    assert.ok(!isInstalled(ocf("notes.txt")));
    assert.ok(!isInstalled(ocf("nothing")));
  });

  it("are listed without libraries and other files", () => {
    const names = installedAgents().map(formatAgent);
    for (const name of ["ocf:quorate:vip", "ocf:test:good", "stonith:fence_lab"]) assert.ok(names.includes(name), name);
    for (const name of ["ocf:test:notes.txt", "ocf:quorate:lib", "ocf:quorate:fence_lab"])
      assert.ok(!names.includes(name), name);
  });

  it("cannot be named by a path that escapes their directory", () => {
    assert.equal(agentPath({ class: "ocf", provider: "..", type: "x" }), undefined);
    assert.equal(agentPath({ class: "ocf", provider: "a", type: "../../bin/sh" }), undefined);
    assert.equal(agentPath({ class: "stonith", type: "/bin/sh" }), undefined);
  });
});

describe("meta-data", () => {
  it("is readable for every bundled agent", async () => {
    for (const agent of installedAgents().filter(
      ({ provider, type }) => provider === "quorate" || type === "fence_lab",
    ))
      assert.equal((await readAgentMetadata(agent)).kind, "metadata", formatAgent(agent));
  });

  for (const [type, expected] of [
    ["garbage", /its meta-data/],
    ["fails", /exit status 3/],
    ["floods", /more than 1 MiB/],
  ] as const) {
    it(`is unreadable, with a reason, for the agent "${type}"`, async () => {
      const result = await readAgentMetadata(ocf(type));
      assert.ok(result.kind === "unreadable");
      assert.match(result.reason, expected);
    });
  }

  it("times out for a hanging agent, whose processes are killed", async (context) => {
    const expire = holdTimeout(context, 1500);
    const reading = readAgentMetadata(ocf("hangs"), 1500);
    await lineWritten(join(directory, "pids"));
    await expire();
    const result = await reading;
    assert.ok(result.kind === "unreadable");
    assert.match(result.reason, /within 1500 ms/);
    const pids = readFileSync(join(directory, "pids"), "utf8").trim().split(" ");
    for (const pid of pids) await eventually(`${pid} is gone`, () => assert.ok(!alive(Number(pid))));
  });

  it("is not requested from a missing agent", async () => {
    assert.deepEqual(await readAgentMetadata(ocf("nothing")), { kind: "not-installed" });
  });
});

describe("checkAgainstAgents", () => {
  async function check(text: string): Promise<string[]> {
    const result = parseCrmText(text, "f", { nodeIds: { lb1: 1 } });
    assert.ok(result.kind === "ok", JSON.stringify(result));
    const issues = checkAgainstAgents(result.configuration, await lookUpAgents(result.configuration));
    return issues.map((issue) => `${issue.severity}: ${formatProblem(result.locate(issue))}`);
  }

  it("accepts valid parameters", async () => {
    assert.deepEqual(await check("primitive a ocf:test:good ip=1 netmask=2 new=3"), []);
    assert.deepEqual(await check("primitive a ocf:test:good ip=1 old=3 trace_ra=1 trace_dir=/t"), []);
    assert.deepEqual(await check("primitive f stonith:fence_lab switch=/x pcmk_host_list=lb1"), []);
    assert.deepEqual(await lookUpAgents(EMPTY_CONFIGURATION), { byAgent: new Map(), installed: [] });
  });

  it("reports unknown and missing parameters with their positions", async () => {
    assert.deepEqual(await check("primitive p ocf:test:good new=1 \\\n params netmsk=2\ngroup g p"), [
      'error: f:2:9: unknown parameter of ocf:test:good "netmsk" (did you mean "netmask"?)',
      "error: f:1:11: p lacks the required parameter ip of ocf:test:good",
    ]);
    assert.deepEqual(await check("primitive f stonith:fence_lab swich=/x"), [
      'error: f:1:31: unknown parameter of stonith:fence_lab "swich" (did you mean "switch"?)',
      "error: f:1:11: f lacks the required parameter switch of stonith:fence_lab",
    ]);
  });

  it("warns of a switch whose value a fence agent would ignore", async () => {
    const lookup = await readAgentMetadata({ class: "stonith", type: "fence_lab" });
    assert.ok(lookup.kind === "metadata");
    const parameters = lookup.metadata.parameters.map((each) =>
      each.name === "switch" ? { ...each, type: "boolean" } : each,
    );
    const byAgent = new Map([["stonith:fence_lab", { ...lookup, metadata: { ...lookup.metadata, parameters } }]]);
    const messages = (value: string) => {
      const result = parseCrmText(`primitive f stonith:fence_lab switch=${value}`, "f", { nodeIds: { lb1: 1 } });
      assert.ok(result.kind === "ok");
      return checkAgainstAgents(result.configuration, { byAgent, installed: [] }).map(({ message }) => message);
    };
    assert.deepEqual(messages("True"), []);
    assert.match(messages("y").join(), /ignores this value of switch/);
  });

  it("refuses a fence device that would switch one machine in the name of several nodes", async () => {
    const device = "primitive f stonith:fence_lab switch=/x";
    assert.deepEqual(await check(`${device} port=1 pcmk_host_list=lb1`), []);
    for (const params of ["port=1 pcmk_host_list=lb1,lb2", "plug=1"])
      assert.match((await check(`${device} ${params}`)).join(), /^error: .*f always switches the one machine/);
  });

  it("reports an address used by two resources, in any notation", async () => {
    const text = "primitive a ocf:quorate:vip ip=fd00::1\nprimitive b ocf:quorate:vip ip='198.18.0.1 fd00:0::1'";
    assert.deepEqual(await check(`${text}\nprimitive c ocf:quorate:vip ip=198.18.0.2`), [
      "error: f:1:29: a and b use the same address: fd00::1",
      "error: f:2:29: b and a use the same address: 198.18.0.1 fd00:0::1",
    ]);
  });

  it("accepts one address on different interfaces, if both resources name theirs", async () => {
    const pair = (nic: string) =>
      `primitive a ocf:quorate:vip ip=fe80::1 nic=eth0\nprimitive b ocf:quorate:vip ip=fe80::1 ${nic}`;
    assert.deepEqual(await check(pair("nic=eth1")), []);
    for (const nic of ["nic=eth0", ""]) assert.match((await check(pair(nic))).join(), /a and b use the same address/);
  });

  it("reads the parameters of a resource equally often, however many other addresses there are", async () => {
    const agent = { class: "ocf", provider: "quorate", type: "vip" } as const;
    const lookup = { byAgent: new Map([[formatAgent(agent), await readAgentMetadata(agent)]]), installed: [] };
    const countReads = (length: number) => {
      let reads = 0;
      const resources = Array.from({ length }, (_, index) => ({
        ...({ kind: "primitive", id: `a${index}`, agent, meta: [], utilization: [], operations: [] } as const),
        get params() {
          if (index === 0) reads++;
          return [{ id: `a${index}-params`, score: 0, values: { ip: `198.18.0.${index + 1}` } }];
        },
      }));
      assert.deepEqual(checkAgainstAgents({ ...EMPTY_CONFIGURATION, resources }, lookup), []);
      return reads;
    };
    assert.equal(countReads(20), countReads(2));
  });

  it("reports an agent that is not installed", async () => {
    assert.deepEqual(await check("primitive a ocf:test:goood"), [
      'error: f:1:13: unknown agent (not installed on this node) "ocf:test:goood" (did you mean "ocf:test:good"?)',
    ]);
    assert.deepEqual(await check("primitive a vip"), [
      'error: f:1:13: agent ocf:heartbeat:vip is not installed on this node (did you mean "ocf:quorate:vip"?)',
    ]);
    assert.deepEqual(await check("primitive a Filesystem"), [
      "error: f:1:13: agent ocf:heartbeat:Filesystem is not installed on this node: install the package resource-agents",
    ]);
  });

  it("warns once if an agent's metadata is unreadable", async () => {
    assert.deepEqual(await check("primitive a ocf:test:fails x=1\nprimitive b ocf:test:fails y=1"), [
      "warning: f:1:13: parameters of ocf:test:fails cannot be checked: meta-data failed with exit status 3",
    ]);
  });

  it("uses full agent names", () => assert.equal(formatAgent(parseAgent("vip") ?? ocf("")), "ocf:heartbeat:vip"));
});
