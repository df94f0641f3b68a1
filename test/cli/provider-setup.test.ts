// Tags: full
/** Set-ups whose address a provider moves: the token, the trial of the driver, and who may name one. */
import assert from "node:assert/strict";
import { chmodSync } from "node:fs";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { AS_ROOT, IP, openCloud, TOKEN } from "./support/provider-cluster.js";
import { nodeOf } from "./support/served-cluster.js";
import type { SimulatedCluster } from "./support/simulated-cluster.js";

const NEW_TOKEN = "second-0123456789abcdef";

function startsAndStops({ state }: SimulatedCluster): string[] {
  return Object.values(state.status.nodes)
    .flatMap(({ operations }) => Object.values(operations))
    .filter(({ operation }) => ["start", "stop"].includes(operation))
    .map(({ resource, operation, callId }) => `${operation} ${resource} ${callId}`);
}

test("a set-up ends when the provider has switched, and shows its token nowhere", AS_ROOT, async (context) => {
  const { cluster, setUp, destination } = await openCloud(context);
  const preview = await cluster.crm(`${setUp} --dry-run --show-resources`);
  assert.match(preview, /EXPERIMENTAL.*Not run before you make the change.*the driver hetzner/s);
  assert.deepEqual(cluster.provider.calls, []);

  cluster.step("provider takes 20s");
  const output = await cluster.crm(setUp);
  assert.equal(destination(), nodeOf(cluster, "web-vip"));
  assert.deepEqual(cluster.state.revision.secrets, { "web-vip": { token: TOKEN } });
  const screens = await cluster.crm("setup show; configure show; status full");
  assert.match(screens, /provider: hetzner.*add token-file.*token=/s);
  assert.ok(![preview, output, screens, JSON.stringify(cluster.journal)].join().includes(TOKEN));
  assert.match(await cluster.crm(setUp), /already up to date/);

  await cluster.crm("setup remove web");
  assert.equal(cluster.state.revision.secrets, undefined);
});

test("a new token, driver or endpoint restarts nothing, but another address does", AS_ROOT, async (context) => {
  const { cluster, setUp, write } = await openCloud(context);
  await cluster.crm(setUp);
  const earlier = startsAndStops(cluster);
  const replacement = `setup address --token-file ${write("new", NEW_TOKEN)}`;
  const refusal = await cluster.crm(replacement, ExitCode.unsafe);
  assert.match(refusal, /the test of its provider fails on lb1, lb2, lb3: .*the token is not valid/);
  assert.doesNotMatch(refusal, /will stop/);
  cluster.step(`provider token ${NEW_TOKEN}`);
  assert.match(await cluster.crm(replacement), /token of web-vip will be replaced/);
  await cluster.crm(
    "setup address --name web --provider /opt/driver --endpoint https://api.test --vip 198.18.9.1 2001:2::1",
  );
  assert.deepEqual(cluster.state.revision.secrets, {
    "web-vip": { token: NEW_TOKEN },
    "web-vip6": { token: NEW_TOKEN },
  });
  assert.deepEqual(
    startsAndStops(cluster).filter((each) => !each.includes("vip6")),
    earlier,
  );
  assert.match(
    await cluster.crm(`setup address --name web --vip ${IP} 198.18.9.2 2001:2::1 --dry-run`),
    /web-vip.* will restart/,
  );
});

test("a set-up changes from ARP to a provider, with a typed token, and back", AS_ROOT, async (context) => {
  const { cluster, destination } = await openCloud(context);
  await cluster.crm(`setup address --name web --vip ${IP}`);
  assert.match(await cluster.crm("setup address --provider hetzner", ExitCode.usage), /add --token-file FILE/);
  const answers = [TOKEN, "y"];
  assert.match(await cluster.crm("setup address --provider hetzner", 0, () => answers.shift() ?? "n"), /will restart/);
  assert.equal(destination(), nodeOf(cluster, "web-vip"));
  await cluster.crm("setup address --unset provider");
  assert.equal(cluster.state.revision.secrets, undefined);
});

