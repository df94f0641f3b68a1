/**
 * The tools that agents call back with again and again, answered by a process that has them loaded: for most calls Node.js takes ten times as
 * long to start as the tool takes. quorated runs the process (daemon/executor/tool-process.ts), bin/agent-call asks it.
 *
 * A connection for each call. In: the tool's name, how many arguments, those, and the caller's OCF_ variables, with a zero byte between any
 * two; then the caller closes its half. Out: frames, each with the length of its text in 32 bits, a letter and the text: `1` for standard
 * output, `2` for standard error, `x` with the exit code at the end.
 */
import type { Socket } from "node:net";
import { ExitCode } from "../common/exit-codes.js";
import type { Terminal } from "../common/terminal.js";
import type { Caller } from "../operations/tool.js";
import { attrdUpdater } from "./attrd-updater.js";
import { crmAttribute, crmMaster } from "./crm-attribute.js";
import { crmFailcount } from "./crm-failcount.js";
import { crmNode } from "./crm-node.js";

type Run = (argv: readonly string[], caller: Caller) => Promise<number>;

const TOOLS: ReadonlyMap<string, Run> = new Map([
  ["attrd_updater", attrdUpdater],
  ["crm_attribute", crmAttribute],
  ["crm_failcount", crmFailcount],
  ["crm_master", crmMaster],
  ["crm_node", crmNode],
]);

/** As much as the kernel lets a program be given. */
const LONGEST_QUESTION = 2 ** 21;

/** Serves the connections that the parent process passes on, until the parent is gone. */
export function serveTools(): void {
  process.on("message", (_message, connection) => connection && serve(connection as Socket));
  process.on("disconnect", () => process.exit());
}

function serve(connection: Socket): void {
  connection.allowHalfOpen = true;
  const pieces: Buffer[] = [];
  let length = 0;
  // Whoever was killed while it asked wants no answer any more.
  connection.on("error", () => connection.destroy());
  connection.on("data", (piece) => {
    pieces.push(piece);
    length += piece.length;
    if (length > LONGEST_QUESTION) connection.destroy();
  });
  connection.on("end", () => void answer(Buffer.concat(pieces).toString(), connection));
}

async function answer(question: string, connection: Socket): Promise<void> {
  const say = (kind: string, text: string) => {
    const body = Buffer.from(text);
    const head = Buffer.alloc(5, kind);
    head.writeUInt32BE(body.length);
    if (connection.writable) connection.write(Buffer.concat([head, body]));
  };
  const [name = "", count, ...words] = question.split("\0");
  const options = words.slice(Number(count)).map((entry) => entry.split(/=(.*)/s, 2) as [string, string]);
  const terminal: Terminal = {
    isTty: false,
    print: (line) => say("1", `${line}\n`),
    complain: (line) => say("2", `${line}\n`),
    ask: async () => undefined,
  };
  const run = TOOLS.get(name);
  const caller = { terminal, environment: Object.fromEntries(options) };
  const exitCode = run ? await run(words.slice(0, Number(count)), caller) : ExitCode.unimplemented;
  say("x", String(exitCode));
  connection.end();
}
