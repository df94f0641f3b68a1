/** Runs the playbook of deploy/ansible from a lab machine, over SSH. */
import { join } from "node:path";
import { stringify } from "yaml";
import { PROJECT } from "../../../lab/common/project.js";
import type { Machine } from "../../../lab/namespaces/machine.js";

export const ANSIBLE_DIRECTORY = join(PROJECT, "deploy/ansible");
export const ANSIBLE_ENV = {
  HOME: "/root",
  LC_ALL: "C.UTF-8",
  ANSIBLE_HOST_KEY_CHECKING: "false",
  ANSIBLE_PIPELINING: "true",
  // A shared connection to a machine that lost its power would hang.
  ANSIBLE_SSH_COMMON_ARGS: "-o ServerAliveInterval=5",
  ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
  ANSIBLE_DISPLAY_SKIPPED_HOSTS: "false",
};
const INVENTORY = "/root/inventory.yml";
/** By default, Ansible polls its workers every millisecond. No environment variable changes that. */
const SETTINGS = "[defaults]\ninternal_poll_interval = 0.02\n";

export interface PlaybookResult {
  readonly hasFailed: boolean;
  /** The number of changed tasks on all hosts. */
  readonly changed: number;
  readonly output: string;
}

/** `vars` are the variables of the group `cluster`. The controller needs a private root file system. */
export async function runPlaybook(
  controller: Machine,
  nodes: readonly Machine[],
  vars: object,
  flags: readonly string[] = [],
): Promise<PlaybookResult> {
  const hosts = nodes.map(({ name, address }, index) => [name, { ansible_host: address, quorate_id: index + 1 }]);
  const input = stringify({ cluster: { hosts: Object.fromEntries(hosts), vars } });
  await controller.runOrFail(["tee", INVENTORY], { input });
  await controller.runOrFail(["tee", "/root/.ansible.cfg"], { input: SETTINGS });
  const command = ["ansible-playbook", "--inventory", INVENTORY, ...flags, join(ANSIBLE_DIRECTORY, "site.yml")];
  const { code, stdout, stderr } = await controller.run(command, { env: ANSIBLE_ENV, timeoutMs: 900_000 });
  const counts = [...stdout.matchAll(/^\w+ +: ok=\d+ +changed=(\d+)/gm)].map(([, count]) => Number(count));
  return { hasFailed: code !== 0, changed: counts.reduce((sum, each) => sum + each, 0), output: stdout + stderr };
}