test("a file is refused with a wrong token, and a changed token file can be applied", AS_ROOT, async (context) => {
  const { cluster, write, tokenFile, destination } = await openCloud(context);
  const entry = `{ name: web, vip: ${IP}, provider: hetzner, token-file: ${tokenFile} }`;
  const apply = `configure apply ${write("q.yaml", `cluster: sim\nsetup:\n  - address: ${entry}`)} --detailed-exit-code`;
  write("token", "");
  assert.match(await cluster.crm(apply, ExitCode.data), /q.yaml:3:\d+: \S+token must contain only the token/);
  write("token", NEW_TOKEN);
  assert.match(await cluster.crm(apply, ExitCode.unsafe), /the token is not valid/);
  assert.deepEqual(cluster.state.revision.configuration.resources, []);

  write("token", TOKEN);
  cluster.step("provider takes 20s");
  await cluster.crm(apply, ExitCode.changed);
  assert.equal(destination(), nodeOf(cluster, "web-vip"));
  await cluster.crm(apply);

  write("token", NEW_TOKEN);
  cluster.step(`provider token ${NEW_TOKEN}`);
  const preview = await cluster.crm(`${apply} --dry-run`, ExitCode.changed);
  assert.match(preview, /token of web-vip will be replaced/);
  assert.ok(preview.includes(`the content of ${tokenFile} will be sent`));
  await cluster.crm(apply, ExitCode.changed);
  assert.deepEqual(cluster.state.revision.secrets, { "web-vip": { token: NEW_TOKEN } });
});

test("a token file that another user can change is refused", AS_ROOT, async (context) => {
  const { cluster, setUp, tokenFile } = await openCloud(context);
  chmodSync(tokenFile, 0o666);
  assert.match(await cluster.crm(setUp, ExitCode.notPermitted), /another user can change \S+token/);
  assert.deepEqual(cluster.provider.calls, []);
});

test("a driver that fails on one node is refused with the cure", AS_ROOT, async (context) => {
  const { cluster, setUp } = await openCloud(context);
  cluster.step("provider fails lb3");
  const output = await cluster.crm(setUp.replace("hetzner", "/opt/driver"), ExitCode.unsafe);
  assert.match(output, /lb2: ok\n +lb3: FAILED: .* a driver that lacks ready must exit with 3/);
  assert.deepEqual(cluster.state.revision.configuration.resources, []);
});

test("a driver with only assign is accepted, and its limits are named", AS_ROOT, async (context) => {
  const { cluster, destination } = await openCloud(context);
  cluster.provider.token = "";
  cluster.step("provider driver assign");
  const output = await cluster.crm(`setup address --name web --vip ${IP} --port 80 --provider /opt/driver`);
  assert.match(output, /On lb1, lb2, lb3, the driver lacks owner and ready: no node tests its access/);
  assert.equal(destination(), nodeOf(cluster, "web-vip"));
});

test("an address that a node has is kept there, and that of another server needs --force", AS_ROOT, async (context) => {
  const { cluster, setUp, destination } = await openCloud(context);
  cluster.step(`provider console ${IP} lb3`);
  assert.match(await cluster.crm(setUp), /lb3 serves/);
  await cluster.crm("setup remove web");

  cluster.step(`provider console ${IP} outside`);
  assert.match(await cluster.crm(setUp, ExitCode.unsafe), /to the server server-outside.*release it at the provider/);
  await cluster.crm(`${setUp} --force`);
  assert.equal(destination(), nodeOf(cluster, "web-vip"));
});

test("a set-up fails if the provider never switches", AS_ROOT, async (context) => {
  const { cluster, setUp } = await openCloud(context);
  cluster.step("provider locked");
  assert.match(await cluster.crm(setUp, ExitCode.error), /configured, but the provider has not switched web-vip/);
});

test("the DC refuses another user's driver, endpoint and agent", AS_ROOT, async (context) => {
  const { cluster, setUp } = await openCloud(context);
  await cluster.crm(setUp);
  const { configuration } = cluster.state.revision;
  const edit = (set: Record<string, string>) =>
    ({ kind: "edit", edit: { kind: "resource-params", resource: "web-vip", set, remove: [] }, comment: "" }) as const;
  const swapped = JSON.parse(JSON.stringify(configuration).replace("provider-vip", "process"));
  for (const request of [
    edit({ provider: "/tmp/driver" }),
    { kind: "change-secret", resource: "web-vip", name: "endpoint", change: "set", value: "http://a", comment: "" },
    { kind: "replace-configuration", configuration: swapped, comment: "" },
  ] as const)
    assert.match(JSON.stringify(cluster.requestAs("hacluster", request)), /"not-permitted".*only root may/);
  assert.equal(cluster.requestAs("hacluster", edit({ switch_time: "20" }))?.kind, "done");
});

test("a token in plain text is masked like a password", AS_ROOT, async (context) => {
  const { cluster } = await openCloud(context);
  const primitive = `primitive vip ocf:quorate:provider-vip params ip=${IP} provider=hetzner token=${TOKEN}`;
  const output = await cluster.crm(`configure ${primitive}; configure show`);
  assert.match(output, /token="?\*{6}/);
  assert.ok(!`${output}${JSON.stringify(cluster.journal)}`.includes(TOKEN));
});
