// Tags: full
/** Every command that takes a resource takes the name of a service, and the hints use that name. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../lab/common/project.js";
import { openFixture } from "./support/cluster-fixture.js";
import { withThreeServices } from "./support/three-services.js";

const { cluster, runner, run, crm } = await openFixture("primitive other ocf:quorate:vip params ip=198.18.0.200", {
  mapConfiguration: withThreeServices,
});

const SERVICES = ["lb", "dns", "app"] as const;
/** For each service, the ids that a command acts on, separated by spaces. */
type Parts = readonly [lb: string, dns: string, app: string];

const ALL: Parts = ["lb-check lb-proxy lb-vip lb-vip6", "dns-check dns-vip dns-vip6", "app-check app-unit app-vip"];
const HISTORIES: Parts = [ALL[0], ALL[1], "app app-check"];
const SERVING: Parts = ["lb-proxies lb-vip lb-vip6", "dns-vip dns-vip6", "app"];
const PRIMITIVES: Parts = ["lb-proxy lb-vip lb-vip6", "dns-vip dns-vip6", "app-unit app-vip"];
const LEADER: Parts = ["lb-vip", "dns-vip", "app"];
const TRACED: Parts = [PRIMITIVES[0], PRIMITIVES[1], "app-vip"];

/** Commands, with `@` for the name, and the resources of their requests. Each leaves the services running for the next. */
const CHANGES: readonly (readonly [string, Parts])[] = [
  ["resource stop @", SERVING],
  ["resource start @", SERVING],
  ["resource unmanage @", SERVING],
  ["resource manage @", SERVING],
  ["resource maintenance @", SERVING],
  ["maintenance off @", SERVING],
  ["maintenance on @", SERVING],
  ["resource maintenance @ off", SERVING],
  ["resource restart @", ["lb-proxy", "dns-vip dns-vip6", "app"]],
  ["resource reload @", ["lb-proxy", "dns-vip", "app-unit"]],
  ["resource move @ force", LEADER],
  ["resource ban @ lb3", LEADER],
  ["resource clear @", LEADER],
  ["resource cleanup @", HISTORIES],
  ["resource refresh @ lb3", HISTORIES],
  ["resource failcount @ delete lb1", ALL],
  ["resource trace @", TRACED],
  ["resource untrace @", TRACED],
];

