/** Runs the host task `diagnose` (core/protocol/diagnosis.ts). Everything that it reads is another user's input. */

import { existsSync } from "node:fs";
import { isBuiltIn } from "../../agents/builtin/built-in-agents.js";
import { SAFE_FILE } from "../../agents/builtin/programs.js";
import { unitName } from "../../agents/systemd/unit-name.js";
import { mayBeUnit } from "../../core/cib/agent-traits.js";
import { checkAgentType } from "../../core/cib/health/check-settings.js";
import { shellQuote } from "../../core/model/shell.js";
import type { DiagnosisSubject, Excerpt } from "../../core/protocol/diagnosis.js";
import { lastUnit } from "../survey/state-files.js";
import { type CheckedPrograms, listenerExcerpts } from "./checked-programs.js";
import { fullFileSystemsExcerpt } from "./file-systems.js";
import { haproxyExcerpts } from "./haproxy.js";
import { ERROR_WORDS, excerptOf, MAX_LINES, quoteLine, readOutput } from "./quoting.js";
import { unitExcerpts } from "./units.js";

const LOG_TAIL_BYTES = 8192;
const NGINX_LOG = "/var/log/nginx/error.log";
/** The files of Apache's package on Debian, and on Red Hat's systems. */
const APACHE_LAYOUTS = [
  { configuration: "/etc/apache2/apache2.conf", log: "/var/log/apache2/error.log" },
  { configuration: "/etc/httpd/conf/httpd.conf", log: "/var/log/httpd/error_log" },
] as const;

/**
 * Returns excerpts of the logs and other sources that may explain a resource's failure. `agentDirectory` has the state
 * files of the built-in agents. Sources that have nothing to say are left out.
 */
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
    .map(({ source, lines, keyLines = [], command }) => ({
      source: quote(source),
      lines: lines.slice(-MAX_LINES).map(quote),
      ...(keyLines.length > 0 && { keyLines: keyLines.slice(0, MAX_LINES).map(quote) }),
      command: quote(command),
    }));
}

async function checkExcerpts({ agent, checkTarget }: DiagnosisSubject, programs: CheckedPrograms): Promise<Excerpt[]> {
  if (!checkTarget) return [];
  if (checkAgentType(agent)) return programs.excerpts(checkTarget);
  return listenerExcerpts(checkTarget, mayBeUnit(agent) ? unitName(agent.type) : undefined);
}

async function agentExcerpts(subject: DiagnosisSubject, directory: string): Promise<Excerpt[]> {
  const { resource, agent, params, failedAt } = subject;
  if (agent.class === "systemd" || agent.class === "service") return unitExcerpts(agent.type, failedAt);
  if (!isBuiltIn(agent)) return [];
  const unit = lastUnit(subject, directory);
  const journal = async () => (unit ? unitExcerpts(unit.name, failedAt) : []);
  switch (agent.type) {
    case "process":
      return [await processExcerpt(resource, params.logfile)];
    case "nginx":
      return [await logExcerpt(NGINX_LOG), ...(await journal())];
    case "httpd":
      return [await logExcerpt(findApacheLog()), ...(await journal())];
    case "haproxy":
      return haproxyExcerpts(subject, directory, unit);
    default:
      return [];
  }
}

/**
 * Returns the error log of the installed Apache package. It looks for the configuration, below `root`, because the file
 * system of the logs may not answer.
 */
export function findApacheLog(root = ""): string {
  return (APACHE_LAYOUTS.find(({ configuration }) => existsSync(root + configuration)) ?? APACHE_LAYOUTS[0]).log;
}

async function processExcerpt(resource: string, logfile: string | undefined): Promise<Excerpt> {
  if (logfile && logfile !== "/dev/null") return logExcerpt(logfile);
  const command = `crm resource param ${shellQuote(resource)} set logfile /var/log/${shellQuote(resource)}.log`;
  return { source: `the output of ${resource}`, lines: ["it is discarded, because logfile is not set"], command };
}

async function logExcerpt(path: string): Promise<Excerpt> {
  const excerpt = await excerptOf(`the end of ${path}`, `less ${shellQuote(path)}`, readLastLines(path));
  const complaints = excerpt.lines.slice(-MAX_LINES).filter((line) => ERROR_WORDS.test(line));
  return { ...excerpt, keyLines: complaints.reverse() };
}

/** Returns the last lines of a log file. A separate process reads the file, because its file system may not answer. */
async function readLastLines(path: string): Promise<string[]> {
  const text = await readOutput(SAFE_FILE, ["read", path, "tail", "-c", String(LOG_TAIL_BYTES)]);
  // A line without its start could begin with a part of a secret, which the mask would miss.
  const isCut = Buffer.byteLength(text) >= LOG_TAIL_BYTES;
  return text
    .split("\n")
    .slice(isCut ? 1 : 0)
    .filter(Boolean);
}
