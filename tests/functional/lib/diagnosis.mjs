// Checks that `status`, `doctor` and the console agree about a problem of a real node.
// advice_covered.test.mjs demands a call of `diagnosed` for each problem that a command repairs.
import assert from "node:assert/strict";
import path from "node:path";
import { find_binary, holdfast, holdfast_ok } from "./binary.mjs";
import { examine } from "./doctor.mjs";
import { http_exchange } from "./rpc.mjs";
import { until } from "./wait.mjs";

/** An option of `Cluster.create`. A printed command then works only if it quotes its paths. */
export const with_space = { prefix: "holdfast my ledger " };

async function console_text(port) {
    const { body } = await http_exchange(port, { method: "GET", path: "/console" });
    return body.replaceAll(/<[^>]*>/g, "").replaceAll("&#39;", "'").replaceAll("&amp;", "&");
}

/**
 * Waits until the node has the problem `name`, and returns the doctor's line about it.
 * `console_port` is null for a node of an older release, whose console has rules of its own.
 */
export async function diagnosed(cluster, node, name, { console_port = node.rpc_port } = {}) {
    assert.match(node.config, / /, "create the cluster `with_space`");
    const named = (all) => all.find((one) => one.name === name) ?? assert.fail(JSON.stringify(all));
    const same_everywhere = async () => {
        const ill = named(await examine(cluster, node));
        const [cause] = ill.found.split(" (");
        const status = ["status", "--config", node.config];
        const [{ diagnoses }] = JSON.parse(await holdfast_ok([...status, "--json"]));
        const shown = named(diagnoses);
        assert.deepEqual([shown.subject, shown.health], [ill.subject, ill.health]);
        assert.equal(shown.commandThere, ill.commandThere);
        // Only the doctor knows the node's process, so only its command begins by stopping that.
        assert.ok(ill.command.endsWith(shown.command), shown.command);
        const command = shown.commandThere ?? shown.command;
        const texts = [[(await holdfast(status)).out, command]];
        // The console leaves it to the doctor to print a command that discards data.
        const on_page = command.includes("--discard") ? "holdfast doctor --config" : command;
        if (console_port !== null) texts.push([await console_text(console_port), on_page]);
        for (const [text, expected] of texts) {
            assert.ok(text.toLowerCase().includes(cause.toLowerCase()), `${cause}: ${text}`);
            assert.ok(text.includes(expected), `${expected}: ${text}`);
        }
        return ill;
    };
    const limits = { within: 60_000, every: 200 };
    return until(`node ${node.id} to have ${name}`, same_everywhere, limits);
}

/** Starts the node by a printed command line. */
export const start_by = (line, node) =>
    node.start({
        under: ["sh", "-c", `exec ${line}`],
        env: { PATH: `${path.dirname(find_binary())}:${process.env.PATH}` },
    });
