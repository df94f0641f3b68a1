import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { describeChanges } from "../../../../src/cli/operations/changes/plan-text.js";
import { disksRemovedInUse } from "../../../../src/core/change/disk-removal.js";
import { type Configuration, EMPTY_CONFIGURATION, type Primitive } from "../../../../src/core/cib/configuration.js";
import { effectiveValues } from "../../../../src/core/cib/options/attribute-sets.js";
import { expandResourceName } from "../../../../src/core/cib/setups/resource-names.js";
import { findSetup, type StoredSetup } from "../../../../src/core/cib/setups/setups.js";
import { constraintLine } from "../../../../src/formats/crm/print-constraints.js";
import { formatLine } from "../../../../src/formats/crm/tokens.js";
import { parseFileConfiguration } from "../../../../src/formats/node-config/file-configuration.js";
import { applySetup, removeSetup } from "../../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { printSetups, readSetup } from "../../../../src/formats/setups/stored.js";

const NODE_IDS = { lb1: 1, lb2: 2, lb3: 3 };
const BASE: SetupValues = { unit: ["db"], vip: ["198.18.0.100"] };
const DATA = "/dev/disk/by-path/pci-0000:00:1f.2-ata-1:/srv/db";
const WAL = "/dev/disk/by-id/wal:/srv/db/wal";

/** Runs `crm setup service` with these options. */
function setUp(current: Configuration, values: SetupValues): Configuration {
  const stored = findSetup(current, "db");
  return applySetup(current, parseSetup("service", { ...(!stored && BASE), ...values }, stored && readSetup(stored)))
    .configuration;
}

const stored = (configuration: Configuration) => findSetup(configuration, "db") as StoredSetup;
const members = ({ resources }: Configuration) =>
  resources.flatMap((each) => (each.kind === "group" ? each.members.map(({ id }) => id) : [])).join(" ");
const constraints = (configuration: Configuration) =>
  configuration.constraints.map((each) => formatLine(constraintLine(each)));
const withMembers = (configuration: Configuration, edit: (all: readonly Primitive[]) => Primitive[]) => ({
  ...configuration,
  resources: configuration.resources.map((each) =>
    each.kind === "group" ? { ...each, members: edit(each.members) } : each,
  ),
});
const OWN = readConfiguration(["primitive vg ocf:heartbeat:Dummy"], NODE_IDS);

test("the needed resources start first, then DRBD, the mounts from the top, the address and the unit", () => {
  const configuration = setUp(OWN, { mount: [WAL, DATA], drbd: ["r0"], needs: ["vg"], nodes: ["lb2,lb1"] });
  assert.equal(members(configuration), "db-mount db-mount2 db-vip db-unit");
  assert.deepEqual(effectiveValues(stored(configuration).mounts[0]?.params), {
    device: "/dev/disk/by-path/pci-0000:00:1f.2-ata-1",
    directory: "/srv/db",
    fstype: "",
    run_fsck: "no",
  });
  assert.deepEqual(constraints(configuration), [
    "colocation db-needs-vg inf: db vg",
    "order db-needs-vg-first Mandatory: vg db",
    "order db-needs-vg-before-drbd Mandatory: vg:start db-drbd-clone:promote",
    "colocation db-with-drbd inf: db db-drbd-clone:Promoted",
    "order db-after-drbd Mandatory: db-drbd-clone:promote db:start",
    "location db-runs-on-lb1 db resource-discovery=exclusive 0: lb1",
    "location db-runs-on-lb1-drbd db-drbd-clone resource-discovery=exclusive 0: lb1",
    "location db-runs-on-lb2 db resource-discovery=exclusive 0: lb2",
    "location db-runs-on-lb2-drbd db-drbd-clone resource-discovery=exclusive 0: lb2",
  ]);
  assert.deepEqual(setUp(configuration, {}), configuration);
  assert.deepEqual(expandResourceName(configuration, "db", "serving"), ["db", "db-drbd-clone"]);
  assert.deepEqual(expandResourceName(configuration, "db", "restart"), ["db"]);
  assert.deepEqual(expandResourceName(configuration, "db", "server"), ["db-unit"]);
  const bare = setUp(configuration, { mount: [], drbd: [], needs: [], nodes: [] });
  assert.deepEqual(bare, setUp(OWN, {}));
  const { resources, constraints: left } = removeSetup(configuration, "db");
  assert.deepEqual([resources, left], [OWN.resources, []]);
});

test("a service follows the promoted instance of a clone that it needs", () => {
  const own = readConfiguration(["primitive m ocf:pacemaker:Stateful", "clone ms m meta promotable=true"], NODE_IDS);
  assert.deepEqual(constraints(setUp(own, { needs: ["ms"] })), [
    "colocation db-needs-ms inf: db ms:Promoted",
    "order db-needs-ms-first Mandatory: ms:promote db:start",
  ]);
});

test("the printed entry creates the same resources from a file", () => {
  const mount = [`${DATA}/ type=xfs options=noatime,nodev`, "UUID=0a-1b:/srv/log"];
  const configuration = setUp(EMPTY_CONFIGURATION, { mount, drbd: ["r0"], nodes: ["lb1"], "address-last": ["yes"] });
  const text = printSetups([stored(configuration)]);
  assert.match(text, /\/dev\/disk\/by-uuid\/0a-1b:\/srv\/log/);
  const result = parseFileConfiguration(text, "quorate.yaml", { nodeIds: NODE_IDS });
  assert.ok(result.kind === "ok", JSON.stringify(result));
  assert.deepEqual(result.configuration.resources, configuration.resources);
  assert.deepEqual(result.configuration.constraints, configuration.constraints);
});

