#!/usr/bin/env node
require("./command.js").runDaemonProcess("quorated");
