// @ts-check
// The Hardhat of the project. This folder is elsewhere, so `require` would not find it from here.
"use strict";
const { createRequire } = require("node:module");

/** Hardhat itself insists on being found from the working folder; scripts may run elsewhere. */
const places = [process.cwd(), require.main?.path ?? ".", __dirname];

module.exports = createRequire(require.resolve("hardhat/package.json", { paths: places }));
