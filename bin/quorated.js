#!/usr/bin/env node
require("./young-generation.js").limitYoungGeneration();
require("./command.js").runCommand("quorated");
