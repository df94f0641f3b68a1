/** ocf:quorate:Dummy and ocf:quorate:Stateful: resources that are only a state file, for tests and trial configurations. */
import { rmSync } from "node:fs";
import { dirname, isAbsolute } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { OcfRc } from "../../../core/model/ocf.js";
import { type AgentCall, AgentFailure, type BuiltInAgent, failure, notConfigured, replaceRunFile } from "../agent.js";
import { isTrue, readParameters, timeToMs } from "../parameters.js";
import { safeFile, setPromotionScore } from "../programs.js";
import { readText, statFile } from "../servers/files.js";
import { DUMMY_DESCRIPTION } from "./description.js";

export const DUMMY_AGENT: BuiltInAgent = {
  async run(call) {
    const { action, signal } = call;
    const settings = readParameters(call, DUMMY_DESCRIPTION);
    const file = stateFile(call);
    if (action === "validate-all") return;
    await delay(timeToMs(settings.op_sleep ?? "0"), undefined, { signal });
    if (isTrue(settings[`fail_${action}`] ?? "")) throw failure(`${action} fails because fail_${action} is set`);
    if (action === "start") return writeState(call, file, "");
    if (action === "stop") return removeState(call, file);
    if (!(await statFile(call, file))?.isFile()) throw new AgentFailure(OcfRc.notRunning);
  },
};

/** The promotion score is 5 when unpromoted and 10 when promoted, so the promoted role stays on its node. */
export const STATEFUL_AGENT: BuiltInAgent = {
  async run(call) {
    const { action } = call;
    const file = stateFile(call);
    if (action === "validate-all") return;
    if (action !== "monitor") await logAction(call);
    if (["notify", "reload", "reload-agent"].includes(action)) return;
    if (action === "stop") {
      await setPromotionScore(call, "--delete");
      return removeState(call, file);
    }
    const before = (await readText(call, file))?.trim();
    if (!before && action !== "start")
      throw new AgentFailure(
        OcfRc.notRunning,
        action === "promote" ? "cannot promote: the resource is not running" : "",
      );
    const role = action === "promote" ? "promoted" : action === "demote" || !before ? "unpromoted" : before;
    if (role !== before) await writeState(call, file, role);
    await setPromotionScore(call, "--update", role === "promoted" ? "10" : "5");
    if (action === "monitor" && role === "promoted") throw new AgentFailure(OcfRc.promoted);
  },
};

function stateFile(call: AgentCall): string {
  const file = call.parameter("state") || call.stateFile("state");
  if (!isAbsolute(file)) throw notConfigured(`parameter state: '${file}' is not an absolute path`);
  return file;
}

/** A path outside the state directory may lead through another user's directory. */
async function writeState(call: AgentCall, file: string, line: string): Promise<void> {
  call.makeStateDirectory();
  if (dirname(file) === call.stateDirectory) return replaceRunFile(file, `${line}\n`);
  // Dummy has nothing to record, and keeps the content of a file that exists.
  const { rc } = await (line ? safeFile(call, "replace", file, line) : safeFile(call, "append", file, "true"));
  const problem = `cannot write the state file ${file}: make its directory writable or set the parameter state`;
  if (rc !== 0) throw new AgentFailure(OcfRc.insufficientPrivileges, problem);
}

async function removeState(call: AgentCall, file: string): Promise<void> {
  if (dirname(file) === call.stateDirectory) return rmSync(file, { force: true });
  if ((await safeFile(call, "remove", file)).rc !== 0) throw failure(`cannot remove the state file ${file}`);
}

async function logAction(call: AgentCall): Promise<void> {
  const log = call.parameter("log");
  const notification = `${call.parameter("CRM_meta_notify_type")}-${call.parameter("CRM_meta_notify_operation")}`;
  const event = call.action === "notify" ? `notify ${notification}` : call.action.replace("-agent", "");
  if (log && (await safeFile(call, "append", log, "printf", "%s %s\\n", call.instance, event)).rc !== 0)
    call.log(`cannot write to ${log}`);
}
