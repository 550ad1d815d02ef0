// A Hardhat project passes on `holdfast dev` as it stands: what its tests ask of Hardhat's own
// network, they find here.
// @engines none
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { holdfast } from "./lib/binary.mjs";
import { start_dev } from "./lib/dev_network.mjs";

const project = fileURLToPath(new URL("hardhat/", import.meta.url));

describe("a Hardhat project", () => {
    let network;
    before(async () => (network = await start_dev()));
    after(() => network?.stop());

    for (const name of ["hardhat", "localhost"])
        it(`passes on the network ${name}`, async (t) => {
            const { code, out, error_out } = await holdfast(["test", "--network", name], {
                program: `${project}node_modules/.bin/hardhat`,
                under: ["env", `RPC_URL=${network.url}`, "HARDHAT_DISABLE_TELEMETRY_PROMPT=true"],
                cwd: project,
                within: 300_000,
            });
            t.diagnostic(out);
            assert.equal(code, 0, out + error_out);
            assert.match(out, /\d+ passing/);
        });
});
