/** `mail-server.js PORT` prints an empty line once it is listening, then each received mail as a line of JSON. */
import { createServer } from "node:net";
import { receiveMail } from "../services/mail-server.js";

const server = createServer((socket) =>
  receiveMail(socket, (mail) => process.stdout.write(`${JSON.stringify(mail)}\n`)),
);
server.listen(Number(process.argv[2]), () => process.stdout.write("\n"));
