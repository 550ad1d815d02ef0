// Hardhat 3 needs Node.js 22, which is newer than the one that the other tests need.
// @ts-check
import { existsSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

const locked = fileURLToPath(new URL("../../../build/conda/node22/bin/node", import.meta.url));
const has_locked = existsSync(locked);

export const lacks_node_22 =
    !has_locked &&
    Number.parseInt(process.versions.node) < 22 &&
    "Node.js 22 is missing: scripts/setup test needs micromamba";

/**
 * The variables with which `node` is new enough, and Hardhat keeps its own files in the folder.
 * @param {string} folder
 */
export const env_for_hardhat3 = (folder) => ({
    PATH: `${path.dirname(has_locked ? locked : process.execPath)}:${process.env.PATH}`,
    XDG_CACHE_HOME: path.join(folder, "user/cache"),
    XDG_CONFIG_HOME: path.join(folder, "user/config"),
    XDG_DATA_HOME: path.join(folder, "user/data"),
    // With this, Hardhat sends no telemetry, and does not look for a newer version.
    CI: "true",
    NO_COLOR: "1",
    // With the value of this test file, node:test would refuse to run the project's tests.
    NODE_TEST_CONTEXT: undefined,
});