test("a later run keeps the order of an edited group, and a new part joins its neighbour", () => {
  const own = OWN.resources as Primitive[];
  const edited = withMembers(setUp(EMPTY_CONFIGURATION, {}), (all) => [...own, ...all]);
  assert.equal(members(setUp(edited, { prefer: ["lb1"] })), "vg db-vip db-unit");
  const grown = setUp(edited, { mount: [DATA], vip: ["198.18.0.100", "2001:2::1"] });
  assert.equal(members(grown), "vg db-mount db-vip db-vip6 db-unit");
  const last = setUp(grown, { "address-last": ["true"] });
  assert.equal(members(last), "vg db-mount db-unit db-vip db-vip6");
  assert.equal(members(setUp(last, { "address-last": [] })), "vg db-mount db-vip db-vip6 db-unit");
  const reversed = withMembers(setUp(EMPTY_CONFIGURATION, {}), (all) => all.toReversed());
  assert.equal(members(setUp(reversed, { prefer: ["lb1"] })), "db-unit db-vip");
});

test("a mount takes its edits along when a parent is added", () => {
  const edited = withMembers(setUp(EMPTY_CONFIGURATION, { mount: [WAL] }), (all) =>
    all.map((each) => ({
      ...each,
      params: each.params.map((set) => ({ ...set, values: { ...set.values, force_unmount: "safe" } })),
    })),
  );
  const { mounts } = stored(setUp(edited, { mount: [WAL, DATA] }));
  assert.deepEqual(
    mounts.map(({ id, params }) => [id, effectiveValues(params).directory, effectiveValues(params).force_unmount]),
    [
      ["db-mount", "/srv/db", undefined],
      ["db-mount2", "/srv/db/wal", "safe"],
    ],
  );
});

test("the plan shows the disk, and an edit that the command undoes", () => {
  const first = setUp(EMPTY_CONFIGURATION, { mount: [DATA], drbd: ["r0"] });
  assert.ok(
    describeChanges(EMPTY_CONFIGURATION, first, { showResources: false }).includes(
      "  + mount /dev/disk/by-path/pci-0000:00:1f.2-ata-1 on /srv/db",
    ),
  );
  const edited = { ...first, constraints: first.constraints.filter(({ kind }) => kind !== "order") };
  const plan = describeChanges(edited, setUp(edited, { prefer: ["lb1"] }), { showResources: false });
  assert.match(plan.join("\n"), /return to lb1.*Changes to the configuration:\n {2}\+ [^\n]*db-after-drbd/s);
});

test("a mount cannot be removed beneath a unit that runs", () => {
  const before = setUp(EMPTY_CONFIGURATION, { mount: [DATA, WAL] });
  const refusals = (after: Configuration, isActive: boolean) => disksRemovedInUse(before, after, () => isActive).length;
  assert.equal(refusals(setUp(before, { mount: [DATA] }), true), 1);
  assert.equal(refusals(setUp(before, { mount: [DATA] }), false), 0);
  assert.equal(refusals(removeSetup(before, "db"), true), 0);
});

test("drain-timeout sets the parameter of the addresses, and survives a later run", () => {
  const run = (current: Configuration, values: SetupValues) => {
    const old = findSetup(current, "address");
    const setup = parseSetup("address", { vip: ["198.18.0.100"], ...values }, old && readSetup(old));
    return applySetup(current, setup);
  };
  const first = run(EMPTY_CONFIGURATION, { "drain-timeout": ["60s"] }).configuration;
  assert.equal(effectiveValues(run(first, {}).vips[0]?.params).drain_timeout, "60s");
  assert.equal(effectiveValues(run(first, { "drain-timeout": [] }).vips[0]?.params).drain_timeout, undefined);
  assert.throws(() => run(first, { "drain-timeout": ["soon"] }), { message: /must be a duration/ });
});

test("a wrong option names its cause", () => {
  const cases: readonly (readonly [SetupValues, RegExp])[] = [
    [{ mount: ["/dev/vg/db"] }, /must be DEVICE:DIRECTORY/],
    [{ mount: ["/dev/vg/db:srv"] }, /absolute directory/],
    [{ mount: ["nas:/export:/srv/db"] }, /network file system/],
    [{ mount: ["/dev/vg/db:/srv/$(id)"] }, /invalid directory/],
    [{ mount: ["/dev/vg/db:/srv/../etc"] }, /invalid directory/],
    [{ mount: ["/dev/vg/db://"] }, /would hide \/,/],
    [{ mount: ["/dev/vg/db:/var/lib/"] }, /would hide \/var\/lib,/],
    [{ mount: ["/dev/vg/db:/srv/my data"] }, /has 'data' after its directory/],
    [{ mount: ["/dev/vg/a:/srv/db", "/dev/vg/b:/srv/db/"] }, /names \/srv\/db twice/],
    [{ mount: ["/dev/vg/a:/srv/a", "/dev/vg/a:/srv/b"] }, /names \/dev\/vg\/a twice/],
    [{ mount: [DATA], "may-run-twice": ["true"] }, /cannot be used with a disk/],
    [{ drbd: ["r0"], "may-run-twice": ["true"] }, /cannot be used with a disk/],
    [{ drbd: ["/dev/drbd0"] }, /not the name of a DRBD resource/],
    [{ nodes: ["lb1"], prefer: ["lb2"] }, /may not run the service/],
  ];
  for (const [values, message] of cases) assert.throws(() => setUp(EMPTY_CONFIGURATION, values), { message });
});
