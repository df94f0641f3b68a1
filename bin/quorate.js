#!/usr/bin/env node
/** `crm` under a name that no other package has. `quorate crm_mon -1` runs another of our tools in the same way. */
const { COMMANDS, runCommand } = require("./command.js");

const [first, ...rest] = process.argv.slice(2);
if (Object.hasOwn(COMMANDS, first)) runCommand(first, rest);
else runCommand("crm");
