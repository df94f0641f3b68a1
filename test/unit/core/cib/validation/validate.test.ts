import assert from "node:assert/strict";
import { describe, it } from "node:test";
import {
  type AttributeSet,
  type Clone,
  type Condition,
  type Configuration,
  type Constraint,
  type DateCondition,
  EMPTY_CONFIGURATION,
  type Group,
  type Primitive,
  parseAgent,
  type ResourceSet,
  type Rule,
  type Template,
  type Values,
} from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { checkValue } from "../../../../../src/core/cib/options/option.js";
import {
  CLONE_META,
  CLUSTER_PROPERTIES,
  FENCE_DEVICE_PARAMS,
  NODE_ATTRIBUTES,
  OPERATION_OPTIONS,
  RESOURCE_META,
} from "../../../../../src/core/cib/options/registry.js";
import { validateConfiguration } from "../../../../../src/core/cib/validation/validate.js";

const NODES = ["lb1", "lb2"];
const INF = 1_000_000;

function validate(overrides: Partial<Configuration>, severity = "error"): string[] {
  return validateConfiguration({ ...EMPTY_CONFIGURATION, ...overrides }, { nodes: NODES })
    .filter((issue) => issue.severity === severity)
    .map(({ path, message, hint }) => `${path.join(".")}: ${message}${hint === undefined ? "" : ` [${hint}]`}`);
}

function primitive(id: string, overrides: Partial<Primitive> = {}): Primitive {
  const agent = { class: "ocf", provider: "quorate", type: "Dummy" } as const;
  return { kind: "primitive", id, agent, params: [], meta: [], operations: [], ...overrides };
}

function device(id: string, params: Values = {}): Primitive {
  return primitive(id, { agent: { class: "stonith", type: "fence_lab" }, params: optionsOf(params) });
}

function group(id: string, ...members: Primitive[]): Group {
  return { kind: "group", id, members, meta: [] };
}

function clone(id: string, child: Clone["child"]): Clone {
  return { kind: "clone", id, child, meta: [] };
}

function order(id: string, first: string, then: string, overrides: Partial<Constraint> = {}): Constraint {
  const actions = { firstAction: "start", thenAction: "start", symmetrical: true } as const;
  return { kind: "order", id, orderKind: "Mandatory", first, then, ...actions, ...overrides } as Constraint;
}

function orderSets(id: string, ...sets: readonly Omit<ResourceSet, "id">[]): Constraint {
  return { kind: "order-set", id, orderKind: "Mandatory", symmetrical: true, sets: withIds(sets) };
}

function colocationSets(id: string, ...sets: readonly Omit<ResourceSet, "id">[]): Constraint {
  return { kind: "colocation-set", id, score: INF, sets: withIds(sets) };
}

function withIds(sets: readonly Omit<ResourceSet, "id">[]): readonly ResourceSet[] {
  return sets.map((set, index) => ({ ...set, id: `set-${index}` }));
}

function colocation(id: string, resource: string, primary: string, score = INF): Constraint {
  return { kind: "colocation", id, score, resource, with: primary };
}

const RESOURCES = [
  primitive("a"),
  primitive("b"),
  group("g", primitive("m1"), primitive("m2")),
  clone("c", primitive("k")),
];

