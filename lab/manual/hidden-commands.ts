/** Finds the `crm` commands that a page runs without telling its reader. See "Test a page of the manual" in CONTRIBUTING.md. */

const HIDDEN_STEPS = /<!-- lab:.*?-->/gs;
/** Captures the first two words after the options. */
const CRM_COMMAND = /\bcrm(?: -\S+)* ([a-z_]+(?: [a-z_-]+)?)/g;
const READ_ONLY = /^(status|why|history|configure show|file list|resource (locate|check)|cluster wait_for_startup)\b/;
const STAGING = /# staging: \w/;

/** The commands of functions.sh that a reader needs too. */
const FUNCTIONS: Readonly<Record<string, string>> = {
  create_cluster: "crm cluster init",
  create_load_balancer: "crm setup load-balancer",
};

/** The links that stand for a command. The guide to a load balancer begins with the creation of a cluster. */
const GUIDES: Readonly<Record<string, readonly string[]>> = {
  "cluster init": ["install.md#create-a-cluster", "load-balancer.md"],
  "setup load-balancer": ["load-balancer.md"],
  "setup address": ["health-checks.md"],
  "setup service": ["service.md"],
  "configure apply": ["cluster-from-file.md#add-or-change-an-entry"],
};

/** Returns the hidden commands, such as `file add`, that change the cluster and that the page neither shows nor links to. */
export function findUnexplainedCommands(markdown: string): string[] {
  const visible = markdown.replace(HIDDEN_STEPS, "");
  const shown = listCommands(visible);
  const isLinked = (command: string) => GUIDES[command]?.some((guide) => visible.includes(`${guide})`));
  return (markdown.match(HIDDEN_STEPS) ?? [])
    .flatMap((step) => step.split("\n"))
    .filter((line) => !STAGING.test(line))
    .flatMap((line) => listCommands(line.replace(/\w+_\w+/g, (word) => FUNCTIONS[word] ?? word)))
    .filter((command) => !READ_ONLY.test(command) && !shown.includes(command) && !isLinked(command));
}

function listCommands(text: string): string[] {
  return [...text.matchAll(CRM_COMMAND)].map(([, command = ""]) => command);
}
