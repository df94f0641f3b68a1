/** `crm file`: keeps proxy configurations, certificates and other files identical on all nodes. */

import type { Commands } from "../command.js";
import { addFiles, pushFiles, removeFiles, rollOutStored } from "./changes.js";
import { ACCEPT_LOSS_OPTION } from "./loss-option.js";
import { diffFiles, listFiles, showFile, showHistory } from "./queries.js";

const FROM_OPTION = {
  flags: "--from <source...>",
  summary:
    "Read the content from this file (- is standard input) instead of the path. Repeat it to concatenate the sources of one path, or to give one source for each path.",
};

const RETRY_OPTION = {
  flags: "--retry",
  summary: "Put back the edits that a failed rollout has set aside on this node, and try them again.",
};

export const FILE: Commands = {
  add: {
    arguments: "[path...]",
    summary:
      "Start managing files, or change their settings, and roll out this node's content. Without paths, propose all files that the proxy of --resource reads.",
    options: [
      { flags: "--resource <rsc...>", summary: "A resource that validates the files and is reloaded." },
      FROM_OPTION,
      { flags: "--owner <user[:group]>", summary: "The owner on all nodes (default: as on this node, or root)." },
      {
        flags: "--mode <mode>",
        summary:
          "The permissions in octal (default: as on this node, without the users whom a directory or an ACL keeps out).",
      },
      { flags: "--secret", summary: "Never show the content. Files with a private key are always secret." },
      { flags: "--template", summary: "Replace {{NAME}} with a per-node value, and {{node}} with the node's name." },
      {
        flags: "--set <assignment...>",
        summary: "A value, as NODE:NAME=VALUE, or NAME=VALUE for all other nodes. Implies --template.",
      },
      { flags: "--unset <key...>", summary: "Remove the value of NODE:NAME or NAME." },
      { flags: "--literal", summary: "Stop treating the file as a template." },
      ACCEPT_LOSS_OPTION,
      RETRY_OPTION,
    ],
    run: addFiles,
  },
  push: {
    arguments: "[path...]",
    summary:
      "Roll out the files changed or deleted on this node: validate everywhere, reload the standbys first, and roll back on failure.",
    options: [
      FROM_OPTION,
      {
        flags: "--keep-previous",
        summary: "Keep the replaced version of a secret file for a rollback, instead of erasing it.",
      },
      ACCEPT_LOSS_OPTION,
      RETRY_OPTION,
    ],
    run: pushFiles,
  },
  list: { summary: "List the managed files and their state on each node.", run: listFiles },
  show: {
    arguments: "<path>",
    summary: "Print the cluster's version of a file, unless it is secret.",
    options: [
      { flags: "--previous", summary: "Print the version before it." },
      { flags: "--node <node>", summary: "Print a template with the values of this node." },
      { flags: "--values", summary: "Print the values of a template instead." },
    ],
    run: showFile,
  },
  diff: {
    arguments: "[path...]",
    summary: "Show what `crm file push` would change. Exits with 1 if there are differences.",
    options: [{ flags: "--previous", summary: "Show what the last rollout has changed instead." }],
    run: diffFiles,
  },
  history: {
    arguments: "[path]",
    summary: "List the rollouts and rollbacks, with their versions, authors and results.",
    run: showHistory,
  },
  rollback: {
    arguments: "<path...>",
    summary: "Roll out the previous version of files.",
    options: [ACCEPT_LOSS_OPTION],
    run: (call) => rollOutStored(call, { previous: true }),
  },
  restore: {
    arguments: "<path...>",
    summary: "Undo local changes: install the cluster's version of files on all nodes again.",
    options: [ACCEPT_LOSS_OPTION],
    run: (call) => rollOutStored(call, {}),
  },
  remove: { arguments: "<path...>", summary: "Stop managing files. They stay on the nodes.", run: removeFiles },
};