describe("a valid configuration", () => {
  it("has no errors", () => {
    assert.deepEqual(
      validate({
        properties: optionsOf({ "stonith-enabled": "on", "fencing-timeout": "90", "no-quorum-policy": "freeze" }),
        rscDefaults: optionsOf({ "resource-stickiness": "-INFINITY" }),
        opDefaults: optionsOf({ timeout: "1min" }),
        nodes: { lb1: { attributes: optionsOf({ standby: "on", "#health-disk": "green", "master-db:0": "5" }) } },
        resources: [...RESOURCES, device("f", { pcmk_host_map: "lb1:1;lb2:2", pcmk_delay_base: "lb1:5s;lb2:0s" })],
        constraints: [
          order("o1", "a", "g"),
          order("o2", "g", "c"),
          colocation("k1", "g", "c"),
          colocation("k2", "m2", "a"),
        ],
        fencingTopology: [{ target: "lb1", index: 1, devices: ["f"] }],
      }),
      [],
    );
  });

  it("has a warning if fencing is enabled without a fence device", () => {
    assert.match(
      validate({ resources: RESOURCES }, "warning").join("\n"),
      /^resources: .* for a fence device; [^\n]*$/,
    );
    assert.deepEqual(validate({ resources: [...RESOURCES, device("f")] }, "warning"), []);
    for (const name of ["stonith-enabled", "fencing-enabled"])
      assert.deepEqual(validate({ resources: RESOURCES, properties: optionsOf({ [name]: "false" }) }, "warning"), []);
    assert.deepEqual(validate({}, "warning"), []);
  });
});

describe("requires=lease", () => {
  const meta = { requires: "lease" };
  const vip = primitive("vip", { agent: { class: "ocf", provider: "quorate", type: "vip" } });
  const db = primitive("db");
  const refusal = (path: string) => [
    `${path}.requires: requires=lease cannot apply to db, because a lease does not stop ocf:quorate:Dummy; ` +
      "set it only on ocf:quorate:vip, ocf:quorate:routed-vip, ocf:quorate:provider-vip resources",
  ];

  it("is refused where it is written, if it reaches an agent that does not implement a lease", () => {
    assert.deepEqual(validate({ resources: [{ ...db, meta: optionsOf(meta) }] }), refusal("resources.db.meta"));
    assert.deepEqual(
      validate({ resources: [{ ...group("g", vip, db), meta: optionsOf(meta) }] }),
      refusal("resources.g.meta"),
    );
    assert.deepEqual(
      validate({ resources: [{ ...clone("c", group("g", db)), meta: optionsOf(meta) }] }),
      refusal("resources.c.meta"),
    );
    assert.deepEqual(validate({ resources: [vip, db], rscDefaults: optionsOf(meta) }), refusal("rsc_defaults"));
    const templates: Template[] = [{ ...db, kind: "template", id: "t", meta: optionsOf(meta) }];
    assert.deepEqual(validate({ resources: [{ ...db, template: "t" }], templates }), refusal("templates.t.meta"));
  });

  it("does not keep the instances of a cloned address apart, which gets a warning", () => {
    const warnings = validate({ resources: [clone("c", { ...vip, meta: optionsOf(meta) })] }, "warning");
    assert.deepEqual(warnings, [
      "resources.c: every instance of c would hold the address of vip, but only one node may answer for it; " +
        "take vip out of the clone",
    ]);
  });

  it("is accepted on a group whose other members override it", () => {
    const proxy = primitive("proxy", { meta: optionsOf({ requires: "quorum" }) });
    assert.deepEqual(validate({ resources: [{ ...group("g", vip, proxy), meta: optionsOf(meta) }] }), []);
  });
});

