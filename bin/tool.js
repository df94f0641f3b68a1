/** `node tool.js NAME ARGUMENT...`: runs any program in command.js. Used by agent-call and the daemon's workers. */
const [, , name, ...args] = process.argv;
const { runCommand, runDaemonProcess } = require("./command.js");
// The heap keeps the limit with which it was created, but the flag would make V8 reject the code cache.
if (name === "executor-worker") require("node:v8").setFlagsFromString("--max-old-space-size=0");
if (name.endsWith("-worker") || name === "vip-drain") runDaemonProcess(name, args);
else runCommand(name, args);
