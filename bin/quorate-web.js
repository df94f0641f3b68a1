#!/usr/bin/env node
require("./v8-flags.js").tuneV8();
require("./command.js").runCommand("quorate-web");