describe("options", () => {
  it("no-quorum-policy accepts all its values, including fence as an alias of suicide", () => {
    for (const policy of ["stop", "freeze", "ignore", "demote", "suicide", "fence"])
      assert.deepEqual(validate({ properties: optionsOf({ "no-quorum-policy": policy }) }), [], policy);
  });

  it("invalid values are refused", () => {
    assert.deepEqual(
      validate({
        properties: optionsOf({
          "no-quorum-polcy": "stop",
          "no-quorum-policy": "stpo",
          "stonith-timeout": "0",
          "maintenance-mode": "perhaps",
        }),
        rscDefaults: optionsOf({ "migration-threshold": "-1", "clone-max": "1" }),
        opDefaults: optionsOf({ "on-fail": "restrat", role: "Started" }),
      }),
      [
        'properties.no-quorum-policy: no-quorum-policy is "stpo", but must be one of stop, freeze, ignore, demote, suicide, fence [stop]',
        'properties.stonith-timeout: stonith-timeout is "0", but must be a positive duration, such as 20s or 500ms',
        'properties.maintenance-mode: maintenance-mode is "perhaps", but must be true or false',
        'rsc_defaults.migration-threshold: migration-threshold is "-1", but must be a whole number of at least 0, or INFINITY',
        'op_defaults.on-fail: on-fail is "restrat", but must be one of ignore, block, stop, restart, standby, fence, demote [restart]',
      ],
    );
  });

  it("an option can be set under an alias, but not under both names", () => {
    assert.deepEqual(validate({ properties: optionsOf({ "fencing-action": "off" }) }), []);
    assert.deepEqual(validate({ properties: optionsOf({ "stonith-action": "off", "fencing-action": "reboot" }) }), [
      "properties.fencing-action: fencing-action is an alias of stonith-action, which is also set: remove one of them",
    ]);
  });

  it("an unsupported option is refused", () => {
    assert.deepEqual(
      validate({ resources: [primitive("a", { meta: optionsOf({ "remote-node": "far", container: "vm" }) })] }),
      [
        "resources.a.meta.remote-node: remote-node is not supported yet: Quorate has no guest nodes",
        "resources.a.meta.container: container is not supported yet: Quorate has no resources inside another resource",
      ],
    );
  });

  it("custom options are kept, with a warning only for a likely typo", () => {
    const operations: Primitive["operations"] = [
      { name: "monitor", interval: 1000, options: { depth: "0", timeot: "5" } },
      { name: "methods", interval: 0, options: {} },
      { name: "stpo", interval: 0, options: {} },
    ];
    const configuration = {
      properties: optionsOf({ "stonith-enabled": "false", site: "east", "fencing-actoin": "off" }),
      resources: [primitive("a", { operations, meta: optionsOf({ owner: "ops", "target-rol": "Stopped" }) })],
    };
    const kept = "it is kept, but the cluster does not use it";
    assert.deepEqual(validate(configuration), []);
    assert.deepEqual(validate(configuration, "warning"), [
      `properties.fencing-actoin: unknown property "fencing-actoin": ${kept} [fencing-action]`,
      `resources.a.meta.target-rol: unknown meta attribute "target-rol": ${kept} [target-role]`,
      `resources.a.op.monitor.timeot: unknown operation option "timeot": ${kept} [timeout]`,
      'resources.a.op.stpo: unknown operation "stpo": it is kept, but never runs [stop]',
    ]);
  });

  it("an option that does nothing here produces a warning, unless it has its default value", () => {
    const configuration = {
      properties: optionsOf({
        "stonith-enabled": "false",
        "node-action-limit": "2",
        "cluster-delay": "1min",
      }),
      rscDefaults: optionsOf({ "clone-max": "1", "restart-type": "restart" }),
      opDefaults: optionsOf({ "record-pending": "false", role: "Started" }),
      resources: [
        primitive("a", { meta: optionsOf({ notify: "true" }) }),
        { ...group("g", primitive("b")), meta: optionsOf({ ordered: "false" }) },
      ],
    };
    assert.deepEqual(validate(configuration), []);
    assert.deepEqual(validate(configuration, "warning"), [
      "properties.node-action-limit: node-action-limit has no effect: only batch-limit limits concurrent actions",
      "rsc_defaults.restart-type: restart-type has no effect: only a mandatory ordering restarts a resource",
      "op_defaults.record-pending: record-pending has no effect: pending operations are always recorded",
      "op_defaults.role: role has no effect in op_defaults: set it on the operation",
      "resources.a.meta.notify: notify has no effect here: set it on a clone",
    ]);
  });

  it("a reference to a node that has not joined yet produces a warning", () => {
    const configuration: Partial<Configuration> = {
      resources: [device("f", { pcmk_host_list: "lb1 lb3" })],
      constraints: [{ kind: "location", id: "l", resource: "f", node: "lb3", score: 1 }],
      fencingTopology: [{ target: "lb3", index: 2, devices: ["f"] }],
    };
    assert.deepEqual(validate(configuration), []);
    assert.deepEqual(
      validate(configuration, "warning"),
      ["resources.f.params.pcmk_host_list", "constraints.l.node", "fencing_topology.lb3"].map(
        (path) => `${path}: unknown node "lb3": this has no effect until a node of that name joins [lb1]`,
      ),
    );
  });

  it("every option has a valid default and a description", () => {
    const tables = [
      CLUSTER_PROPERTIES,
      RESOURCE_META,
      CLONE_META,
      OPERATION_OPTIONS,
      FENCE_DEVICE_PARAMS,
      NODE_ATTRIBUTES,
    ];
    for (const spec of tables.flat()) {
      assert.ok(spec.description.length > 5, spec.name);
      if (spec.defaultValue !== "") assert.equal(checkValue(spec.value, spec.defaultValue), undefined, spec.name);
    }
  });
});

