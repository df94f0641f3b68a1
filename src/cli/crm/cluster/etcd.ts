/** `crm cluster etcd`: the connection to the etcd that serves as the quorum device or arbitrates tickets. */

import { randomUUID } from "node:crypto";
import { resolve } from "node:path";
import { DEFAULT_ETCD_PREFIX, type EtcdOptions } from "../../../core/cib/membership/membership-config.js";
import { ETCD_FIELDS, etcdConnection } from "../../../core/cluster/etcd/declaration.js";
import { pick } from "../../../core/model/records.js";
import { buildStatusModel } from "../../../status/model.js";
import { findProblems } from "../../../status/problems/group.js";
import { CommandEnded, noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { reportDeclined } from "../../operations/session.js";
import { formatTable } from "../columns.js";
import type { Command, Invocation } from "../command.js";
import { changeMembership } from "./membership-requests.js";

const SET_OPTIONS = ["endpoints", "prefix", "cacert", "cert", "key", "user", "passwordFile"];

export const ETCD: Command = {
  arguments: "[show|set|remove|take-over]",
  summary: "Show, set or remove the connection to etcd, or take over the name of a former cluster there.",
  options: [
    { flags: "--endpoints <urls>", summary: "For set: the client URLs of the etcd members, separated by commas." },
    { flags: "--prefix <prefix>", summary: `For set: the prefix of all keys (default: ${DEFAULT_ETCD_PREFIX}).` },
    { flags: "--cacert <file>", summary: "For set: the CA certificate that verifies etcd." },
    { flags: "--cert <file>", summary: "For set: the client certificate." },
    { flags: "--key <file>", summary: "For set: the key of the client certificate." },
    { flags: "--user <name>", summary: "For set: the etcd user." },
    { flags: "--password-file <file>", summary: "For set: the file that contains the user's password." },
  ],
  run: (call) => {
    const [action = "show"] = call.args;
    const run = new Map(Object.entries({ show, set, remove, "take-over": takeOver })).get(action);
    if (!run) throw usageError(`unknown action '${action}': use show, set, remove or take-over`);
    if (run !== set && SET_OPTIONS.some((name) => call.options[name] !== undefined))
      throw usageError("options apply only to set");
    return run(call);
  },
};

async function configured({ session }: Invocation) {
  const state = await session.state();
  const { etcd } = state.membership;
  if (!etcd) throw noSuchObject("etcd is not configured; run: crm cluster etcd set --endpoints URL,...");
  return { state, etcd };
}

/** Fails if any node has a problem with etcd. */
async function show(call: Invocation): Promise<number> {
  const { state, etcd } = await configured(call);
  const problems = findProblems(buildStatusModel(state, Date.now()), []).flatMap(({ topic, text }) =>
    topic === "etcd" ? text : [],
  );
  const rows = Object.entries({
    Endpoints: etcd.endpoints.join(" "),
    Prefix: etcd.prefix,
    "CA certificate": etcd.caFile,
    Certificate: etcd.certFile,
    Key: etcd.keyFile,
    User: etcd.user,
    "Password file": etcd.passwordFile,
    Identity: `${state.cluster} (${etcd.clusterId})`,
    State: problems.length > 0 ? "problem" : state.etcd?.checked ? "connected" : "connecting",
  }).flatMap(([label, value]) => (value === undefined ? [] : [[`${label}:`, value]]));
  call.session.print([...formatTable(rows), ...problems]);
  return problems.length > 0 ? ExitCode.error : ExitCode.ok;
}

/**
 * Saves the settings of the connection to etcd. Options that are not given keep their values. An empty value unsets
 * one.
 */
async function set(call: Invocation): Promise<void> {
  const { options, session } = call;
  const before = (await session.state()).membership.etcd;
  const endpoints = options.endpoints === undefined ? before?.endpoints : String(options.endpoints).split(",");
  if (!endpoints) throw usageError("specify the etcd members: --endpoints https://HOST:2379,...");
  const connection = etcdConnection(endpoints, (option) => {
    const field = ETCD_FIELDS[option];
    const given = options[option === "password-file" ? "passwordFile" : option] as string | undefined;
    return given && field.endsWith("File") ? resolve(given) : (given ?? before?.[field]);
  });
  // The command line is stored in the history and the journal, even if the change is refused.
  if (connection.user?.includes(":") || endpoints.some((url) => url.includes("@")))
    throw usageError("put the password in a file, and specify it with --password-file");
  const etcd = { ...connection, ...(before && pick(before, "replacesOwner")), clusterId: randomUUID() };
  return change(call, etcd, "saved the connection to etcd; to see its state, run: crm cluster etcd show");
}

async function remove(call: Invocation): Promise<void> {
  await configured(call);
  return change(call, undefined, "the cluster no longer uses etcd");
}

async function takeOver(call: Invocation): Promise<void> {
  const { state, etcd } = await configured(call);
  const replacesOwner = state.etcd?.otherOwner;
  if (replacesOwner === undefined)
    throw noSuchObject(`no other cluster is known to have the name ${state.cluster}; see: crm cluster etcd show`);
  const warning =
    "If it is still running, it loses its votes and tickets, and both clusters may briefly run the same resources.";
  const question = `Do you confirm that the other cluster named ${state.cluster} no longer exists`;
  if (!(await call.session.confirm(question, [warning]))) throw new CommandEnded(reportDeclined(call.session));
  return change(call, { ...etcd, replacesOwner }, `this cluster takes over the name ${state.cluster} in etcd`);
}

function change(call: Invocation, options: EtcdOptions | undefined, done: string): Promise<void> {
  return changeMembership(call, { kind: "etcd", ...(options && { options }) }, done);
}
