/** The allowed imports, as a dependency-cruiser configuration. Type imports count. See ARCHITECTURE.md. */

const { readFileSync } = require("node:fs");
const { join } = require("node:path");

/** A folder of src/core may import only the folders before it. */
const CORE = [
  "model",
  "cib",
  "cluster/membership",
  "cluster/links",
  "cluster/lease",
  "cluster/etcd",
  "cluster/quorum",
  "cluster/witness",
  "addresses/handover",
  "resources/fencing",
  "resources/scheduler",
  "storage",
  "health/probe",
  "addresses/providers",
  "health/survey",
  "resources/tickets",
  "resources/transition",
  "resources/planner",
  "journal",
  "alerts",
  "protocol",
  "client",
  "health/forecast",
  "health/canary",
  "health/standbys",
  "change",
  "access",
  "cluster/joining",
  "node",
];

/** A folder of src/core/node may import only the folders before it. Top-level files may import all of them. */
const NODE = ["context", ...listSubsystems()];

/** The folders of the subsystems, in the order of their list. */
function listSubsystems() {
  const source = readFileSync(join(__dirname, "../src/core/node/subsystems.ts"), "utf8");
  const [, list] = /const SUBSYSTEMS = \[([^\]]*)\]/.exec(source);
  return list.toLowerCase().match(/\w+/g);
}

/** The other folders and the packages that each folder of src may import. */
const SRC = {
  core: { folders: [], packages: ["@noble/hashes", "re2js"] },
  formats: { folders: ["core"], packages: ["@xmldom/xmldom", "xpath", "yaml", "zod"] },
  wire: { folders: ["core"], packages: ["protobufjs"] },
  linux: { folders: [], packages: ["koffi"] },
  agents: { folders: ["core", "formats", "linux", "wire"], packages: ["dbus-native"] },
  client: { folders: ["core", "formats", "wire"], packages: ["zod"] },
  daemon: { folders: ["core", "formats", "linux", "agents", "wire", "status"], packages: ["commander", "pino", "zod"] },
  status: { folders: ["core", "formats"], packages: ["zod"] },
  tui: { folders: ["core", "client", "status"], packages: ["blessed"] },
  web: { folders: ["core", "client", "status"], packages: ["fastify", "preact", "prom-client", "uplot", "zod"] },
  cli: {
    folders: ["core", "formats", "agents", "client", "status", "tui", "web"],
    packages: ["commander", "zod"],
  },
};

const forbid = (name, from, to) => ({ name, severity: "error", from, to });
const anyOf = (names) => `(${names.join("|")})`;

function layers(name, root, folders) {
  return folders.map((folder, index) =>
    forbid(
      name,
      { path: `^${root}/${folder}/` },
      { path: `^${root}/`, pathNot: `^${root}/${anyOf(folders.slice(0, index + 1))}/` },
    ),
  );
}

const WRITER = ["^src/core/node/writer\\.ts$", "^src/core/node/[^/]+/writer\\.ts$"];

/** A subsystem can write only its own slice of the node state. See src/core/node/context/writer.ts. */
const STATE_OWNERSHIP = [
  forbid("draft-is-private", { pathNot: "^src/core/node/context/" }, { path: "^src/core/node/context/draft\\.ts$" }),
  forbid("only-writers-create-writers", { pathNot: WRITER }, { path: "^src/core/node/context/writer\\.ts$" }),
  ...NODE.filter((folder) => folder !== "context").flatMap((folder) => {
    const root = `^src/core/node/${folder}/`;
    return [
      forbid("writer-is-private", { pathNot: root }, { path: `${root}writer\\.ts$` }),
      forbid(
        "writer-names-own-slice",
        { path: `${root}writer\\.ts$` },
        { pathNot: [`${root}state\\.ts$`, "^src/core/node/context/"] },
      ),
    ];
  }),
];

// The visitor of swc, with which dependency-cruiser walks a module, throws on `using`. The node has its declarators in `decls`.
const { Visitor } = require("@swc/core/Visitor");
const { visitStatement } = Visitor.prototype;
Visitor.prototype.visitStatement = function (statement) {
  if (statement.type !== "UsingDeclaration") return visitStatement.call(this, statement);
  this.visitVariableDeclarators(statement.decls);
  return statement;
};