/** Commands, the pattern of a resource in their output, and the resources that it must match. */
const OUTPUTS: readonly (readonly [string, RegExp, Parts])[] = [
  [
    "resource status @",
    /^resource (\S+)/gm,
    [`lb-check-clone ${SERVING[0]}`, `dns-check-clone ${SERVING[1]}`, "app app-check-clone"],
  ],
  ["resource locate @", /^resource (\S+)/gm, LEADER],
  ["resource operations @", /^([\w-]+)/gm, ALL],
  ["resource failcount @ show lb1", /fail-count-(\S+)/g, ALL],
  ["resource constraints @", /^(\S+):$/gm, [SERVING[0], SERVING[1], ""]],
  ["configure show @", /^primitive (\S+)/gm, ALL],
  ["configure show related:@", /^primitive (\S+)/gm, ALL],
  ["why @ lb1", /^(dns|lb|app) \(/gm, SERVICES],
];

/** Commands that act on one part, and the parts that they offer. A single part is chosen without a question. */
const CHOICES: readonly (readonly [string, Parts])[] = [
  ["resource param @ show ip", ["lb-vip lb-vip6", "dns-vip dns-vip6", ""]],
  ["resource param @ show target", ["", "", ""]],
  ["resource meta @ set priority 1", [PRIMITIVES[0], PRIMITIVES[1], ""]],
  ["resource utilization @ delete cpu", PRIMITIVES],
  ["resource failcount @ set lb1 0", PRIMITIVES],
  ["configure set @.drain_timeout 60", ["lb-vip lb-vip6", "dns-vip dns-vip6", ""]],
  ["configure monitor @ 7s", PRIMITIVES],
  ["maintenance action @ validate-all", PRIMITIVES],
];

/** The commands that need more than a simulated cluster has, or that make no sense for a set-up. */
const OTHERS = [
  ...["resource check", "resource secret", "resource promote", "resource demote", "history resource"],
  ...["configure default-timeouts", "configure validate-all", "configure modgroup", "cibstatus op"],
];

function sorted(ids: readonly (string | undefined)[]): string {
  return [...new Set(ids)].sort().join(" ");
}

/** Returns the resources that the command's requests name. */
async function requestedResources(line: string, tool = "crm --yes"): Promise<string> {
  const start = cluster.requests.length;
  await run(`${tool} ${line}`);
  const subjects = cluster.requests.slice(start).map((request) => (request.kind === "edit" ? request.edit : request));
  return sorted(subjects.flatMap((each) => ("resource" in each ? [each.resource] : [])));
}

test("the tables have every command that takes a resource", () => {
  const reference = readFileSync(join(PROJECT, "docs/reference/crm.md"), "utf8");
  const commands = [...reference.matchAll(/^crm ([a-z -]+) (?:<\w+> )*[<[]rsc/gm)].map(([, name]) => `${name} `);
  const known = [...[...CHANGES, ...OUTPUTS, ...CHOICES].map(([line]) => line), ...OTHERS.map((name) => `${name} `)];
  assert.ok(commands.length > 30, commands.join());
  assert.deepEqual(
    commands.filter((name) => !known.some((line) => line.startsWith(name))),
    [],
  );
});

for (const [index, name] of SERVICES.entries()) {
  test(`a change of ${name} acts on the parts that it concerns`, async () => {
    for (const [line, parts] of CHANGES)
      assert.equal(await requestedResources(line.replace("@", name)), parts[index], line);
  });

  test(`a query about ${name} shows its parts`, async () => {
    for (const [line, pattern, parts] of OUTPUTS) {
      const output = await crm(line.replace("@", name));
      assert.equal(sorted([...output.matchAll(pattern)].map(([, id]) => id)), parts[index], line);
    }
  });

  test(`a command for one part of ${name} finds it, or lists commands that work`, async () => {
    for (const [line, parts] of CHOICES) {
      const output = await crm(line.replace("@", name), parts[index] ? 64 : 0);
      const commands = [...output.matchAll(/: {3}crm (.*)/g)].map(([, command = ""]) => command);
      const expected = parts[index]
        ?.split(" ")
        .filter(Boolean)
        .map((id) => line.replace("@", id));
      assert.deepEqual(commands.toSorted(), expected);
      for (const command of commands) await crm(`--yes ${command}`);
    }
  });
}

test("the choice of a part does not repeat a secret", async () => {
  const output = await crm("resource secret lb set password hunter2", 64);
  assert.match(output, /crm resource secret lb-proxy set password -$/m);
  assert.doesNotMatch(output, /hunter2/);
});

test("crm_resource takes the id of a set-up's group for only that group", async () => {
  assert.equal(await requestedResources("--cleanup -r app", "crm_resource"), "app");
  assert.match(await run("crm_resource --locate -r app"), /^resource app is running/);
});

test("clear removes the bans of all parts", async () => {
  for (const id of ["lb-proxies", "lb-vip6"]) await crm(`--yes resource ban ${id} lb3`);
  assert.equal(await requestedResources("resource clear lb"), "lb-proxies lb-vip6");
});

/** A change, the query that then gives a hint, and that hint, which must undo the change. */
const HINTS = [
  ["resource stop lb", "why lb", "resource start lb"],
  ["resource stop lb-proxy", "why lb", "resource start lb"],
  ["resource stop dns-vip6", "why dns", "resource start dns"],
  ["resource stop app-unit", "why app", "resource start app"],
  ["resource maintenance lb-proxy", "why lb", "resource maintenance lb off"],
  ["resource unmanage dns", "why dns", "resource manage dns"],
  ["resource ban lb lb2", "status", "resource clear lb"],
] as const;

test("hints name the service, and work as printed", async () => {
  for (const [change, query, hint] of HINTS) {
    await crm(`--yes ${change}`);
    const output = await crm(query);
    assert.match(output, new RegExp(`crm ${hint}(?![\\w-])`), change);
    assert.doesNotMatch(output.replace(/.*(via|root:) crm.*/g, ""), /crm (why|resource \w+) \w+-/, change);
    await crm(hint);
    const { stdout } = await runner.run("crm", ["status"]);
    assert.match(stdout, /^Verdict: healthy/, change);
    assert.doesNotMatch(stdout, /\((disabled|unmanaged|maintenance)\)/, change);
  }
  assert.match(await crm("file list"), /crm file add --resource lb$/m);
});
