/** `node tool.js NAME ARGUMENT...`: runs any program in command.js. Used by agent-call and for the parts of the daemon. */
const [, , name, ...args] = process.argv;
require("./command.js").runCommand(name, args);
