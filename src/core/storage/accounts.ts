/** Compares the accounts of a service between the nodes. A file system stores numbers, not names. */

import type { NodeName } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { shellQuote } from "../model/shell.js";
import type { DiskTrial } from "./disk-trials.js";
import type { AccountFacts, DiskFacts } from "./facts.js";
import type { DiskFinding } from "./findings.js";

export function judgeAccounts({ runners, mounts }: DiskTrial, facts: ReadonlyMap<NodeName, DiskFacts>): DiskFinding[] {
  if (mounts.length === 0) return [];
  const nodes = [...facts].flatMap(([node, { accounts }]) => (runners.includes(node) ? { node, accounts } : []));
  const compare = (
    subject: string,
    idOf: (accounts: AccountFacts) => number | undefined,
    command: (id: number) => string,
  ): DiskFinding[] => {
    const ids = nodes.flatMap(({ node, accounts }) => {
      const id = idOf(accounts);
      return id === undefined ? [] : { node, id };
    });
    const [first] = ids;
    if (!first || ids.every(({ id }) => id === first.id)) return [];
    const values = ids.map(({ node, id }) => `${id} on ${node}`).join(", ");
    return [
      {
        kind: "different-ids",
        nodes: ids.map(({ node }) => node),
        problem: `the ${subject} differs (${values}), so the service could not read its data after a move`,
        remedy:
          `Give it one number that is free on all nodes, as with \`${command(first.id)}\`, ` +
          "and correct the owner of its files, also on the disk",
      },
    ];
  };
  const users = new Set(nodes.flatMap(({ accounts }) => accounts.usedUsers));
  const primaryGroups = nodes.flatMap(({ accounts }) => {
    const gids = [...users].map((name) => getOwn(accounts.users, name)?.gid);
    return Object.entries(accounts.groups).flatMap(([name, gid]) => (gids.includes(gid) ? name : []));
  });
  const groups = new Set([...nodes.flatMap(({ accounts }) => accounts.usedGroups), ...primaryGroups]);
  return [
    ...[...users].flatMap((name) =>
      compare(
        `uid of the user ${name}`,
        (accounts) => getOwn(accounts.users, name)?.uid,
        (id) => `usermod -u ${shellQuote(id)} ${shellQuote(name)}`,
      ),
    ),
    ...[...groups].flatMap((name) =>
      compare(
        `gid of the group ${name}`,
        (accounts) => getOwn(accounts.groups, name),
        (id) => `groupmod -g ${shellQuote(id)} ${shellQuote(name)}`,
      ),
    ),
  ];
}
