import { type AgentDescription, actions, parameter } from "../description.js";

const state = (type: string, text: string) =>
  parameter(["state", "string", `$HA_RSCTMP/${type}-$OCF_RESOURCE_INSTANCE.state`, "unique"], "State file", text);

export const DUMMY_DESCRIPTION: AgentDescription = {
  type: "Dummy",
  summary: "No-op resource for testing",
  description:
    "Does nothing except keep a state file while started. For tests: its actions can be delayed or made to fail.",
  parameters: [
    state("Dummy", "The file that exists while the resource is started."),
    parameter(
      ["op_sleep", "time", "0", "reloadable"],
      "Operation delay",
      "Seconds that start, stop, monitor and reload each sleep.",
    ),
    parameter(["fail_start", "boolean", "false"], "Fail to start", "If true, start fails with exit code 1."),
    parameter(
      ["fail_stop", "boolean", "false", "reloadable"],
      "Fail to stop",
      "If true, stop fails with exit code 1, which normally causes fencing.",
    ),
  ],
  actions: actions(10, "reload", "reload-agent"),
};

export const STATEFUL_DESCRIPTION: AgentDescription = {
  type: "Stateful",
  summary: "No-op promotable resource for testing",
  description: "Does nothing except keep its role in a state file while started. For testing promotable clones.",
  parameters: [
    state("Stateful", "The file that holds the current role while the resource is started."),
    parameter(
      ["log", "string", "", "reloadable"],
      "Log file",
      "A file to which actions append their name, and notifications also their type and operation.",
    ),
  ],
  actions: actions(11, "promote", "demote", "notify", "reload", "reload-agent"),
};