describe("names and values", () => {
  it("names and values that could inject input or shadow an object property are refused", () => {
    assert.deepEqual(
      validate({
        resources: [
          primitive("a", { params: optionsOf({ "x y": "1", ok: "two\nlines", __proto: "1", constructor: "1" }) }),
          primitive("1b"),
          primitive("toString"),
          primitive("d", { agent: { class: "ocf", provider: "..", type: "x/y" } }),
        ],
      }).map((line) => line.replace(/: .*/, "")),
      [
        "resources.a.params.x y",
        "resources.a.params.ok",
        "resources.a.params.constructor",
        "resources.1b",
        "resources.toString",
        "resources.d.agent",
        "resources.d.agent",
      ],
    );
  });

  it("only an init script may be named by an absolute path", () => {
    const isValid = (agent: Primitive["agent"]) => validate({ resources: [primitive("a", { agent })] }).length === 0;
    assert.ok(isValid({ class: "lsb", type: "/opt/app/bin/app.sh" }));
    for (const type of ["/opt/../app", "opt/app", "/opt/app/", "/opt/a b"])
      assert.ok(!isValid({ class: "lsb", type }), type);
    assert.ok(!isValid({ class: "ocf", provider: "heartbeat", type: "/opt/app" }));
  });

  it("a node name must be in the node list", () => {
    assert.deepEqual(validate({ nodes: { lb3: { attributes: optionsOf({ standby: "maybe" }) } } }), [
      'nodes.lb3: unknown node "lb3" [lb1]',
      'nodes.lb3.attributes.standby: standby is "maybe", but must be true or false',
    ]);
  });

  it("object ids must be unique", () => {
    assert.deepEqual(
      validate({ resources: [primitive("a"), group("g", primitive("a"))], constraints: [order("g", "a", "g")] }).slice(
        0,
        2,
      ),
      ["resources.g.a: the id a is used twice", "constraints.g: the id g is used twice"],
    );
  });
});

