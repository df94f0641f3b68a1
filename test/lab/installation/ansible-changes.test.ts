// Tags: nightly, long
/** Takes a load balancer, an address and a unit through ten changes from Ansible, under load. Each play changes all three. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { Prober } from "../../../lab/measure/prober.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateRoot } from "../../../lab/namespaces/root-overlay.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { systemdHost } from "../../../lab/systemd/host.js";
import { runPlaybook } from "../support/ansible.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";
import { assertSecretHidden } from "../support/safety-assertions.js";
import { makeKey } from "../support/ssh.js";

const JOBS = [
  { name: "lb", kind: "load-balancer", host: "198.18.0.100", port: 80 },
  { name: "api", kind: "address", host: "198.18.0.101", port: 8080 },
  { name: "app", kind: "service", host: "198.18.0.102", port: 3000 },
] as const;
type JobName = (typeof JOBS)[number]["name"];
type Options = Readonly<Record<JobName, object>>;

const PASSWORD = "never-shown";
const MIN_WINDOW_MS = 1000;
const QUICK = ["--skip-tags", "install"];

/** Reads root's public key. HAProxy also stands in for the user's own programs. */
const PREPARE_NODE = `
mkdir -p /root/.ssh; cat >/root/.ssh/authorized_keys
configure() { printf 'listen page\\n mode http\\n timeout client 9s\\n timeout server 9s\\n timeout connect 1s\\n bind %s\\n %s\\n' "$2" "$3" >/etc/$1.cfg; }
answer='http-request return status 200'
configure lb :80 "$answer"
configure lb-next :80 "$answer"
configure lb-dead :80 'server gone 127.0.0.1:9 check'
configure api :8080,:8081 "$answer"
configure app :3000 "$answer"
configure app-next :3000 "$answer"
configure broken :3000 nonsense
for unit in api app app-next broken; do
  printf '[Service]\\nExecStart=/usr/sbin/haproxy -f /etc/%s.cfg\\n' $unit >/etc/systemd/system/$unit.service
done
systemctl daemon-reload; systemctl start api`;

const INITIAL: Options = {
  lb: { proxy: "haproxy", config: "/etc/lb.cfg", prefer: "lb1" },
  api: { check: "http://127.0.0.1:8080/", prefer: "lb1" },
  app: { unit: "app", "may-run-twice": true, check: "http://127.0.0.1:3000/", prefer: "lb1" },
};

type Change = {
  readonly title: string;
  readonly options: Options;
} & ( // The jobs in `interrupts` may fail requests, but only if the play announces that.
  | { readonly outcome: "applied"; readonly interrupts?: readonly JobName[] }
  | { readonly outcome: "refused" | "undone"; readonly reasons: readonly RegExp[] }
);

function forEachJob(options: (job: (typeof JOBS)[number], index: number) => object): Options {
  return Object.fromEntries(JOBS.map((job, index) => [job.name, options(job, index)])) as Options;
}

function secondAddresses(prefix: string): Options {
  return forEachJob(({ host }, index) => ({ vip: [host, `${prefix}${index}`] }));
}

const CHANGES: readonly Change[] = [
  { title: "a second address", options: secondAddresses("198.18.0.11"), outcome: "applied" },
  {
    title: "a mistyped path or port",
    options: {
      lb: { config: "/etc/bl.cfg" },
      api: { check: "http://127.0.0.1:8800/" },
      app: { check: "http://127.0.0.1:300/" },
    },
    outcome: "refused",
    reasons: [/lb-proxy .*bl\.cfg/, /api-check will fail/, /app-unit will fail/],
  },
  {
    title: "another check, or a named interface",
    options: {
      lb: { nic: "eth0" },
      api: { check: `http://probe:${PASSWORD}@127.0.0.1:8080/health user=root` },
      app: { check: "http://127.0.0.1:3000/health" },
    },
    outcome: "applied",
    interrupts: ["lb"],
  },
  { title: "another second address", options: secondAddresses("198.18.0.12"), outcome: "applied" },
  {
    title: "an interface that does not exist",
    options: forEachJob(() => ({ nic: "eth9" })),
    outcome: "refused",
    reasons: JOBS.map(({ name }) => new RegExp(`${name}-vip.* cannot start .*no interface eth9`)),
  },
  {
    title: "another preferred node",
    options: forEachJob(() => ({ prefer: "lb2" })),
    outcome: "applied",
    interrupts: ["app"],
  },
  {
    title: "a mistake that passes its trial",
    options: {
      lb: { config: "/etc/lb-dead.cfg" },
      api: { check: "command:mkdir /tmp/passed-once" },
      app: { unit: "broken" },
    },
    outcome: "undone",
    reasons: [/is (down:|worse on) .*the change was undone/],
  },
  { title: "no preferred node", options: forEachJob(() => ({ prefer: undefined })), outcome: "applied" },
  {
    title: "another server, or a second check",
    options: {
      lb: { config: "/etc/lb-next.cfg" },
      api: { check: ["http://127.0.0.1:8080/", "tcp://127.0.0.1:8081"] },
      app: { unit: "app-next" },
    },
    outcome: "applied",
    interrupts: ["lb", "app"],
  },
  { title: "only the first address", options: forEachJob(({ host }) => ({ vip: host })), outcome: "applied" },
];

