/**
 * `session`: journals that are kept under a name, to come back to what happened when the cluster's own journal has gone on. `crm -H NAME` and
 * `source NAME` look at one.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandError, noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { JOURNAL_FILE, keptJournal, keptJournals } from "../../operations/saved-journal.js";
import type { Session } from "../../operations/session.js";
import type { Call } from "../command.js";

type Act = (name: string, session: Session) => void | Promise<void>;

const ACTS: Readonly<Record<string, Act>> = {
  save,
  /** What was saved under that name is brought up to date. */
  update: (name, session) => save(known(name), session),
  load: (name, session) => {
    session.report = known(name);
  },
  delete: (name) => rmSync(keptJournal(known(name)), { recursive: true }),
  pack,
};

/** `save|load|update|delete|pack NAME`, `list`. */
export async function sessions({ words, session }: Call): Promise<number> {
  const [what = "list", name = session.report ?? "", surplus] = words;
  if (surplus !== undefined) throw usageError(`too much: '${surplus}' behind ${name}`);
  if (what === "list") {
    session.print(existsSync(keptJournals()) ? readdirSync(keptJournals()).sort() : []);
    return ExitCode.ok;
  }
  const act = Object.hasOwn(ACTS, what) ? ACTS[what] : undefined;
  if (!act) throw usageError(`unknown word '${what}': use ${Object.keys(ACTS).join(", ")} or list`);
  if (!/^\w[\w.-]*$/.test(name)) throw usageError(`'${name}' is no name for a session: letters, digits, . - _`);
  await act(name, session);
  return ExitCode.ok;
}

function known(name: string): string {
  if (existsSync(keptJournal(name))) return name;
  throw noSuchObject(`there is no session ${name}: \`crm history session list\` names them`);
}

async function save(name: string, session: Session): Promise<void> {
  const entries = JSON.stringify(await session.journal());
  mkdirSync(keptJournal(name), { recursive: true, mode: 0o700 });
  writeFileSync(join(keptJournal(name), JOURNAL_FILE), entries, { mode: 0o600 });
}

/** For somebody else: into the directory where one is. */
function pack(name: string, session: Session): void {
  const archive = `${known(name)}.tar.gz`;
  const { status, stderr } = spawnSync("tar", ["-czf", archive, "-C", keptJournals(), name], { encoding: "utf8" });
  if (status !== 0) throw new CommandError(ExitCode.cannotCreate, `cannot write ${archive}: ${stderr.trim()}`);
  session.info(`the session is in ${archive}`);
}