describe("resources", () => {
  it("a group must not be empty, but may contain a fence device, as a clone may", () => {
    assert.deepEqual(validate({ resources: [group("g"), clone("c", device("f")), group("h", device("f2"))] }), [
      "resources.g: group g has no members",
    ]);
  });

  it("operations must be known and unique, and have valid options", () => {
    const op = (name: string, interval: number, options = {}) => ({ name, interval, options });
    const operations = [
      op("monitor", 1000),
      op("monitor", 1000, { timeot: "5" }),
      op("start", 5000, { timeout: "0" }),
      op("stpo", 1000),
      op("monitor", 0, { "interval-origin": "noon", role: "Promoted" }),
    ];
    assert.deepEqual(validate({ resources: [primitive("a", { operations })] }), [
      "resources.a.op.monitor.1: operation monitor is defined twice with the same interval",
      "resources.a.op.start.interval: only a monitor can have an interval, not start",
      'resources.a.op.start.timeout: timeout is "0", but must be a positive duration, such as 20s or 500ms',
      'resources.a.op.stpo: unknown operation "stpo" [stop]',
      'resources.a.op.monitor.2.interval-origin: interval-origin is "noon", but must be a date and time, such as 2025-01-31T02:00:00Z',
    ]);
  });

  it("a fence device must have valid pcmk_ parameters", () => {
    const params = {
      pcmk_host_list: "lb1,lb9",
      pcmk_host_map: "lb1=1",
      pcmk_host_check: "satic-list",
      pcmk_delay_base: "lb1:soon",
      pcmk_delay_max: "some",
      pcmk_action_limit: "0",
      pcmk_host_argument: "a=b",
      pcmk_of_action: "off",
      pcmk_off_timeout: "never",
    };
    assert.deepEqual(validate({ resources: [device("f", params)] }), [
      'resources.f.params.pcmk_host_map: pcmk_host_map has "lb1=1", but must be NODE:NAME;NODE:NAME...',
      'resources.f.params.pcmk_host_check: pcmk_host_check is "satic-list", but must be one of static-list, dynamic-list, status, none [static-list]',
      'resources.f.params.pcmk_delay_base: pcmk_delay_base is "lb1:soon", but must be a duration, such as 5s',
      'resources.f.params.pcmk_delay_max: pcmk_delay_max is "some", but must be a duration, such as 20s or 500ms',
      'resources.f.params.pcmk_action_limit: pcmk_action_limit is "0", but must be a whole number from 1 to 1000000, or -1 for no limit',
      'resources.f.params.pcmk_host_argument: pcmk_host_argument is "a=b", but must be the name of a parameter, or none',
      'resources.f.params.pcmk_of_action: unknown fence device parameter "pcmk_of_action" [pcmk_off_action]',
      'resources.f.params.pcmk_off_timeout: pcmk_off_timeout is "never", but must be a positive duration, such as 20s or 500ms',
    ]);
  });
});