function defineTests(): void {
  const lab = openLabForFile();
  const probers = new Map<JobName, Prober>();
  let cluster: SystemdCluster;
  let controller: Machine;
  let accepted = INITIAL;

  const onAllNodes = (script: string, input = "") => Promise.all(cluster.nodes.map((node) => node.sh(script, input)));
  const daemonPids = () => onAllNodes("systemctl show --property=MainPID quorated");
  const snapshot = () => cluster.node("lb1").sh("quorate configure show; cat /etc/quorate/quorate.yaml");
  const withOptions = (options: Partial<Options>) =>
    forEachJob(({ name }) => ({ ...accepted[name], ...options[name] }));

  async function play(options: Options, flags: readonly string[]) {
    const vars = {
      quorate_package: systemdHost().packageFile,
      quorate_options: { token: LONG_TOKEN },
      quorate_setup: JOBS.map(({ kind, name, host }) => ({ [kind]: { name, vip: host, ...options[name] } })),
    };
    const machines = cluster.nodes.map(({ machine }) => machine);
    const result = await runPlaybook(controller, machines, vars, ["--diff", ...flags]);
    assertSecretHidden("the output of Ansible", result.output, PASSWORD);
    return result;
  }

  async function expectNoFailure(fromMs: number, except: readonly JobName[] = []): Promise<void> {
    const window = { fromMs, toMs: Math.max(monotonicMs(), fromMs + MIN_WINDOW_MS) };
    for (const [name, prober] of probers) {
      if (except.includes(name)) continue;
      const { requests, failed, firstError } = await prober.measure(window);
      assert.ok(requests > 0 && failed === 0, `${name}: ${failed} of ${requests} requests failed: ${firstError}`);
    }
  }

  async function applyTwice(options: Options, interrupts: readonly JobName[]): Promise<void> {
    const startMs = monotonicMs();
    const { hasFailed, changed, output } = await play(options, QUICK);
    assert.ok(!hasFailed && changed > 0, output);
    accepted = options;
    const announced = interrupts.filter((name) => new RegExp(`${name}-.*sessions will end`).test(output));
    const appliedMs = monotonicMs();
    const second = await play(options, QUICK);
    assert.ok(!second.hasFailed && second.changed === 0, second.output);
    await Promise.all([expectNoFailure(startMs, announced), expectNoFailure(appliedMs)]);
  }

  async function failTwice(options: Options, outcome: "refused" | "undone", reasons: readonly RegExp[]) {
    const original = await snapshot();
    for (let run = 1; run <= 2; run++) {
      await onAllNodes("rm -rf /tmp/passed-once");
      const startMs = monotonicMs();
      const { hasFailed, changed, output } = await play(options, QUICK);
      const endMs = monotonicMs();
      assert.ok(hasFailed && changed === 0, output);
      for (const reason of reasons) assert.match(output, reason);
      assert.equal(await snapshot(), original);
      await expectNoFailure(outcome === "refused" ? startMs : endMs);
    }
  }

  describe("three nodes", { skip: !existsSync("/usr/bin/ansible-playbook") && "not installed: ansible" }, () => {
    let initialPids: readonly string[];

    before(async () => {
      cluster = await SystemdCluster.boot(lab());
      controller = await lab().startClient("controller");
      await mountPrivateRoot(controller);
      await onAllNodes(PREPARE_NODE, await makeKey(controller));
      const { hasFailed, output } = await play(INITIAL, []);
      assert.ok(!hasFailed, output);
      initialPids = await daemonPids();
      for (const { name, host, port } of JOBS)
        probers.set(name, new Prober({ machine: controller, host, port, rate: 20, timeoutMs: 2000 }));
    });
    after(() => Promise.all([...probers.values()].map((prober) => prober.stop())));

    test("--check shows a change without making it, and fails for a mistake", async () => {
      const original = await snapshot();
      const flags = [...QUICK, "--check", "--limit", "lb1"];
      const preview = await play(withOptions({ api: { prefer: "lb3" } }), flags);
      assert.ok(!preview.hasFailed && preview.changed > 0, preview.output);
      assert.match(preview.output, /Plan: change api .*\+ return to lb3/s);
      const mistake = await play(withOptions({ api: { check: "tcp://127.0.0.1:1" } }), flags);
      assert.ok(mistake.hasFailed && mistake.output.includes("would be refused"), mistake.output);
      assert.equal(await snapshot(), original);
    });

    for (const change of CHANGES)
      test(`${change.title} is ${change.outcome}`, () =>
        change.outcome === "applied"
          ? applyTwice(withOptions(change.options), change.interrupts ?? [])
          : failTwice(withOptions(change.options), change.outcome, change.reasons));

    test("a correction is applied while a service is down", async () => {
      const health = () => cluster.node("lb1").sh("quorate crm_mon -s || true");
      await onAllNodes("sed -i s/,:8081// /etc/api.cfg; systemctl restart api");
      await eventually("the service is down", async () => assert.match(await health(), /CRIT/));
      const { hasFailed, output } = await play(withOptions({ api: { check: "http://127.0.0.1:8080/" } }), QUICK);
      const endMs = monotonicMs();
      assert.ok(!hasFailed, output);
      assert.doesNotMatch(await health(), /CRIT/);
      await expectNoFailure(endMs);
    });

    test("no daemon was restarted, and no log has the password", async () => {
      assert.deepEqual(await daemonPids(), initialPids);
      for (const node of cluster.nodes) assertSecretHidden("the system log", await node.journalctl(), PASSWORD);
    });
  });
}

await inSystemdLab(import.meta.url, defineTests, { image: "ansible" });
