/** Collects HAProxy's own report of a problem from its master socket, or else from the journal. */

import { realpath } from "node:fs/promises";
import { isAbsolute, join } from "node:path";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { listStatements } from "../../agents/builtin/servers/haproxy/configuration.js";
import { findUnusedBackends } from "../../agents/builtin/servers/haproxy/routes.js";
import type { ServerUnit } from "../../agents/builtin/servers/server.js";
import { scopePrefix } from "../../agents/systemd/scopes.js";
import { isSystemdRunning } from "../../agents/systemd/unit-name.js";
import type { DiagnosisSubject, Excerpt } from "../../core/protocol/diagnosis.js";
import { describeDownServers, surveyHaproxy } from "../survey/haproxy.js";
import { loadedConfiguration } from "../survey/state-files.js";
import { MAX_LINES, readOutput } from "./quoting.js";
import { journalExcerpt, unitExcerpts } from "./units.js";

const LEAD_SECONDS = 60;

/**
 * Returns HAProxy's report of the servers that are down, or else excerpts of its journal. `directory` has the state
 * files of the built-in agents.
 */
export async function haproxyExcerpts(
  { resource, agent, params, failedAt }: DiagnosisSubject,
  directory: string,
  unit: ServerUnit | undefined,
): Promise<Excerpt[]> {
  const survey = await surveyHaproxy({ resource, agent }, directory, "servers");
  const configuration = loadedConfiguration({ resource, agent }, directory);
  const unused = findUnusedBackends(configuration, unit);
  // The servers of unused backends are often down by design, and must not displace the others.
  const servers = survey?.statistics.servers ?? [];
  const needed = describeDownServers(servers.filter(({ backend }) => !unused.has(backend)));
  const lines = (needed.length > 0 ? needed : describeDownServers(servers)).slice(0, MAX_LINES);
  if (lines.length > 0) return [{ source: "HAProxy's checks of its servers", lines, command: "crm backend list" }];
  if (unit) return unitExcerpts(unit.name, failedAt);
  if (!isSystemdRunning()) return [];
  const sender = await senderMatches(params.binary || "haproxy", configuration);
  if (!sender) return [];
  // The units match all runs of HAProxy, so only the time tells them apart.
  const since = `--since=@${Math.floor((failedAt ?? Date.now()) / 1000) - LEAD_SECONDS}`;
  // The command is also shown to the user, whose shell would remove a backslash.
  const scopes = `${scopePrefix({ kind: "resource", owner: resource })}*.scope`.replaceAll("\\", "?");
  const units = ["quorated.service", scopes];
  const matches = ["-p", "warning", ...units.map((unit) => `--unit=${unit}`), ...sender, since];
  return [await journalExcerpt("HAProxy's last warnings", matches, failedAt)];
}

/**
 * Returns the journal fields that identify HAProxy, or undefined if it is not installed. Other users' programs may
 * share its unit, and can take any name, so only the executable and the user count. Matches of one field are
 * alternatives.
 */
export async function senderMatches(binary: string, configuration: string): Promise<string[] | undefined> {
  const executables = await findExecutables(binary);
  if (executables.length === 0) return undefined;
  const uids = new Set(["0", (await findWorkerUid(configuration)) ?? "0"]);
  return [...executables.map((path) => `_EXE=${path}`), ...[...uids].map((uid) => `_UID=${uid}`)];
}

/**
 * Returns the real paths that HAProxy's executable may have. `binary` may be a script that executes the server under
 * its usual name.
 */
async function findExecutables(binary: string): Promise<string[]> {
  const candidates = [binary, "haproxy"].flatMap((name) =>
    isAbsolute(name) ? name : SEARCH_PATH.split(":").map((directory) => join(directory, name)),
  );
  const paths = await Promise.all(candidates.map((path) => realpath(path).catch(() => [])));
  return [...new Set(paths.flat())];
}

async function findWorkerUid(configuration: string): Promise<string | undefined> {
  // In a userlist, `user` has further arguments.
  const [keyword, value] =
    listStatements(configuration, /^(user|uid)$/).find(({ words }) => words.length === 2)?.words ?? [];
  if (keyword !== "user" || value === undefined) return value;
  const entry = await readOutput("getent", ["passwd", "--", value]).catch(() => "");
  return entry.split(":")[2];
}
