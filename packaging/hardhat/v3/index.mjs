// The plugin for Hardhat 3: docs/connect/hardhat.md describes it.
// @ts-check

/** @type {import("hardhat/types/plugins").HardhatPlugin} */
const plugin = {
    id: "holdfast",
    // The package has two names, and the folder also works without npm.
    npmPackage: null,
    hookHandlers: {
        config: () => import("./config_hooks.mjs"),
        network: () => import("./network_hooks.mjs"),
    },
};

export default plugin;