module.exports = {
  forbidden: [
    forbid("no-cycles", {}, { circular: true }),
    forbid("unresolved", {}, { couldNotResolve: true }),
    forbid("unlisted-folder", { path: "^src/", pathNot: `^src/${anyOf(Object.keys(SRC))}/` }, {}),
    forbid("unlisted-folder", { path: "^src/core/", pathNot: `^src/core/${anyOf(CORE)}/` }, {}),
    forbid("unlisted-folder", { path: "^src/core/node/[^/]+/", pathNot: `^src/core/node/${anyOf(NODE)}/` }, {}),
    ...Object.entries(SRC).flatMap(([folder, { folders, packages }]) => [
      forbid(
        "folder-layers",
        { path: `^src/${folder}/` },
        { path: "^(src|sim|lab|test)/", pathNot: `^src/${anyOf([folder, ...folders])}/` },
      ),
      forbid(
        "package-homes",
        { path: `^src/${folder}/` },
        { path: "node_modules/", pathNot: `node_modules/${anyOf(packages)}/` },
      ),
    ]),
    forbid(
      "folder-layers",
      { path: "^sim/" },
      { path: "^(src|lab|test)/", pathNot: "^src/(core|formats|wire|status)/" },
    ),
    forbid(
      "checks-are-independent",
      { path: "^sim/", pathNot: "^sim/world/verdict-workers\\.ts$" },
      { path: "^src/status/" },
    ),
    forbid(
      "md5-only-for-pacemaker-and-migrations",
      {
        path: "^src/",
        pathNot: "^src/core/(model/md5\\.ts$|resources/scheduler/resolve/digest\\.ts$|cib/migrations/)",
      },
      { path: ["@noble/hashes/legacy", "^src/core/model/md5\\.ts$"] },
    ),
    forbid("package-homes", { path: "^sim/" }, { path: "node_modules/", pathNot: "node_modules/commander/" }),
    forbid(
      "checks-are-independent",
      { path: "^sim/checks/documented-rules\\.ts$" },
      { path: "^src/", pathNot: "^src/core/(model/names|cib/configuration|cib/membership/membership-config)\\.ts$" },
    ),
    forbid(
      "checks-are-independent",
      { path: "^sim/(checks|world)/" },
      {
        path: "^src/core/(resources/scheduler/(protection\\.ts|resolve/)|cib/agent-defaults\\.ts|resources/fencing/availability-mode\\.ts)",
      },
    ),
    forbid("protobuf-only-in-wire", { path: "^(src|sim)/", pathNot: "^src/wire/" }, { path: "^proto/" }),
    forbid("no-io", { path: "^src/core/" }, { dependencyTypes: ["core"] }),
    // Hashes and the parsers of certificates and keys are pure functions.
    forbid("no-io-in-formats", { path: "^src/formats/" }, { dependencyTypes: ["core"], pathNot: "^crypto$" }),
    ...layers("core-layers", "src/core", CORE),
    ...layers("node-layers", "src/core/node", NODE),
    forbid(
      "state-imports-only-state",
      { path: "^src/core/node/[^/]+/state\\.ts$" },
      { path: "^src/core/node/", pathNot: "^src/core/node/(context/|[^/]+/state\\.ts$)" },
    ),
    ...STATE_OWNERSHIP,
    // The node runs on the real-time thread. It emits a scheduler job instead (resources/planner/scheduler-job.ts).
    forbid(
      "no-scheduler-on-main-thread",
      { path: "^src/(core/node|core/health/canary|daemon)/", pathNot: "^src/daemon/scheduler/" },
      {
        path: "^src/core/(resources/planner/|health/forecast/|change/|resources/scheduler/(schedule\\.ts|pipeline\\.ts|solve/|explain/))",
        // One declares the types of jobs, and the parser does not tell type imports from others. The other has only words.
        pathNot: "^src/core/(resources/planner/scheduler-job|health/forecast/fault-texts)\\.ts$",
      },
    ),
    forbid(
      "no-status-on-main-thread",
      { path: "^src/daemon/", pathNot: "^src/daemon/verdict/verdict-worker\\.ts$" },
      { path: "^src/status/" },
    ),
    forbid("node-is-private", { pathNot: "^(src/core/node|src/daemon|sim)/" }, { path: "^src/core/node/" }),
    forbid(
      "node-is-private",
      { path: "^(src/daemon|sim)/" },
      { path: "^src/core/node/", pathNot: "^src/core/node/node\\.ts$" },
    ),
    // Tools that are aliases of a crm command may run it.
    forbid(
      "programs-are-independent",
      { path: "^src/cli/([^/]+)/", pathNot: "^src/cli/(common|operations)/" },
      { path: "^src/cli/", pathNot: ["^src/cli/($1|common|operations)/", "^src/cli/crm/main\\.ts$"] },
    ),
    ...layers("cli-layers", "src/cli", ["common", "operations"]),
  ],
  options: {
    // TypeScript 7 has no JavaScript API for dependency-cruiser to parse with.
    parser: "swc",
    doNotFollow: { path: "node_modules|proto/generated" },
    // dependency-cruiser cannot parse JSX with swc. The page's own tsconfig.json keeps Node.js modules out of it.
    exclude: { path: "\\.tsx$" },
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "require", "node", "default"] },
  },
};