describe("constraints", () => {
  it("must refer to existing resources", () => {
    const location = { kind: "location", id: "l", resource: "aa", node: "lb3", score: 1, until: "tomorrow" } as const;
    assert.deepEqual(
      validate({
        resources: RESOURCES,
        constraints: [location, colocation("self", "a", "a"), colocation("p", "a", "gg"), order("o", "m1", "m3")],
      }),
      [
        'constraints.l.location: unknown resource "aa" [a]',
        'constraints.l.until: until is "tomorrow", but must be a time in UTC, such as 2026-11-21T09:20:30Z',
        'constraints.p.with: unknown resource "gg" [g]',
        'constraints.o.order.1: unknown resource "m3" [m1]',
        "constraints.self.with: a cannot be colocated with itself",
      ],
    );
  });

  it("produce a warning if they colocate a resource with itself or with one of its members", () => {
    const sets = [["a"], ["b", "g", "a"], ["m1"]].map((members, index) => ({ id: `set-${index}`, members }));
    assert.deepEqual(
      validate(
        {
          resources: [...RESOURCES, device("fence"), { ...primitive("user"), template: "tpl" }],
          templates: [{ ...primitive("tpl"), kind: "template" }],
          tags: [{ id: "both", members: ["a", "b"] }],
          constraints: [
            colocation("member", "g", "m2"),
            colocation("tagged", "both", "b"),
            colocation("templated", "tpl", "user"),
            colocation("apart", "m1", "m2"),
            { kind: "colocation-set", id: "set", score: 100, sets },
          ],
        },
        "warning",
      ),
      [
        "constraints.member.with: a colocation of g with m2 (one contains the other) has no effect",
        "constraints.tagged.with: a colocation of both with b (one contains the other) has no effect",
        "constraints.templated.with: a colocation of tpl with user (one contains the other) has no effect",
        "constraints.set.colocation.sets.1.2: a colocation of a with itself has no effect",
        "constraints.set.colocation.sets.2.0: a colocation of m1 with g (one contains the other) has no effect",
      ],
    );
  });

  it("cannot be symmetrical if their kind is Serialize", () => {
    assert.deepEqual(
      validate({ resources: RESOURCES, constraints: [order("s", "a", "b", { orderKind: "Serialize" })] }),
      ["constraints.s.symmetrical: an ordering constraint of kind Serialize cannot be symmetrical"],
    );
  });

  for (const [title, constraints, expected] of [
    [
      "two orders",
      [order("o1", "a", "b"), order("o2", "b", "a")],
      "constraints.o2: ordering constraints form a cycle: a -> b -> a",
    ],
    ["a group before its member", [order("o", "g", "m2")], /constraints\.o: ordering constraints form a cycle: .*/],
    ["members against their group's order", [order("o", "m2", "m1")], /constraints\.o: .*m1 -> m2/],
    [
      "a clone through its child",
      [order("o1", "c", "a"), order("o2", "a", "k")],
      /constraints\.o2: ordering constraints form a cycle/,
    ],
    [
      "a stop ordered in the same direction as the start",
      [order("o1", "a", "b"), order("o2", "a", "b", { firstAction: "stop", thenAction: "stop" })],
      /constraints\.o2: ordering constraints form a cycle/,
    ],
    [
      "colocations",
      [colocation("k1", "a", "b"), colocation("k2", "b", "a")],
      "constraints.k2: colocation constraints form a cycle: a -> b -> a",
    ],
    [
      "colocations through a member",
      [colocation("k1", "m1", "a"), colocation("k2", "a", "g")],
      /constraints\.k2: colocation constraints form a cycle/,
    ],
    [
      "an order within a set",
      [order("o1", "c", "a"), orderSets("o2", { members: ["a", "b", "c"] })],
      "constraints.o2: ordering constraints form a cycle: a -> b -> c -> k -> c -> a",
    ],
    [
      "an order of two sets",
      [orderSets("o1", { members: ["a", "b"], sequential: false }, { members: ["c"] }), order("o2", "c", "b")],
      "constraints.o2: ordering constraints form a cycle: c -> k -> c -> b",
    ],
    [
      "a colocation within a set",
      [colocation("k1", "a", "c"), colocationSets("k2", { members: ["a", "b", "c"] })],
      "constraints.k2: colocation constraints form a cycle: a -> c -> b -> a",
    ],
    [
      "a colocation of two sets",
      [colocationSets("k1", { members: ["a"] }, { members: ["b", "c"] }), colocation("k2", "b", "a")],
      "constraints.k2: colocation constraints form a cycle: c -> b -> a -> c",
    ],
  ] as const) {
    const isColocation = title.includes("colocation");
    it(`${isColocation ? "produce a warning if they" : "must not"} form a cycle: ${title}`, () => {
      const configuration = {
        properties: optionsOf({ "stonith-enabled": "false" }),
        resources: RESOURCES,
        constraints,
      };
      const issues = validate(configuration, isColocation ? "warning" : "error").join("\n");
      const consequence = isColocation ? "; if one of them cannot run, none does" : "";
      if (typeof expected === "string") assert.equal(issues, expected + consequence);
      else assert.match(issues, expected);
      if (isColocation) assert.deepEqual(validate(configuration), []);
    });
  }

  it("are accepted if an apparent cycle can be satisfied", () => {
    const satisfiable = [
      [order("o1", "a", "b"), order("o2", "b", "a", { orderKind: "Optional" })],
      [order("o1", "a", "b"), order("o2", "b", "a", { firstAction: "stop", thenAction: "stop" })],
      [colocation("k1", "a", "b"), colocation("k2", "b", "a", 100)],
      [colocation("k1", "a", "b", -INF), colocation("k2", "b", "a", -INF)],
      [order("o1", "m1", "a"), order("o2", "m1", "m2")],
      [order("o1", "b", "a"), orderSets("o2", { members: ["a", "b"], sequential: false })],
      [order("o1", "c", "a"), orderSets("o2", { members: ["a", "b"], requireAll: false }, { members: ["c"] })],
      [colocation("k1", "a", "b"), colocationSets("k2", { members: ["a", "b"], sequential: false })],
      [colocationSets("k1", { members: ["m1"] }, { members: ["m2"] })],
    ];
    for (const constraints of satisfiable) {
      assert.deepEqual(validate({ resources: RESOURCES, constraints }), []);
      assert.doesNotMatch(validate({ resources: RESOURCES, constraints }, "warning").join(), /cycle/);
    }
  });

  it("are checked without a stack overflow on a long chain", () => {
    const resources = Array.from({ length: 5000 }, (_, index) => primitive(`r${index}`));
    const chain = resources.slice(1).map((each, index) => order(`o${index}`, `r${index}`, each.id));
    assert.deepEqual(validate({ resources, constraints: chain }), []);
    assert.equal(validate({ resources, constraints: [...chain, order("back", "r4999", "r0")] }).length, 1);
  });
});

