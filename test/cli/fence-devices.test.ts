/** `crm fence add` and `remove`, and the key `fence` in `crm configure apply`, against devices that the test plays. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import type { NodeInput } from "../../src/core/protocol/host-io.js";
import type { FenceAgentResult, FenceAgentSpec } from "../../src/core/resources/fencing/agent-call.js";
import { AS_ROOT } from "./support/provider-cluster.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const PASSWORD = "open sesame";
const LOGIN = "ip:ipaddr! username:login! password:passwd plug:port separator";
const AGENTS: Readonly<Record<string, string>> = {
  fence_test_bmc: metadata(`${LOGIN.replace("!", "")} port_as_ip`, "on off reboot status monitor"),
  fence_test_vm: metadata(`${LOGIN} community`, "on off reboot status list monitor"),
  fence_test_disk: metadata(
    "devices plug:port",
    "off status monitor",
    '<action name="on" on_target="1" automatic="1"/>',
  ),
};
const MACHINES: Readonly<Record<string, string>> = { 101: "lb1", 102: "lb2", 103: "lb3", 104: "spare" };
const BMCS = "--node lb1=198.18.0.101 --node lb2=198.18.0.102 --node lb3=198.18.0.103";

/** A parameter is `NAME[:OLD_NAME][!]`, where `!` means required. */
function metadata(parameters: string, actions: string, extraAction = ""): string {
  const parameterXml = parameters.split(" ").map((word) => {
    const [name, old] = word.replace("!", "").split(":");
    const current = `<parameter name="${name}" required="${word.endsWith("!")}" ${old ? `obsoletes="${old}"` : ""}/>`;
    return old ? `${current}<parameter name="${old}"/>` : current;
  });
  const actionXml = [...actions.split(" ").map((name) => `<action name="${name}"/>`), extraAction];
  return `<resource-agent><parameters>${parameterXml.join("")}</parameters><actions>${actionXml.join("")}</actions></resource-agent>`;
}

function answer({ agent, action, params }: FenceAgentSpec, password: string): FenceAgentResult {
  const result = (rc: number, exitReason = "", output = ""): FenceAgentResult => ({
    kind: "exited",
    rc,
    output,
    exitReason,
    execMs: 1,
  });
  if (agent === "fence_test_disk")
    return action === "status" && params.devices === "/dev/data" ? result(2) : result(1, "cannot open the file");
  if (params.ip === "198.18.0.99") return { ...result(1), kind: "timed-out" };
  if (params.password !== password && !params.community) return result(1, `login with ${params.password} denied`);
  const list = Object.entries(MACHINES).map((pair) => pair.join(params.separator));
  if (action === "list") return result(0, "", list.join("\n"));
  return result(params.plug === "104" || params.ip === "198.18.0.104" ? 2 : 0);
}

async function open(context: TestContext, configuration = "primitive db ocf:test:Dummy") {
  const directory = process.env.QUORATE_FENCE_DIR ?? assert.fail("the host is not hidden");
  mkdirSync(directory, { recursive: true });
  const write = (name: string, text: string, mode = 0o600) => {
    writeFileSync(join(directory, name), text, { mode });
    return join(directory, name);
  };
  for (const [agent, xml] of Object.entries(AGENTS)) write(agent, `#!/bin/sh\necho '${xml}'\n`, 0o755);
  const device = { password: PASSWORD };
  const mapInput = (input: NodeInput): NodeInput => {
    if (input.kind !== "host-task-finished" || input.task.task !== "try-fence-agent") return input;
    const message = JSON.stringify(answer(JSON.parse(input.task.subject), device.password));
    return { ...input, result: { kind: "done", message } };
  };
  const cluster = await SimulatedCluster.open(configuration, { mapInput });
  context.after(() => cluster.close());
  cluster.stopClock();
  return {
    cluster,
    device,
    write,
    login: `username=admin --password-file ${write("password", `\uFEFF${PASSWORD}\r\n`)}`,
  };
}

