// @ts-check
// The network `holdfast` of a Hardhat 2 project: docs/connect/hardhat.md describes it. It
// replaces Hardhat's own network, so it has the settings and the name of that one.
"use strict";
const from_hardhat = require("./hardhat");

/** @type {typeof import("hardhat/config")} */
const { extendConfig, extendEnvironment } = from_hardhat("hardhat/config");

extendConfig((config) => {
    config.networks.holdfast ??= config.networks.hardhat;
});

extendEnvironment((hre) => {
    if (hre.network.name !== "holdfast") return;
    // Loaded only here, since it takes time.
    const { connect } = require("./network");
    connect(hre);
});
