/**
 * Runs a program from its bundle (see scripts/bundle.js), or from dist/src if the bundle is missing or out of date.
 *
 * Node.js takes longer to load two hundred modules than most commands take to run. For the same reason bin/package.json
 * makes the launchers CommonJS, which avoids setting up the ES module loader.
 */
const { existsSync, readFileSync, statSync } = require("node:fs");
const { join } = require("node:path");
const { loadBundle } = require("./code-cache.js");

const ROOT = join(__dirname, "..");
const BUNDLES = join(ROOT, "dist", "bundles");

/** The entry point of each program: a function that takes the arguments and returns the exit code. */
const COMMANDS = {
  quorated: { module: "dist/src/daemon/main.js", name: "quorated" },
  "quorate-witness": { module: "dist/src/daemon/witness/main.js", name: "quorateWitness" },
  "quorate-web": { module: "dist/src/cli/web/main.js", name: "quorateWeb" },
  crm: { module: "dist/src/cli/crm/main.js", name: "crm" },
  crm_mon: { module: "dist/src/cli/crm-mon/main.js", name: "crmMon" },
  crm_simulate: { module: "dist/src/cli/crm-simulate/main.js", name: "crmSimulate" },
  crm_attribute: { module: "dist/src/cli/tools/crm-attribute.js", name: "crmAttribute" },
  crm_master: { module: "dist/src/cli/tools/crm-attribute.js", name: "crmMaster" },
  attrd_updater: { module: "dist/src/cli/tools/attrd-updater.js", name: "attrdUpdater" },
  crm_resource: { module: "dist/src/cli/crm-resource/main.js", name: "crmResource" },
  crm_node: { module: "dist/src/cli/tools/crm-node.js", name: "crmNode" },
  crm_failcount: { module: "dist/src/cli/tools/crm-failcount.js", name: "crmFailcount" },
  crm_standby: { module: "dist/src/cli/tools/crm-standby.js", name: "crmStandby" },
  crm_error: { module: "dist/src/cli/tools/crm-error.js", name: "crmError" },
  crm_verify: { module: "dist/src/cli/tools/crm-verify.js", name: "crmVerify" },
  crm_diff: { module: "dist/src/cli/tools/crm-diff.js", name: "crmDiff" },
  crmadmin: { module: "dist/src/cli/tools/crmadmin.js", name: "crmadmin" },
  cibadmin: { module: "dist/src/cli/tools/cibadmin.js", name: "cibadmin" },
  "corosync-quorumtool": { module: "dist/src/cli/tools/corosync-quorumtool.js", name: "corosyncQuorumtool" },
  "corosync-cmapctl": { module: "dist/src/cli/tools/corosync-cmapctl.js", name: "corosyncCmapctl" },
  pacemakerd: { module: "dist/src/cli/tools/pacemakerd.js", name: "pacemakerd" },
  "corosync-cfgtool": { module: "dist/src/cli/tools/corosync-cfgtool.js", name: "corosyncCfgtool" },
  crm_ticket: { module: "dist/src/cli/tools/crm-ticket.js", name: "crmTicket" },
  crm_rule: { module: "dist/src/cli/tools/crm-rule.js", name: "crmRule" },
  crm_shadow: { module: "dist/src/cli/tools/crm-shadow.js", name: "crmShadow" },
  crm_report: { module: "dist/src/cli/tools/crm-aliases.js", name: "crmReport" },
  cibsecret: { module: "dist/src/cli/tools/crm-aliases.js", name: "cibsecret" },
  stonith_admin: { module: "dist/src/cli/stonith-admin/main.js", name: "stonithAdmin" },
  iso8601: { module: "dist/src/cli/tools/iso8601.js", name: "iso8601" },
  // Installed in /usr/lib/pacemaker, where pcs expects them.
  "pacemaker-based": { module: "dist/src/cli/tools/option-metadata.js", name: "pacemakerBased" },
  "pacemaker-controld": { module: "dist/src/cli/tools/option-metadata.js", name: "pacemakerControld" },
  "pacemaker-fenced": { module: "dist/src/cli/tools/option-metadata.js", name: "pacemakerFenced" },
  "pacemaker-schedulerd": { module: "dist/src/cli/tools/option-metadata.js", name: "pacemakerSchedulerd" },
  // Parts of the daemon, started through tool.js.
  "executor-worker": { module: "dist/src/daemon/executor/executor-worker.js", name: "runExecutorWorker" },
  "tool-server": { module: "dist/src/cli/tools/tool-server.js", name: "serveTools" },
  "built-in-agent": { module: "dist/src/agents/builtin/main.js", name: "builtInAgent" },
  "hetzner-driver": { module: "dist/src/agents/provider-drivers/hetzner.js", name: "hetznerDriver" },
  "vip-drain": { module: "dist/src/cli/vip-drain/main.js", name: "vipDrain" },
  "scheduler-thread": { module: "dist/src/daemon/scheduler/scheduler-thread.js", name: "runSchedulerThread" },
  "file-worker": { module: "dist/src/daemon/config/file-worker.js", name: "runFileWorker" },
  "etcd-worker": { module: "dist/src/daemon/etcd/etcd-worker.js", name: "runEtcdWorker" },
  "verdict-worker": { module: "dist/src/daemon/verdict/verdict-worker.js", name: "runVerdictWorker" },
  "ipc-worker": { module: "dist/src/daemon/ipc/ipc-worker.js", name: "runIpcWorker" },
  "store-worker": { module: "dist/src/daemon/store/store-worker.js", name: "runStoreWorker" },
  "web-analysis": { module: "dist/src/web/analysis-worker.js", name: "runAnalysisWorker" },
};

/** The exit code of Node.js for a program that exits while a promise is still pending. */
const EXIT_UNSETTLED_PROMISE = 13;

/** `onLoaded` is called before the program runs. */
async function runCommand(command, args = process.argv.slice(2), onLoaded = undefined) {
  process.exitCode = EXIT_UNSETTLED_PROMISE;
  const { module, name } = COMMANDS[command];
  const bundle = currentBundle(command);
  const exports = bundle ? loadBundle(bundle, module) : await import(join(ROOT, module));
  onLoaded?.();
  process.exitCode = await exports[name](args);
}

/** Runs a process of the daemon. V8 is tuned only after the load, because it accepts a code cache only with default flags. */
function runDaemonProcess(command, args) {
  return runCommand(command, args, require("./v8-flags.js").tuneV8);
}

/**
 * The path of the command's bundle, or undefined if there is none or one of its inputs is newer. A package has neither
 * the inputs nor their list.
 */
function currentBundle(command) {
  const manifest = join(BUNDLES, `${command}.json`);
  if (!existsSync(manifest)) return undefined;
  const bundle = `${BUNDLES}/${JSON.parse(readFileSync(manifest, "utf8")).file}`;
  if (!existsSync(bundle)) return undefined;
  if (!existsSync(`${bundle}.inputs`)) return bundle;
  const { made, inputs } = JSON.parse(readFileSync(`${bundle}.inputs`, "utf8"));
  return inputs.every((input) => modificationTime(`${ROOT}/${input}`) <= made) ? bundle : undefined;
}

function modificationTime(file) {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs;
}

module.exports = { BUNDLES, COMMANDS, ROOT, currentBundle, runCommand, runDaemonProcess };
