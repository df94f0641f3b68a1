import { AgentCall, AgentFailure, type AgentHost, type Environment } from "../../../../src/agents/builtin/agent.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";

/** `ok`, or the name of the exit code and the exit reason, as in `notInstalled: no such file`. */
export async function outcomeOf(action: Promise<unknown>): Promise<string> {
  try {
    await action;
    return "ok";
  } catch (error) {
    if (!(error instanceof AgentFailure)) throw error;
    const { rc, message } = error;
    return `${Object.entries(OcfRc).find(([, code]) => code === rc)?.[0]}: ${message}`;
  }
}

/** An action with these parameters, which never times out. */
export function agentCall(
  action: string,
  params: Values = {},
  environment: Environment = {},
  host?: AgentHost,
): AgentCall {
  const variables = Object.fromEntries(Object.entries(params).map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
  return new AgentCall("test", action, { ...variables, ...environment }, new AbortController().signal, host);
}
