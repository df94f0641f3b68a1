#!/usr/bin/env node
require("./command.js").runCommand("quorate-web");
