/** Runs the host task `diagnose` (core/protocol/diagnosis.ts). Everything that it reads is another user's input. */

import { join } from "node:path";
import { isBuiltIn } from "../../agents/builtin/built-in-agents.js";
import { SAFE_FILE } from "../../agents/builtin/programs.js";
import { describeDownServers, describeReachedLimits } from "../../agents/builtin/servers/haproxy-replies.js";
import { querySocket } from "../../agents/builtin/servers/requests.js";
import { isSystemdRunning, unitName } from "../../agents/systemd/unit-name.js";
import { mayBeUnit } from "../../core/cib/agent-traits.js";
import { checkAgentType } from "../../core/cib/check-settings.js";
import type { DiagnosisSubject, Excerpt } from "../../core/protocol/diagnosis.js";
import { type CheckedPrograms, listenerExcerpts } from "./checked-programs.js";
import { fullFileSystemsExcerpt } from "./file-systems.js";
import { excerptOf, MAX_LINES, quoteLine, readOutput } from "./quoting.js";
import { journalExcerpt, unitExcerpts } from "./units.js";

const LOG_TAIL_BYTES = 8192;
/** Where Debian's packages put them. */
const ERROR_LOGS = { nginx: "/var/log/nginx/error.log", httpd: "/var/log/apache2/error.log" };
const SHOW_FRONTENDS_AND_SERVERS = "show stat -1 5 -1";
const HAPROXY_LEAD_SECONDS = 60;
const HAPROXY_WARNINGS = ["-p", "warning", "_SYSTEMD_UNIT=quorated.service", "_COMM=haproxy"];

/** `agentDirectory` has the state files of the built-in agents. Sources that have nothing to say are left out. */
export async function diagnose(
  subject: DiagnosisSubject,
  agentDirectory: string,
  programs: CheckedPrograms,
): Promise<Excerpt[]> {
  const excerpts = await Promise.all([
    checkExcerpts(subject, programs),
    agentExcerpts(subject, agentDirectory),
    fullFileSystemsExcerpt(),
  ]);
  const quote = (text: string) => quoteLine(text, subject.secrets);
  return excerpts
    .flat()
    .filter(({ lines }) => lines.length > 0)
    .map(({ source, lines, command }) => ({
      source: quote(source),
      lines: lines.slice(-MAX_LINES).map(quote),
      command: quote(command),
    }));
}

async function checkExcerpts({ agent, checkTarget }: DiagnosisSubject, programs: CheckedPrograms): Promise<Excerpt[]> {
  if (!checkTarget) return [];
  if (checkAgentType(agent)) return programs.excerpts(checkTarget);
  return listenerExcerpts(checkTarget, mayBeUnit(agent) ? unitName(agent.type) : undefined);
}

async function agentExcerpts(
  { resource, agent, params, failedAt }: DiagnosisSubject,
  directory: string,
): Promise<Excerpt[]> {
  if (agent.class === "systemd" || agent.class === "service") return unitExcerpts(agent.type, failedAt);
  if (!isBuiltIn(agent)) return [];
  switch (agent.type) {
    case "process":
      return [await processExcerpt(resource, params.logfile)];
    case "nginx":
      return [await logExcerpt(ERROR_LOGS.nginx)];
    case "httpd":
      return [await logExcerpt(ERROR_LOGS.httpd)];
    case "haproxy":
      return haproxyExcerpts(join(directory, `haproxy-${resource}.sock`), failedAt);
    default:
      return [];
  }
}

async function processExcerpt(resource: string, logfile: string | undefined): Promise<Excerpt> {
  if (logfile && logfile !== "/dev/null") return logExcerpt(logfile);
  const command = `crm resource param ${resource} set logfile /var/log/${resource}.log`;
  return { source: `the output of ${resource}`, lines: ["it is discarded, because logfile is not set"], command };
}

function logExcerpt(path: string): Promise<Excerpt> {
  return excerptOf(`the end of ${path}`, `less ${path}`, readLastLines(path));
}

/** A separate process reads the file, because its file system may not answer. */
async function readLastLines(path: string): Promise<string[]> {
  const text = await readOutput(SAFE_FILE, ["read", path, "tail", "-c", String(LOG_TAIL_BYTES)]);
  // A line without its start could begin with a part of a secret, which the mask would miss.
  const isCut = Buffer.byteLength(text) >= LOG_TAIL_BYTES;
  return text
    .split("\n")
    .slice(isCut ? 1 : 0)
    .filter(Boolean);
}

async function haproxyExcerpts(masterSocket: string, failedAt: number | undefined): Promise<Excerpt[]> {
  const ask = async (command: string) => {
    const reply = await querySocket(masterSocket, `@1 ${command}`, new AbortController().signal);
    return reply.kind === "answered" ? reply.text : "";
  };
  const [info, statistics] = await Promise.all([ask("show info"), ask(SHOW_FRONTENDS_AND_SERVERS)]);
  const lines = describeDownServers(statistics, MAX_LINES);
  if (lines.length > 0) return [{ source: "HAProxy's checks of its servers", lines, command: "crm backend list" }];
  const limits = describeReachedLimits(info, statistics).slice(0, MAX_LINES);
  if (limits.length > 0) return [{ source: "HAProxy's connection limits", lines: limits, command: "ss -tn" }];
  if (!isSystemdRunning()) return [];
  // All runs of HAProxy share the daemon's unit, so only the time tells them apart.
  const since = `--since=@${Math.floor((failedAt ?? Date.now()) / 1000) - HAPROXY_LEAD_SECONDS}`;
  return [await journalExcerpt("HAProxy's last warnings", [...HAPROXY_WARNINGS, since], failedAt)];
}
