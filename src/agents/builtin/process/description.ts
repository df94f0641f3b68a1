import { type AgentDescription, actions, parameter } from "../description.js";

export const PROCESS_DESCRIPTION: AgentDescription = {
  type: "process",
  summary: "Supervises a foreground program",
  description: "Runs a foreground program in its own session, and stops it together with its process group.",
  parameters: [
    parameter(
      ["command", "string", "", "required"],
      "Command",
      `The program and its arguments, in shell syntax; redirections are allowed. The program must not daemonise. To run
several commands, use a script.`,
    ),
    parameter(
      ["user", "string", ""],
      "User",
      "The user to run the program as. Defaults to the cluster daemon's user, root.",
    ),
    parameter(["directory", "string", "/"], "Directory", "The working directory."),
    parameter(
      ["envfile", "string", ""],
      "Environment file",
      `A shell file with NAME=value lines, which become the program's environment.
The program's user evaluates it, but need not be able to read a file of root. For root, no other user may be able to change it.`,
    ),
    parameter(
      ["logfile", "string", "/dev/null"],
      "Log file",
      `Where the program's standard output and error are appended.
Symbolic links that other users control are refused. If the file system is full or read-only, the output is discarded.`,
    ),
    parameter(
      ["pidfile", "string", "$HA_RSCTMP/process-$OCF_RESOURCE_INSTANCE.pid", "unique"],
      "Pid file",
      "Where the agent writes the program's pid.",
    ),
    parameter(
      ["grace", "time", "0.1"],
      "Start-up grace period",
      "Seconds that the program must keep running for start to succeed.",
    ),
    parameter(
      ["check", "string", ""],
      "Health check command",
      `A shell command that the monitor runs with the program's user, directory and environment. Exit code 0 means
healthy.`,
    ),
    parameter(
      ["stop_signal", "string", "TERM"],
      "Stop signal",
      "The name of the signal that stop sends to the program and its children.",
    ),
    parameter(
      ["stop_timeout", "time", "10"],
      "Stop timeout",
      "Seconds to wait before sending SIGKILL. Capped at the stop operation's timeout minus 3 seconds.",
    ),
    parameter(
      ["unit", "string", ""],
      "Competing systemd unit",
      `The systemd unit that would otherwise run the service. The resource is degraded while that unit is enabled or active.
'none' ignores the unit. Defaults to the name of the program.`,
    ),
  ],
  actions: actions(10, "ready"),
};