test("each BMC gets a device, all in one change, and a failed check stores nothing", AS_ROOT, async (context) => {
  const { cluster, device, write, login } = await open(context);
  const add = `fence add fence_test_bmc ${login}`;
  const initial = cluster.state.revision;
  const wrong = `fence add fence_test_bmc login=admin --password-file ${write("wrong", "guess\n")} ${BMCS}`;
  const mistakes: readonly (readonly [string, number, RegExp])[] = [
    [wrong, ExitCode.error, /lb2 cannot read the power state of lb1 .*: login with \*+ denied/],
    [
      `${add} --node lb1=198.18.0.104 --force`,
      ExitCode.error,
      /lb1 is running, but the machine at 198.18.0.104 is off/,
    ],
    [`${add} --node lb1=198.18.0.99`, ExitCode.error, /no answer within 30s/],
    [`${add} pasword_x=1 usernme=a ${BMCS}`, ExitCode.invalidConfiguration, /usernme.*did you mean "username"/],
    [`${add} passwd=guess ${BMCS}`, ExitCode.invalidConfiguration, /passwd must not be a parameter/],
    [`${add} pcmk_status_action=off ${BMCS}`, ExitCode.invalidConfiguration, /could switch a machine/],
    [`fence add fence_test_bmc username=admin ${BMCS}`, ExitCode.usage, /no terminal.*--password-file/],
  ];
  for (const [line, exitCode, expected] of mistakes) {
    const output = await cluster.crm(line, exitCode);
    assert.match(output, expected);
    assert.match(output, /nothing was stored/);
    assert.doesNotMatch(output, /guess/);
  }
  const asked = cluster.requests.length;
  assert.match(
    await cluster.crm(`fence add fence_test_bmc username=admin ${BMCS} --dry-run`),
    /Not verified.*dry run/s,
  );
  assert.ok(!cluster.requests.slice(asked).some(({ kind }) => kind === "inspect-host"));
  assert.deepEqual(cluster.state.revision, initial);

  const output = await cluster.crm(`${add} ${BMCS}`);
  assert.match(output, /^lb1: the machine at 198.18.0.101 is on \(asked by lb2\)$/m);
  assert.match(output, /Run this on lb1: crm fence test lb2\n$/);
  const writes = cluster.requests.filter(({ kind, validateOnly }) => kind === "replace-configuration" && !validateOnly);
  assert.equal(writes.length, 1);
  assert.deepEqual(cluster.state.revision.secrets?.["fence-lb3"], { password: PASSWORD });
  assert.ok(!JSON.stringify([output, cluster.journal, cluster.state.revision.configuration]).includes(PASSWORD));
  assert.match(await cluster.crm(`fence add fence_test_bmc username=admin ${BMCS}`), /Nothing to change/);

  device.password = "new one";
  const change = "fence add fence_test_bmc username=admin ip=198.18.0.102 --node lb2";
  assert.match(await cluster.crm(change, 0, () => device.password), /password of fence-lb2 will be replaced/);
  assert.deepEqual(cluster.state.revision.secrets?.["fence-lb2"], { password: "new one" });

  assert.doesNotMatch(output, /no fence device for/);
  const declined = await cluster.crm("fence remove fence-lb3", ExitCode.error, () => "n");
  assert.match(declined, /db will lose the protection of fencing on lb3/);
  await cluster.crm("fence remove fence-lb3");
  const { configuration, secrets } = cluster.state.revision;
  assert.doesNotMatch(JSON.stringify([configuration, secrets]), /fence-lb3/);
  assert.match(await cluster.crm(change, 0, () => device.password), /no fence device for lb3 yet/);
});

test("a hypervisor's machines are found by name, but a file must have their plugs", AS_ROOT, async (context) => {
  const { cluster, write, login } = await open(context);
  const add = `fence add fence_test_vm ip=198.18.0.10 ${login}`;
  assert.match(
    await cluster.crm(`${add} --node lb1=lb9`, ExitCode.invalidConfiguration),
    /no machine "lb9".*104 \(spare\)/s,
  );
  assert.match(
    await cluster.crm(`${add} --node lb1=102 --node lb2=101 --dry-run --run-checks`),
    /lb1 gets the machine that is named lb2/,
  );
  assert.doesNotMatch(await cluster.crm(add), /gets the machine/);
  assert.match(await cluster.crm("configure show fence-test-vm"), /pcmk_host_map="lb1:101;lb2:102;lb3:103"/);

  // As after a restore on other machines.
  await cluster.crm("resource param fence-test-vm set pcmk_host_map lb1:102;lb2:101;lb3:103");
  assert.match(await cluster.crm(add, ExitCode.invalidConfiguration), /stored plug, lb1 .*plug 101 is named lb1/);
  await cluster.crm(`${add} --node lb1 --node lb2`);
  assert.match(await cluster.crm("configure show fence-test-vm"), /pcmk_host_map="lb1:101;lb2:102;lb3:103"/);

  await cluster.crm("fence add fence_test_vm ip=198.18.0.20 username=a community=private --name pdu", 0, () =>
    assert.fail("asked"),
  );
  assert.deepEqual(cluster.state.revision.secrets?.pdu, { community: "private" });
  assert.doesNotMatch(JSON.stringify([cluster.journal, cluster.state.revision.comment]), /private/);

  const apply = (nodes: string, exitCode: number) => {
    const params = "{ ip: 198.18.0.30, username: a }";
    const entry = `{ agent: fence_test_vm, name: third, params: ${params}, password-file: ${write("file", PASSWORD)}, nodes: ${nodes} }`;
    return cluster.crm(`configure apply ${write("q.yaml", `cluster: sim\nfence:\n  - ${entry}\n`)}`, exitCode);
  };
  assert.match(await apply("[lb1]", ExitCode.invalidConfiguration), /write nodes: \{ lb1: "101" \}/);
  await apply("{ lb1: 101 }", 0);
  assert.deepEqual(cluster.state.revision.secrets?.third, { password: PASSWORD });

  await cluster.crm("configure fencing_topology lb1: pdu,third");
  assert.match(await cluster.crm("fence remove pdu", ExitCode.unsafe), /third alone would count as fencing lb1/);
  assert.match(
    await cluster.crm("fence remove pdu third"),
    /No service loses its protection.*fencing_topology of lb1/s,
  );
});

test("a storage agent is not verified, and its restarts are announced", AS_ROOT, async (context) => {
  const { cluster } = await open(context, "primitive power stonith:fence_sim\nprimitive db ocf:test:Dummy");
  assert.match(await cluster.crm("fence add fence_test_disk devices=/dev/typo", ExitCode.error), /lb1 cannot use/);
  const output = await cluster.crm("fence add fence_test_disk devices=/dev/data");
  assert.match(output, /^lb3: not verified, .*lb3 reaches the device/m);
  assert.match(output, /db will restart.*reboot the node yourself/s);
});
