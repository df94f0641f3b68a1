/** `mail-server.js PORT`: takes every mail, and prints each as a line of JSON; an empty line says that it listens. */
import { createServer } from "node:net";
import { receiveMail } from "../services/mail-server.js";

const server = createServer((socket) =>
  receiveMail(socket, (mail) => process.stdout.write(`${JSON.stringify(mail)}\n`)),
);
server.listen(Number(process.argv[2]), () => process.stdout.write("\n"));
