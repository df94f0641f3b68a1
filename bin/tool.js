/** `node tool.js NAME ARGUMENT...`: runs any program in command.js. Used by agent-call and the daemon's workers. */
const [, , name, ...args] = process.argv;
require("./command.js").runCommand(name, args);
