/** `node tool.js NAME ARGUMENT...`: runs any program in command.js. Used by agent-call and the daemon's workers. */
const [, , name, ...args] = process.argv;
if (name.endsWith("-worker")) require("./v8-flags.js").tuneV8();
require("./command.js").runCommand(name, args);
