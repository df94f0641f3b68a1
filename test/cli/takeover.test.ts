/** The guards of the takeovers and of the ways back, against a model. takeover-faults.test.ts has the complete sweeps. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { userPermissions } from "../../src/core/access/rules.js";
import { withMaintenance } from "../../src/core/change/imported-placement.js";
import { listChecks } from "../../src/core/cib/health/checks.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import { INFINITY } from "../../src/core/model/score.js";
import type { Holdings } from "../../src/core/protocol/holdings.js";
import { ADDRESS, type Model } from "./support/takeover/model.js";
import { AGENT, type PacemakerModel } from "./support/takeover/pacemaker.js";
import {
  type Direction,
  FROM_PACEMAKER,
  FROM_PRIMARY,
  FROM_PROXY,
  FROM_UNIT,
  PAIR,
  sweep,
  THREE,
  TO_PACEMAKER,
  TO_PRIMARY,
  TO_PROXY,
  TO_UNIT,
} from "./support/takeover/sweep.js";

type Change<M> = (model: M) => unknown;

/** After each change, the command must refuse with that message before its first step. */
function testRefusals<M extends Model>(
  { name, prepare, command }: Direction<M>,
  cases: readonly [RegExp, Change<M>][],
  options = {},
) {
  for (const [message, change] of cases)
    test(`${name} refuses: ${message.source}`, async () => {
      const model = await prepare(PAIR);
      await change(model);
      const { error = "", calls } = await model.run(command, { options });
      assert.match(error, message);
      assert.deepEqual(calls, []);
    });
}

/** Each change happens at the first call that matches. The command must roll back with that message. */
function testRollbacks<M extends Model>(
  { name, prepare, command }: Direction<M>,
  cases: readonly [message: RegExp, call: RegExp, Change<M>][],
) {
  for (const [message, trigger, change] of cases)
    test(`${name} rolls back: ${message.source}`, async () => {
      const model = await prepare(PAIR);
      const before = model.inCharge();
      const changes = [change];
      const inject = (call: string) => void (trigger.test(call) && changes.pop()?.(model));
      const { error = "" } = await model.run(command, { inject });
      assert.match(error, message);
      assert.match(error, new RegExp(`${before} is (still )?in charge`));
      assert.deepEqual(model.inCharge(), before);
      assert.deepEqual([...model.violations], []);
    });
}

const losePeer = (model: Model) => model.setPower("lb2", false);
const pauseQuorate = ({ quorate }: Model) => {
  quorate.configuration = withMaintenance(quorate.configuration, true);
};
const set = (fields: Partial<PacemakerModel>) => (model: Model) => Object.assign(model, fields);
const editFile = (from: string, to: string) => (model: Model) => set({ file: model.file.replace(from, to) })(model);
const setProgram = (program: string, state: "running" | "retired") => (model: Model) =>
  model.machine("lb2").programs.set(program, state);
const removeProgram = (program: string) => (model: Model) => model.machine("lb2").programs.delete(program);
const report = (fields: object) => (model: Model) => Object.assign(model.machine("lb2").report, fields);
const reportProgram = (program: string, fields: object) => (model: Model) => {
  model.machine("lb2").programReports[program] = fields;
};
const setAttribute =
  (name: string, ...nodes: string[]) =>
  (model: Model) => {
    for (const node of nodes) model.quorate.setAttribute(node, name, "on");
  };
const addAddress =
  (id: string) =>
  ({ quorate }: Model) => {
    const agent = { class: "ocf", provider: "quorate", type: "vip" } as const;
    const options = { params: optionsOf({ ip: ADDRESS }), meta: optionsOf({ "is-managed": "false" }), operations: [] };
    quorate.configuration = { ...quorate.configuration, resources: [{ kind: "primitive", id, agent, ...options }] };
  };
const configure =
  (manager: "pacemaker" | "quorate", ...lines: string[]) =>
  (model: PacemakerModel) =>
    model.configure(model[manager], ...lines);
const editXml = (from: string, to: string) => set({ mapXml: (xml) => xml.replace(from, to) });

