#!/usr/bin/env node
// Lets forge use npm's solc (soljson) in place of the native compiler. forge first queries the version, and then sends
// standard JSON on stdin.
const solc = require("solc");
if (process.argv.includes("--version")) {
  console.log("solc, the solidity compiler commandline interface\nVersion: " + solc.version());
} else {
  process.stdout.write(solc.compile(require("fs").readFileSync(0, "utf8")));
}
