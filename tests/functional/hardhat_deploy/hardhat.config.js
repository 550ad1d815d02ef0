// A project as people have it, but for the compiler.
require("@nomicfoundation/hardhat-ethers");
require("@nomicfoundation/hardhat-ignition-ethers");
require("hardhat-deploy");
const { TASK_COMPILE_SOLIDITY_GET_SOLC_BUILD } = require("hardhat/builtin-tasks/task-names");
const { subtask } = require("hardhat/config");
const solc = require("solc/package.json");

// The compiler comes with the packages; Hardhat would fetch one from elsewhere.
subtask(TASK_COMPILE_SOLIDITY_GET_SOLC_BUILD, async () => ({
    compilerPath: require.resolve("solc/soljson.js"),
    isSolcJs: true,
    version: solc.version,
    longVersion: solc.version,
}));

const url = process.env.RPC_URL ?? "http://127.0.0.1:8545";
const mnemonic = "test test test test test test test test test test test junk";

module.exports = {
    solidity: { version: solc.version, settings: { evmVersion: "cancun" } },
    // A real node holds no keys, so Hardhat signs for the network `ledger`.
    networks: { localhost: { url }, ledger: { url, accounts: { mnemonic } } },
    namedAccounts: { clerk: 0 },
    ignition: { strategyConfig: { create2: { salt: `0x${"5a17".padStart(64, "0")}` } } },
};
