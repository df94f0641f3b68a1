/** An SMTP sink on a lab machine (programs/mail-server.ts) that records mail without relaying it. */
import { once } from "node:events";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { monotonicMs } from "../common/monotonic.js";
import type { Machine } from "../namespaces/machine.js";

const PROGRAM = fileURLToPath(new URL("../programs/mail-server.js", import.meta.url));

export interface Mail {
  readonly to: readonly string[];
  readonly text: string;
}

export class MailServer {
  /** Oldest first. */
  readonly mails: Mail[] = [];
  /** When each of `mails` arrived, by `monotonicMs`. */
  readonly arrivals: number[] = [];

  private constructor() {}

  /** Resolves when the server is listening. A power cut stops it. */
  static async start(machine: Machine, port: number): Promise<MailServer> {
    const child = machine.spawn([process.execPath, PROGRAM, String(port)], ["ignore", "pipe", "inherit"]);
    if (!child.stdout) throw new Error("the mail server has no standard output");
    const server = new MailServer();
    const lines = createInterface({ input: child.stdout });
    const listening = once(lines, "line");
    lines.on("line", (line) => {
      if (!line) return;
      server.mails.push(JSON.parse(line) as Mail);
      server.arrivals.push(monotonicMs());
    });
    await listening;
    return server;
  }

  get subjects(): readonly string[] {
    return this.mails.map(({ text }) => /^Subject: (.*)$/m.exec(text)?.[1] ?? "");
  }
}

/** Implements the minimal server side of SMTP (RFC 5321), without extensions. */
export function receiveMail(socket: Socket, onMail: (mail: Mail) => void): void {
  let partialLine = "";
  let inMessage = false;
  let mail: Mail = { to: [], text: "" };
  const handleLine = (text: string) => {
    if (inMessage && text === ".") {
      onMail(mail);
      mail = { to: [], text: "" };
      inMessage = false;
      socket.write("250 taken\r\n");
    } else if (inMessage) mail = { ...mail, text: `${mail.text}${text}\n` };
    else {
      if (text.startsWith("RCPT TO:")) mail = { ...mail, to: [...mail.to, text.slice("RCPT TO:".length)] };
      inMessage = text === "DATA";
      socket.write(inMessage ? "354 go on\r\n" : text === "QUIT" ? "221 bye\r\n" : "250 ok\r\n");
    }
  };
  socket.on("error", () => undefined);
  socket.on("data", (chunk) => {
    const lines = (partialLine + chunk.toString("utf8")).split("\r\n");
    partialLine = lines.pop() ?? "";
    lines.forEach(handleLine);
  });
  socket.write("220 sink\r\n");
}