describe("the fencing topology", () => {
  it("must have distinct levels with known devices", () => {
    const level = (target: string, index: number, ...devices: string[]) => ({ target, index, devices });
    assert.deepEqual(
      validate({
        resources: [...RESOURCES, device("f1")],
        fencingTopology: [level("lb1", 1, "f1"), level("lb1", 1, "a"), level("lb9", 1), level("lb2", 1, "f2")],
      }),
      [
        "fencing_topology.lb1: the fencing levels of lb1 must have different numbers from 1 to 9",
        "fencing_topology.lb1.0.0: a is not a fence device",
        "fencing_topology.lb9.0: level 1 of lb9 has no device",
        'fencing_topology.lb2.0.0: unknown fence device "f2" [f1]',
      ],
    );
  });
});

describe("sets, rules, templates and tags", () => {
  const date = (overrides: object) => ({ kind: "date", id: "", operation: "lt", ...overrides }) as DateCondition;
  const rule = (...conditions: Condition[]): Rule => ({ kind: "rule", id: "r", boolean: "and", conditions });
  const set = (values: Record<string, string>, overrides: Partial<AttributeSet> = {}): AttributeSet => {
    return { id: "s", score: 0, values, ...overrides };
  };

  it("are validated wherever options can appear", () => {
    assert.deepEqual(
      validate({
        properties: [
          set({ "no-quorum-policy": "stop", "dc-version": "3.0" }),
          set({ nonsense: "1", "symmetric-cluster": "true" }),
        ],
        rscDefaults: [set({ priority: "much" }, { rule: rule() })],
        nodes: { lb1: { attributes: [set({ standby: "maybe" })], utilization: optionsOf({ cpu: "many" }) } },
        resources: [
          primitive("a", { meta: [set({ "target-role": "x" })], params: [set({ "x y": "1" })] }),
          primitive("b", {
            operations: [{ name: "monitor", interval: 0, options: {}, metaSets: [set({ timeout: "never" })] }],
          }),
        ],
      }).map((line) => line.replace(/: .*/, "")),
      [
        "rsc_defaults.0.rule",
        "rsc_defaults.0.priority",
        "nodes.lb1.attributes.0.standby",
        "nodes.lb1.utilization.cpu",
        "resources.a.meta.0.target-role",
        "resources.a.params.0.x y",
        "resources.b.op.monitor.meta.0.timeout",
      ],
    );
  });

  it("must have complete conditions", () => {
    const withoutValue: Condition = { kind: "attribute", id: "", attribute: "pingd", operation: "lt" };
    const conditions = [
      withoutValue,
      date({}),
      date({ operation: "gt", start: "soon" }),
      date({ operation: "date_spec" }),
      date({ operation: "in_range" }),
      date({ operation: "in_range", end: "2030-W01-1", duration: { hours: "1" } }),
      date({ operation: "lt", end: "2030-001T12:00:00+02:00" }),
    ];
    assert.deepEqual(validate({ rscDefaults: [set({}, { rule: rule(...conditions) })] }), [
      'rsc_defaults.0.rule: "pingd" lt needs a value to compare with',
      "rsc_defaults.0.rule: date lt needs end",
      'rsc_defaults.0.rule: start is "soon", but must be a time, such as 2026-11-21T09:20:30Z',
      "rsc_defaults.0.rule: date date_spec needs date_spec",
      "rsc_defaults.0.rule: date in_range needs start",
      "rsc_defaults.0.rule: a duration needs a start",
    ]);
  });

  it("must refer to existing objects", () => {
    const template: Template = { ...primitive("t"), kind: "template" };
    const sets = [{ id: "s", members: ["a", "t", "web", "zz"] }];
    const orderOptions = { orderKind: "Mandatory", symmetrical: true } as const;
    assert.deepEqual(
      validate({
        templates: [template],
        tags: [
          { id: "web", members: ["a", "g", "lb1"] },
          { id: "a", members: ["nobody"] },
          { id: "none", members: [] },
        ],
        resources: [...RESOURCES, primitive("d", { template: "t" }), primitive("e", { template: "tt" })],
        constraints: [
          {
            kind: "location-rule",
            id: "l1",
            of: { kind: "resource", id: "t" },
            rules: [rule(date({ end: "2030-01-01" }))],
          },
          { kind: "location-rule", id: "l2", of: { kind: "pattern", pattern: "^a" }, node: "lb9", rules: [] },
          { kind: "colocation-set", id: "c1", score: 1, sets },
          { kind: "order-set", id: "o1", sets: [{ id: "e", members: [] }], ...orderOptions },
          { kind: "ticket", id: "t1", ticket: "T", resource: "nobody" },
          { kind: "ticket", id: "t2", ticket: "T" },
        ],
      }),
      [
        'resources.e.template: unknown template "tt" [t]',
        'tags.a.0: unknown resource "nobody"',
        "tags.none: tag none has no members",
        "constraints.l2: a location constraint needs either a node and a score, or rules",
        'constraints.c1.colocation.sets.0.3: unknown resource "zz"',
        "constraints.o1.order.sets.0: a resource set must contain at least one resource",
        'constraints.t1.resource: unknown resource "nobody"',
        "constraints.t2: a ticket constraint needs a resource or sets",
        "tags.a: the id a is used twice",
      ],
    );
  });
});

