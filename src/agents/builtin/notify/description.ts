import { type AgentDescription, actions, parameter } from "../description.js";

const text = (name: string, summary: string, description: string, byDefault = "") =>
  parameter([name, "string", byDefault, "reloadable"], summary, description);

const USERS =
  "USER or USER:GROUP. Of several, separated by spaces, the first that exists is used. Defaults to quorate-alert, or else nobody.";

export const NOTIFY_DESCRIPTION: AgentDescription = {
  type: "notify",
  summary: "Runs commands when a node's role changes",
  description: `Runs a command when this node becomes MASTER, BACKUP or FAULT for a service, and when the cluster stops on it, like
keepalived's notify scripts. Run it as a promotable clone, and colocate the promoted role with the service.

An action waits up to 10 seconds for its commands, which then continue in the background. A planned stop of another node's
clone instance, such as a proxy, waits up to 60 seconds for the MASTER command.

The exit codes of the commands are ignored. A command is not run as root if another user can replace its program; the
resource is then reported as degraded.`,
  parameters: [
    text("master", "MASTER command", "The shell command to run when the instance is promoted."),
    text(
      "backup",
      "BACKUP command",
      "The shell command to run when the instance starts or is demoted, and when its checks pass again.",
    ),
    text(
      "fault",
      "FAULT command",
      "The shell command to run instead of the BACKUP command when one of the checks fails.",
    ),
    text("stop", "STOP command", "The shell command to run when the instance stops."),
    text(
      "any",
      "Command for all states",
      "The shell command to run on every change. The subject, the state and the priority are appended as arguments.",
    ),
    ...["master", "backup", "fault", "stop", "any"].map((event) =>
      text(`${event}_user`, `User of the ${event} command`, USERS),
    ),
    text("subject", "Subject", "The arguments that precede the state.", "INSTANCE $OCF_RESOURCE_INSTANCE"),
    parameter(["priority", "integer", "0", "reloadable"], "Priority", "The argument that follows the state."),
    text(
      "checks",
      "Checks",
      `Conditions that must hold for BACKUP, separated by spaces: NAME=1 or NAME=0 for the attribute of a check resource,
or link:NIC for an interface with a carrier.`,
    ),
  ],
  actions: actions(2, "promote", "demote", "reload", "reload-agent"),
};