/** The resource turns up on lb1, and the next probe of either manager finds it there. */
function displace(model: PacemakerModel): void {
  model.machine("lb2").active.delete(AGENT);
  model.machine("lb1").active.add(AGENT);
  model.pacemaker.refresh();
  model.quorate.refresh();
}

const RULED_MAINTENANCE = "property later: rule date gt 2999-01-01 maintenance-mode=false";

testRefusals(FROM_PACEMAKER, [
  [/lb2 is offline: run/, losePeer],
  [/tools are not installed/, set({ isInstalled: false })],
  [/taken over on lb2 already/, setProgram("corosync", "retired")],
  [/would replace own/, addAddress("own")],
  [/Pacemaker does not run on lb2/, removeProgram("pacemakerd")],
  [/sbd runs on lb2/, report({ dependents: ["sbd"] })],
  [
    /but this cluster has lb1, lb2/,
    set({ mapXml: (xml) => xml.replace(/<node [^>]*"lb1"\/>|<node_state [^>]*"lb1".*?<\/node_state>/gs, "") }),
  ],
  [/lb1 is offline under Pacemaker/, ({ pacemaker }) => pacemaker.changeNode("lb1", () => ({ state: "left" }))],
  [/a rule decides/, configure("pacemaker", RULED_MAINTENANCE)],
  [/has no witness/, setProgram("corosync-qdevice", "running")],
  [/without corosync's settings/, set({ file: "totem {" })],
  [/Quorate would stop ip on lb2/, editXml('score="10"', 'score="-INFINITY"')],
  [/lrm\/secrets/, editXml(ADDRESS, "lrm://")],
]);

const GROUP_DENIAL = `<acls><acl_role id="blind"><acl_permission id="p" kind="deny" reference="ip"/></acl_role>
  <acl_group id="staff"><role id="blind"/></acl_group></acls></configuration>`;
const addMeta = (name: string, value: string) =>
  editXml("</meta_attributes>", `<nvpair id="added" name="${name}" value="${value}"/>$&`);

testRefusals(FROM_PACEMAKER, [
  [/ip: Pacemaker ignores check=command:id/, addMeta("check", "command:id")],
  [/ip: Pacemaker ignores trace-directory=\/etc/, addMeta("trace-directory", "/etc")],
  [
    /base: Pacemaker ignores check-user=app/,
    configure("pacemaker", `rsc_template base ocf:heartbeat:${AGENT} meta check-user=app`),
  ],
  [/blind would deny nothing to staff/, editXml("</configuration>", GROUP_DENIAL)],
]);

test("the plan shows every option that only Quorate acts on, and the way back drops them", async () => {
  const model = await FROM_PACEMAKER.prepare(PAIR);
  model.configure(model.pacemaker, "op_defaults fails=9", "property two-node-mode=availability");
  addMeta("check", "command:id")(model);
  const { output } = await model.run(FROM_PACEMAKER.command, { force: true });
  for (const setting of ["fails=9", "two-node-mode=availability", "check=command:id"])
    assert.ok(output.includes(`Pacemaker ignores ${setting}`), output);
  await model.run(TO_PACEMAKER.command);
  assert.doesNotMatch(JSON.stringify(model.pacemaker.configuration), /fails|availability|command:id/);
});

test("the plan shows the transient attributes, and the takeover those that have changed since", async () => {
  const model = await FROM_PACEMAKER.prepare(PAIR);
  model.pacemaker.setAttribute("lb2", "early", "1");
  const inject = () => void model.pacemaker.setAttribute("lb1", "late", "2");
  const { output } = await model.run(FROM_PACEMAKER.command, { inject });
  assert.match(output, /that are copied:.*lb2: early=1.*Steps:.*since the plan, on lb1: late=2/s);
});

test("Quorate's ACLs stay on after the way back", async () => {
  const model = await TO_PACEMAKER.prepare(PAIR);
  model.configure(model.quorate, "property enable-acl=true");
  await model.run(TO_PACEMAKER.command);
  model.assertSound();
  assert.deepEqual(userPermissions("alice", model.quorate.configuration), []);
});

testRollbacks(FROM_PACEMAKER, [
  [/has changed since the plan/, /maintenance-mode/, configure("pacemaker", "location new ip 5: lb2")],
  [/^lb2 is offline/, /restore-backup/, losePeer],
  [/Quorate would stop ip on lb2/, /restore-backup/, setAttribute("standby", "lb2")],
  [/has ended Pacemaker's maintenance/, /restore-backup/, (model) => model.pause(false)],
  [/ip was on lb2, but Quorate finds it on lb1/, /retire corosync/, displace],
]);

test("from-pacemaker leaves Pacemaker running if the probes find a resource elsewhere", async () => {
  const model = await FROM_PACEMAKER.prepare(PAIR);
  const inject = (call: string) => void (call === "restore-backup" && displace(model));
  const { error = "", calls } = await model.run(FROM_PACEMAKER.command, { inject });
  assert.match(error, /ip was on lb2, but Quorate finds it on lb1.*Pacemaker is in charge/);
  assert.doesNotMatch(calls.join(), /retire/);
});

test("from-pacemaker resumes Pacemaker without the help of Quorate's daemon", async () => {
  const model = await FROM_PACEMAKER.prepare(PAIR);
  await model.run(FROM_PACEMAKER.command, { inject: (call) => (call === "get-state" ? "fails" : undefined) });
  assert.deepEqual(model.inCharge(), ["Pacemaker"]);
});

test("maintenance mode lasts through both directions", async () => {
  const model = await FROM_PACEMAKER.prepare(PAIR);
  model.pause(true);
  for (const { command } of [FROM_PACEMAKER, TO_PACEMAKER]) {
    assert.match((await model.run(command)).report, /has the resources, and is still in maintenance mode/);
    assert.deepEqual(model.inCharge(), []);
  }
});

testRefusals({ ...TO_PACEMAKER, prepare: FROM_PACEMAKER.prepare }, [
  [/has not taken over/, () => undefined],
  [/to end Pacemaker's maintenance mode/, (model) => model.pause(true)],
  [/Pacemaker manages the resources too/, setProgram("corosync", "retired")],
]);

testRefusals(TO_PACEMAKER, [
  [/lb2 was not a node/, removeProgram("pacemakerd")],
  [/a rule decides/, configure("quorate", RULED_MAINTENANCE)],
  [/own uses ocf:quorate:vip/, addAddress("own")],
  [/automatic ticket site/, ({ quorate }) => Object.assign(quorate.state.membership, { tickets: { site: {} } })],
]);

testRollbacks(TO_PACEMAKER, [
  [/lb1 has not joined/, /restore/, editXml('in_ccm="true" crmd="online"', 'in_ccm="false" crmd="offline"')],
  [/Pacemaker has no quorum/, /restore/, editXml('have-quorum="1"', 'have-quorum="0"')],
  [/has not stored site of lb1/, /restore/, editXml("east", "west")],
  [/Pacemaker would stop ip/, /restore/, set({ predicted: [{ operation: "stop", resource: "ip", node: "lb2" }] })],
  [/Pacemaker finds it stopped/, /--refresh/, (model) => model.machine("lb2").active.clear()],
  [/Pacemaker finds it on lb1/, /maintenance-mode --delete/, displace],
]);

test("to-pacemaker neither overwrites nor stops a Pacemaker that starts outside maintenance mode", async () => {
  const model = await TO_PACEMAKER.prepare(PAIR);
  model.pause(false);
  const { error = "", calls } = await model.run(TO_PACEMAKER.command);
  assert.match(error, /has ended Pacemaker's maintenance mode/);
  assert.doesNotMatch(calls.join(), /retire|--replace/);
});

test("from-pacemaker does not stop a Pacemaker whose maintenance mode it cannot confirm", async () => {
  const model = await FROM_PACEMAKER.prepare(PAIR);
  const inject = (call: string) => {
    if (call === "restore-backup") model.pause(false);
    return call === "cibadmin --query" && !model.pacemaker.isPaused ? "fails" : undefined;
  };
  const { error = "" } = await model.run(FROM_PACEMAKER.command, { inject });
  assert.deepEqual([...model.violations], []);
  assert.match(error, /Pacemaker is in charge/);
});

test("the rollback of to-pacemaker does not stop a Pacemaker whose maintenance mode it cannot confirm", async () => {
  const model = await TO_PACEMAKER.prepare(PAIR);
  model.pause(false);
  const inject = (call: string) => (call === "cibadmin --query" ? "fails" : undefined);
  const { error = "", calls } = await model.run(TO_PACEMAKER.command, { inject });
  assert.doesNotMatch(calls.join(), /retire/);
  assert.match(error, /the rollback failed too/);
});

test("the rollback of to-pacemaker retires the other nodes if Pacemaker has not started here", async () => {
  const model = await TO_PACEMAKER.prepare(PAIR);
  const inject = (call: string) => (call === "restore pacemakerd on lb1" ? "fails" : undefined);
  const { error = "" } = await model.run(TO_PACEMAKER.command, { inject });
  assert.match(error, /Quorate is still in charge/);
  model.assertSound();
});

const hold = (fields: Partial<Holdings>) => (model: Model) => Object.assign(model.machine("lb2").holdings, fields);
const HELD_ADDRESS = { address: ADDRESS, prefix: 24, nic: "eth0", text: `${ADDRESS}/24 dev vrrp.51` };
const PLANNED_ROUTE = { text: "default via 198.18.0.1", isPresent: true };

testRefusals(FROM_PROXY, [
  [/lb2 holds the address other, which/, hold({ addresses: [{ ...HELD_ADDRESS, prefix: 32, text: "other" }] })],
  [/lb2 holds the rule from all table 9, .*lost at the next boot/, hold({ rules: [{ text: "from all table 9" }] })],
  [
    /lb2 has the route default, .*deleted with keepalived's virtual interface/,
    hold({ unplannedRoutes: [{ text: "default", isOnVirtualInterface: true }] }),
  ],
  [
    /lb2 could not add the route far, .* no network that contains 198.19.0.1/,
    hold({ planned: { r: { text: "far", isPresent: false, distantGateway: "198.19.0.1" } } }),
  ],
  [/keepalived on lb2 has not written/, hold({ isListed: false })],
  [
    /no node has the route default via 198.18.0.1/,
    (model) => Object.assign(model.machine("lb1").holdings, { planned: { r: { ...PLANNED_ROUTE, isPresent: false } } }),
  ],
  [/the cluster is in maintenance/, pauseQuorate],
  [/lb2 is in maintenance/, setAttribute("maintenance", "lb2")],
  [/lb2 is in standby/, setAttribute("standby", "lb2")],
  [/lb2 is offline/, losePeer],
  [/runs in a container/, report({ containerFile: "/keepalived.conf" })],
  [/taken over on lb2 already/, setProgram("haproxy", "retired")],
  [/runs 2 times/, reportProgram("keepalived", { commands: [["keepalived"], ["keepalived"]] })],
  [/is enabled on lb2, but does not run/, reportProgram("keepalived", { commands: [] })],
  [/configuration id other/, reportProgram("keepalived", { commands: [["keepalived", "-i", "other"]] })],
  [/with an absolute path/, reportProgram("keepalived", { commands: [["keepalived", "-f", "my.conf"]] })],
  [/runs only on lb1/, removeProgram("keepalived")],
  [/does not run on any node/, ({ machines }) => machines.map(({ programs }) => programs.clear())],
  [/vrrp_instance/, set({ file: "global_defs {\n}\n" })],
  [/peer 198.18.0.9 is not a node/, editFile("interface eth0", "$&\nunicast_peer {\n198.18.0.9\n}")],
  [/no node has/, report({ addresses: [] })],
  [/on lb1 and lb2 at once/, (model) => model.machine("lb1").active.add("vip")],
  [/an object named lb-vip/, addAddress("lb-vip")],
  [/already belongs to a resource/, addAddress("own")],
]);

testRefusals(
  FROM_PROXY,
  [
    [/another user can change \/etc/, reportProgram("haproxy", { untrustedPath: "/etc" })],
    [/no master process/, removeProgram("haproxy")],
    [/not read one absolute path/, reportProgram("haproxy", { configurations: ["/other.cfg"] })],
    [
      /this script starts, stops or reloads/,
      editFile("interface eth0", '$&\nnotify_master "/bin/systemctl restart haproxy"'),
    ],
  ],
  { proxy: "haproxy" },
);

test("a proxy's unit runs throughout the takeover and the way back", async () => {
  const model = await FROM_UNIT.prepare(PAIR);
  const { error, output } = await model.run(FROM_UNIT.command);
  assert.equal(error, undefined);
  assert.match(output, /Adopt edge.service on lb1/);
  assert.match(JSON.stringify(model.quorate.configuration), /edge.service/);
  assert.equal((await model.run(TO_UNIT.command)).error, undefined);
  assert.deepEqual([...model.violations], []);
});

test("a check from keepalived is stored as strict", async () => {
  const model = await FROM_PRIMARY.prepare(PAIR);
  assert.equal((await model.run(FROM_PRIMARY.command)).error, undefined);
  const [check] = listChecks({ ...model.quorate.configuration, tags: [] });
  assert.equal(check?.strict, true);
  assert.equal(check.dependents[0]?.kind, "required");
});

testRollbacks(FROM_PROXY, [
  [
    /no other node takes/,
    /retire haproxy/,
    ({ quorate }) => {
      const ban = { kind: "location", id: "ban", resource: "lb-vip", node: "lb1", score: -INFINITY } as const;
      quorate.configuration = { ...quorate.configuration, constraints: [...quorate.configuration.constraints, ban] };
    },
  ],
  [/did not start on lb1/, /retire haproxy/, set({ broken: ["haproxy"] })],
  [/no longer listens on 0.0.0.0:80/, /retire haproxy on lb2/, reportProgram("haproxy", { listeners: [] })],
]);

testRollbacks(FROM_PRIMARY, [
  [/would not run \S+ on any node/, /replace-configuration/, setAttribute("standby", "lb2")],
  [/has started keepalived on lb2 again/, /report/, reportProgram("keepalived", { commands: [["keepalived"]] })],
  [/is not on exactly one node/, /report/, report({ addresses: [] })],
  [/another machine answers/, /report/, set({ duplicates: [ADDRESS] })],
]);

testRefusals({ ...TO_PRIMARY, prepare: FROM_PRIMARY.prepare }, [[/has not taken over/, () => undefined]]);

testRefusals(TO_PRIMARY, [
  [/the cluster is in maintenance/, pauseQuorate],
  [/lb2 is offline/, losePeer],
  [/configuration lacks 198.18.0.100/, editFile(ADDRESS, "198.18.0.101")],
]);

testRollbacks(TO_PROXY, [[/has not claimed/, /restore/, report({ addresses: [] })]]);

testRollbacks(TO_PRIMARY, [[/does not stop/, /replace-configuration/, setAttribute("maintenance", "lb2")]]);

test("to-keepalived does not fall back to a cluster that has taken over only in part", async () => {
  const model = await TO_PRIMARY.prepare(PAIR);
  model.machine("lb1").programs.set("keepalived", "running");
  const { error = "" } = await model.run(TO_PRIMARY.command, {
    inject: (_, index) => (index === 0 ? "fails" : undefined),
  });
  assert.match(error, /cannot resume.*run: crm --force setup to-keepalived/s);
});

test("a failure to start or stop a program leaves one manager in charge", async () => {
  for (const direction of [FROM_PACEMAKER, TO_PACEMAKER, FROM_PRIMARY, TO_PRIMARY])
    await sweep(direction, PAIR, "fails", (call) => /^(retire|restore) (pacemakerd|keepalived) on lb2/.test(call));
});

test("an interruption of the way back leaves one manager in charge", async () => {
  for (const direction of [TO_PACEMAKER, TO_PRIMARY])
    await sweep(direction, PAIR, "interrupted", (call) => call === "replace-configuration");
});

test("the advice after the loss of a node leads to a sound cluster", async () => {
  await sweep(TO_PROXY, PAIR, "node-lost", (call) => call === "restore keepalived on lb2");
  for (const direction of [FROM_PACEMAKER, TO_PACEMAKER, FROM_PRIMARY])
    await sweep(direction, PAIR, "node-lost", (call) =>
      /^retire corosync on lb2|--delete|^find-duplicates.*lb2/.test(call),
    );
});

test("a takeover says that a master which is cut off before its lease begins keeps the address", async () => {
  const model = await FROM_PROXY.prepare(THREE);
  const inject = (call: string) => {
    if (call !== "replace-configuration" || model.running("keepalived").length > 0) return undefined;
    if (model.machine("lb2").isOnline) model.cutOff("lb2");
    return undefined;
  };
  const { error, output, report } = await model.run(FROM_PROXY.command, { inject });
  assert.equal(model.holders("vip").length, 2);
  assert.match(error ?? "", /rolled back/);
  assert.match(output, /NOT GUARANTEED: a master that is cut off.*Steps:/s);
  assert.match(report, /lb2 is offline, and may still answer for 198.18.0.100/);
});

test("the plan promises no protection for an instance without an address", async () => {
  const instance = "vrrp_instance cloud {\n interface eth0\n virtual_router_id 7\n}";
  const planOf = async (edit: (file: string) => string) => {
    const model = await FROM_PRIMARY.prepare(PAIR);
    model.file = edit(model.file);
    return (await model.run(FROM_PRIMARY.command)).output;
  };
  assert.match(await planOf(() => instance), /Mode: unprotected\n.*no address/);
  assert.match(await planOf((file) => `${instance}\n${file}`), /Mode: availability.*cloud\S* has no address/s);
});

test("a takeover names the setting for a check that passes only on the holder", async () => {
  const { report } = await (await FROM_PRIMARY.prepare(PAIR)).run(FROM_PRIMARY.command);
  assert.match(report, /passes only on lb2.*--primary-check.*crm resource param address-check set passes_on one/);
});

test("from-keepalived reports no success if the address has stopped after its last step", async () => {
  const model = await FROM_PRIMARY.prepare(PAIR);
  const inject = (call: string) => {
    if (/^find-duplicates .* on lb2$/.test(call)) model.primary = "none";
    return undefined;
  };
  const { error = "" } = await model.run(FROM_PRIMARY.command, { inject });
  assert.match(
    error,
    /does not run: address-check fails on lb1 .*; the takeover is complete, and the cluster is in charge$/,
  );
});

test("keepalived's interfaces are deleted after the addresses have started, and the standbys are compared", async () => {
  const model = await FROM_PROXY.prepare(PAIR);
  // The planned address brings the network of this gateway.
  const planned = { r: { ...PLANNED_ROUTE, distantGateway: "198.18.0.1" } };
  hold({ addresses: [HELD_ADDRESS], interfaces: ["vrrp.51"], planned })(model);
  const { error, output, calls } = await model.run(FROM_PROXY.command);
  assert.equal(error, undefined);
  assert.match(output, /Delete vrrp.51, once the addresses have been announced/);
  const steps =
    /^(retire keepalived on lb2|replace-configuration|clear-keepalived .*vrrp.51.* on lb2|compare-standbys)$/;
  const order = calls.filter((call) => steps.test(call)).map((call) => call.split(" ")[0]);
  assert.match(order.join(" "), /retire replace-configuration clear-keepalived .*compare-standbys$/);
});

for (const [message, after] of [
  [/lb2 has lost its own route default via 198.18.0.9/, { ownRoutes: [] }],
  [
    /lb2 has lost the route default via 198.18.0.1/,
    { planned: { "VI_1-route": { ...PLANNED_ROUTE, isPresent: false } } },
  ],
] as const)
  test(`a loss leads to the way back: ${message.source}`, async () => {
    const model = await FROM_PRIMARY.prepare(PAIR);
    editFile("track_script", "virtual_routes {\ndefault via 198.18.0.1\n}\ntrack_script")(model);
    hold({ planned: { "VI_1-route": PLANNED_ROUTE }, ownRoutes: ["default via 198.18.0.9"] })(model);
    const inject = (call: string) => void (call.startsWith("clear-keepalived") && hold(after)(model));
    const { error = "" } = await model.run(FROM_PRIMARY.command, { inject });
    assert.match(error, message);
    assert.deepEqual(model.inCharge(), ["keepalived"]);
  });

test("a takeover that no node can serve names the failing check", async () => {
  const model = await FROM_PRIMARY.prepare(PAIR);
  Object.assign(model, { primary: "none" });
  const { error = "" } = await model.run(FROM_PRIMARY.command);
  assert.match(error, /would not run \S+ on any node: \S+ fails on lb1 \(exit code\), \S+ fails on lb2/);
});