describe("an unsupported feature", () => {
  it("is refused with a message that names it", () => {
    assert.deepEqual(
      validate({
        nodes: { far: { attributes: [], type: "remote" } },
      }),
      ["nodes.far: far: remote nodes are not supported yet"],
    );
  });
});

describe("resources that need corosync", () => {
  const refusedFeature = (agent: string, params: Values = {}) => {
    const resource = primitive("a", { agent: parseAgent(agent) ?? assert.fail(agent), params: optionsOf(params) });
    return validate({ resources: [resource] }).map((line) => /^resources.a: a: (.*) cannot run under/.exec(line)?.[1]);
  };

  it("are refused, whichever agent starts them", () => {
    assert.deepEqual(refusedFeature("ocf:pacemaker:controld"), ["DLM"]);
    assert.deepEqual(refusedFeature("systemd:dlm.service"), ["DLM"]);
    assert.deepEqual(refusedFeature("lsb:o2cb"), ["OCFS2"]);
    assert.deepEqual(refusedFeature("ocf:heartbeat:lvmlockd"), ["lvmlockd"]);
    assert.deepEqual(refusedFeature("ocf:heartbeat:clvm"), ["clustered LVM"]);
    assert.deepEqual(refusedFeature("ocf:heartbeat:LVM-activate", { vg_access_mode: "lvmlockd" }), ["lvmlockd"]);
    assert.deepEqual(refusedFeature("ocf:heartbeat:Filesystem", { fstype: "gfs2" }), ["GFS2"]);
    assert.deepEqual(refusedFeature("ocf:heartbeat:Filesystem", { fstype: "ocfs2" }), ["OCFS2"]);
  });

  it("do not include local uses of the same agents", () => {
    assert.deepEqual(refusedFeature("ocf:heartbeat:LVM-activate", { vg_access_mode: "system_id" }), []);
    assert.deepEqual(
      refusedFeature("ocf:heartbeat:Filesystem", { fstype: "gfs2", options: "lockproto=lock_nolock" }),
      [],
    );
  });
});
