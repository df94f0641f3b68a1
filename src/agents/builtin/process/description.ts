import type { AgentDescription } from "../description.js";

export const PROCESS_DESCRIPTION: AgentDescription = {
  type: "process",
  summary: "Supervises a foreground program",
  description: "Runs a foreground program in its own session, and stops it together with its process group.",
  parameters: [
    {
      name: "command",
      type: "string",
      flags: ["required"],
      summary: "Command",
      description: `The program and its arguments, in shell syntax; redirections are allowed. The program must not daemonise. To run
several commands, use a script.`,
    },
    {
      name: "user",
      type: "string",
      summary: "User",
      description: "The user to run the program as. Defaults to the cluster daemon's user, root.",
    },
    { name: "directory", type: "string", default: "/", summary: "Directory", description: "The working directory." },
    {
      name: "envfile",
      type: "string",
      summary: "Environment file",
      description: `A shell file with NAME=value lines, which become the program's environment.
It is read as the program's user unless only root can change it.`,
    },
    {
      name: "logfile",
      type: "string",
      default: "/dev/null",
      summary: "Log file",
      description: `Where the program's standard output and error are appended.
Symbolic links that other users control are refused. If the file system is full or read-only, the output is discarded.`,
    },
    {
      name: "pidfile",
      type: "string",
      default: "$HA_RSCTMP/process-$OCF_RESOURCE_INSTANCE.pid",
      flags: ["unique"],
      summary: "Pid file",
      description: "Where the agent writes the program's pid.",
    },
    {
      name: "grace",
      type: "time",
      default: "0.1",
      summary: "Start-up grace period",
      description: "Seconds that the program must keep running for start to succeed.",
    },
    {
      name: "check",
      type: "string",
      summary: "Health check command",
      description: `A shell command that the monitor runs with the program's user, directory and environment. Exit code 0 means
healthy.`,
    },
    {
      name: "stop_signal",
      type: "string",
      default: "TERM",
      summary: "Stop signal",
      description: "The name of the signal that stop sends to the program and its children.",
    },
    {
      name: "stop_timeout",
      type: "time",
      default: "10",
      summary: "Stop timeout",
      description: "Seconds to wait before sending SIGKILL. Capped at the stop operation's timeout minus 3 seconds.",
    },
    {
      name: "unit",
      type: "string",
      summary: "Competing systemd unit",
      description: `The systemd unit that would run the same service outside the cluster. The resource is reported as degraded while
that unit is enabled or active. Set this to 'none' if the unit runs a separate instance on purpose. Defaults to the name of the program.`,
    },
  ],
  actions: [
    { name: "start", timeout: 20 },
    { name: "stop", timeout: 20 },
    { name: "monitor", timeout: 20, interval: 10 },
    { name: "ready", timeout: 20 },
  ],
};
