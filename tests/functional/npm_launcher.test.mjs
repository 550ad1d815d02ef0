// The launcher of npm's package ends `holdfast dev` with the processes that started it, and leaves
// every other command running.
// @engines none
// @covers packaging/npm/ packaging/hardhat/npm_program.js
import assert from "node:assert/strict";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, it } from "node:test";
import { fileURLToPath } from "node:url";
import { find_binary } from "./lib/binary.mjs";
import { spawn_owned } from "./lib/children.mjs";
import { free_port_block } from "./lib/ports.mjs";
import { descendants_of, is_running } from "./lib/processes.mjs";
import { until, within } from "./lib/wait.mjs";

const packaging = fileURLToPath(new URL("../../packaging/", import.meta.url));
const cwd = fs.mkdtempSync(path.join(tmpdir(), "holdfast-launcher-"));
after(() => fs.rmSync(cwd, { recursive: true }));
const launcher = path.join(cwd, "node_modules/.bin/holdfast");
const installed = path.join(cwd, "node_modules/holdfast");
for (const part of ["npm", "hardhat"])
    fs.cpSync(path.join(packaging, part), path.join(installed, part), { recursive: true });
fs.chmodSync(path.join(installed, "npm/launcher.cjs"), 0o755);
fs.mkdirSync(path.dirname(launcher));
fs.symlinkSync("../holdfast/npm/launcher.cjs", launcher);
fs.writeFileSync(path.join(cwd, "package.json"), '{ "scripts": { "dev": "holdfast dev" } }');
const env = {
    ...process.env,
    HOLDFAST_PROGRAM: path.resolve(find_binary()),
    npm_config_cache: path.join(cwd, "cache"),
    npm_config_offline: "true",
    npm_config_update_notifier: "false",
};
const dev = ["dev", "--port", "0"];

/** Resolves once the program serves. `family` ends with the launcher and the program. */
async function start(t, command, ...args) {
    const child = spawn_owned(command, args, { cwd, env });
    const exit = once(child, "exit").then(([code, signal]) => code ?? signal);
    let printed = "";
    child.stdout.on("data", (text) => (printed += text));
    const [url] = await until("its address", () => /http:\S+(?=\s)/.exec(printed));
    const family = [child.pid, ...descendants_of(child.pid)];
    t.after(() => family.filter(is_running).forEach((pid) => process.kill(pid, "SIGKILL")));
    const ended = async () => {
        await until("all processes to end", () => !family.some(is_running));
        return within(30_000, "the exit", exit);
    };
    return { child, ended, exit, family, url };
}

async function call(url, method, ...params) {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const headers = { "Content-Type": "application/json" };
    return (await (await fetch(url, { method: "POST", headers, body })).json()).result;
}

for (const signal of ["SIGTERM", "SIGKILL"]) {
    it(`${signal} to npx ends the network`, async (t) => {
        const { child, ended } = await start(t, "npx", "--no", "holdfast", ...dev);
        child.kill(signal);
        await ended();
    });

    it(`${signal} to npm run ends the network`, async (t) => {
        const { child, ended } = await start(t, "npm", "run", "dev", "--", "--port", "0");
        child.kill(signal);
        await ended();
    });
}

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    it(`${signal} to the launcher stops the network in order`, async (t) => {
        const { child, ended } = await start(t, launcher, ...dev);
        child.kill(signal);
        assert.equal(await ended(), 0);
    });

it("a killed launcher ends the network, which keeps its ledger", async (t) => {
    const first = await start(t, launcher, ...dev, "--state", "kept");
    await call(first.url, "hardhat_mine", "0x3");
    first.child.kill("SIGKILL");
    await first.ended();
    const second = await start(t, launcher, ...dev, "--state", "kept");
    assert.equal(await call(second.url, "eth_blockNumber"), "0x3");
});

const in_terminal = (t) =>
    start(t, "script", "-qec", `exec ${launcher} ${dev.join(" ")}`, "/dev/null");

it("in a terminal, Ctrl-C stops the network in order", async (t) => {
    const { child, ended } = await in_terminal(t);
    child.stdin.write("\x03");
    assert.equal(await ended(), 0);
});

it("in a terminal, so does a SIGINT to the launcher alone", async (t) => {
    const { ended, family } = await in_terminal(t);
    process.kill(family.at(-2), "SIGINT");
    assert.equal(await ended(), 0);
});

it("--stop-with-input still follows the launcher's input", async (t) => {
    const { child, ended } = await start(t, launcher, ...dev, "--stop-with-input");
    child.stdin.end();
    assert.equal(await ended(), 0);
});

/** A shell that starts the command in the background, and exits when its own input ends. */
const in_background = (t, ...command) => start(t, "sh", "-c", '"$@" & read _', "sh", ...command);

it("when its parent exits, only a network that was not detached ends", async (t) => {
    const cluster = ["local", "--nodes", "1", "--port-base", `${await free_port_block(20)}`];
    const staying = [
        await in_background(t, "setsid", launcher, ...dev),
        await in_background(t, "npx", "--no", "holdfast", ...dev),
        await in_background(t, launcher, ...cluster),
    ];
    for (const { child, exit } of staying) await Promise.all([child.stdin.end(), exit]);
    // This one loses its parent last, so its end shows that the others had time to notice.
    const ending = await in_background(t, launcher, ...dev);
    ending.child.stdin.end();
    await ending.ended();
    for (const { family } of staying) assert.ok(family.slice(1).every(is_running));
});

it("ends the network if the parent exited before the launcher began", async () => {
    const late = `(while kill -0 $$; do :; done; exec ${launcher} ${dev.join(" ")}) &`;
    const shell = spawn_owned("sh", ["-c", late], { cwd, env });
    for (const stream of [shell.stdout, shell.stderr]) stream.resume();
    await within(30_000, "the end of its output", once(shell, "close"));
});
