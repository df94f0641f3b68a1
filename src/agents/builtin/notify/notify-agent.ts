/**
 * ocf:quorate:notify: runs commands when this node's role for a service changes, like keepalived's notify scripts.
 *
 * It is a promotable clone whose promoted instance follows the service. The stored state is the last one reported:
 * MASTER while promoted, otherwise FAULT or BACKUP. A command never fails an action, so it cannot move the service.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { ALERT_USER } from "../../../core/cib/alert-users.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { OcfRc } from "../../../core/model/ocf.js";
import { shellQuote } from "../../../core/model/shell.js";
import { ownAccountVariables, type User } from "../../as-user.js";
import { findDefaultUser } from "../../default-user.js";
import { type AgentCall, AgentFailure, type BuiltInAgent, readIfPresent, waitUntil } from "../agent.js";
import { findUnprotected } from "../checks/local-checkers.js";
import { readParameters } from "../parameters.js";
import { findUser, setPromotionScore, startDetached } from "../programs.js";
import { resourceOf } from "../servers/server-attributes.js";
import { Network } from "../vip/network.js";
import { NOTIFY_DESCRIPTION } from "./description.js";

/**
 * Waiting keeps consecutive events in order. A command that takes longer continues in the background. The scheduler asks
 * for a longer wait if a stop depends on the command (core/resources/scheduler/sequence/notify-scripts.ts).
 */
const WAIT_MS: Millis = 10_000;

export const NOTIFY_AGENT: BuiltInAgent = {
  async run(call) {
    const { priority = "" } = readParameters(call, NOTIFY_DESCRIPTION);
    const state = call.loadState("state");
    const enter = (next: string) => (next === state ? undefined : enterState(call, next, priority));
    const standBy = () => enter(checksPass(call) ? "BACKUP" : "FAULT");
    if (state === undefined && ["monitor", "promote", "demote"].includes(call.action))
      throw new AgentFailure(
        OcfRc.notRunning,
        call.action === "promote" ? "cannot promote: the resource is not running" : "",
      );
    switch (call.action) {
      case "start":
        call.makeStateDirectory();
        if (state === undefined) await standBy();
        return setPromotionScore(call, "--update", "1");
      case "stop":
        await setPromotionScore(call, "--delete");
        if (state !== undefined) await enter("STOP");
        return call.tryTo("forget the state", () => call.clearState("state"));
      case "promote":
        return enter("MASTER");
      case "demote":
        return standBy();
      case "monitor":
        // After a restart of the daemon, the instance is found running, and has lost its score.
        if (call.isProbe) await setPromotionScore(call, "--update", "1");
        else if (state !== "MASTER") await standBy();
        return reportRole(state === "MASTER", call.loadState("warnings"));
      // A reload has nothing to do: the parameters are read each time they are used.
    }
  },
};

function reportRole(isPromoted: boolean, warnings: string | undefined): void {
  if (warnings) throw new AgentFailure(isPromoted ? OcfRc.degradedPromoted : OcfRc.degraded, warnings);
  if (isPromoted) throw new AgentFailure(OcfRc.promoted);
}

async function enterState(call: AgentCall, state: string, priority: string): Promise<void> {
  call.tryTo("save the state", () => call.saveState("state", state));
  const subject = words(call.parameter("subject") || `INSTANCE ${resourceOf(call)}`);
  const warnings: string[] = [];
  const start = (event: string, ...args: string[]) =>
    startCommand(call, event, args).catch(
      (error) => void warnings.push(`the ${event} command is not run: ${errorSummary(error)}`),
    );
  const commands = [await start(state.toLowerCase()), await start("any", ...subject, state, priority)];
  call.tryTo("save the warnings", () => call.saveState("warnings", warnings.join("; ")));
  const waitMs = call.limitToTimeout(Number(call.parameter("CRM_meta_script_wait")) || WAIT_MS);
  if (!(await waitUntil(call, waitMs, () => commands.every((each) => !each || each.exitCode() !== undefined))))
    call.log(`the commands for ${state} continue in the background`);
}

/**
 * Starts the command for an event, and returns its process, or undefined if the event has no command. Rejects with the
 * reason if the command cannot run.
 */
async function startCommand(call: AgentCall, event: string, args: readonly string[]) {
  const command = call.parameter(event);
  if (!command) return undefined;
  const user = await selectUser(call, call.parameter(`${event}_user`));
  const unsafe = user?.uid ? undefined : await findUnprotected(call, command);
  if (unsafe)
    throw new Error(
      `${unsafe} would run as root, but is missing, or another user can replace it: check 'namei -l ${shellQuote(unsafe)}'`,
    );
  // The command is not an argument, because a `pgrep -f` or `ps | grep` in it would find it there.
  const shell = ["sh", "-c", 'eval "$NOTIFY_COMMAND"', "notify", ...args];
  const environment = {
    ...(user ? {} : ownAccountVariables()),
    NOTIFY_COMMAND: args.length > 0 ? `${command} "$@"` : command,
  };
  return startDetached(call, shell, { user, environment });
}

/** Returns the first of the users that exists, or undefined for the agent's own user. */
async function selectUser(call: AgentCall, users: string): Promise<User | undefined> {
  if (!users) return findDefaultUser(ALERT_USER, (name) => findUser(call, name));
  for (const name of words(users)) {
    const user = name === "root" ? undefined : await findUser(call, name);
    if (user || name === "root") return user;
  }
  throw new Error(`user ${users} does not exist`);
}

/** Reads the files of the checks, because the cluster may not have their results yet. No result is not a failure. */
function checksPass(call: AgentCall): boolean {
  return words(call.parameter("checks")).every((condition) => {
    if (condition.startsWith("link:")) return new Network().link(condition.slice("link:".length))?.state === "up";
    const [attribute, expected] = condition.split("=");
    return readdirSync(call.stateDirectory)
      .filter((file) => /^check-.*\.answers$/.test(file))
      .map((file) => words(readIfPresent(join(call.stateDirectory, file))))
      .every(([value, , name]) => name !== attribute || value === expected);
  });
}

function words(text: string): string[] {
  return text.match(/\S+/g) ?? [];
}
