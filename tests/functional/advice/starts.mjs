// What happens to a node, by the name of the refusal that comes of it, and what its operator does
// then. Without `mend` the printed command is typed as it is. `mend` gives the same, by hand, where
// words or a name of a file have to be put in.
import assert from "node:assert/strict";
import {
    chmodSync,
    chownSync,
    readdirSync,
    readFileSync,
    rmSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type } from "../lib/binary.mjs";
import { signal_group, take_port } from "../lib/children.mjs";
import { damage_each_table } from "../lib/store_file.mjs";

const remove = (name) => (node) => rmSync(path.join(node.data, name), { recursive: true });
/** Without its notes, the node does not replace the store by itself. */
function damage_store_and_notes(node) {
    damage_each_table(path.join(node.data, "store"));
    rmSync(path.join(node.data, "store-notes"));
}

/** One line of config.toml is another one. */
function write_line(node, old, line) {
    const text = readFileSync(node.config, "utf8");
    assert.match(text, old);
    writeFileSync(node.config, text.replace(old, line));
}
/** The line that was named, from the example which the printed command prints. */
async function take_from_example(node, text, key) {
    const [, command] = text.match(/`(holdfast config)`/);
    const example = await type(command);
    const line = Number(text.match(/line (\d+)/)[1]);
    const lines = readFileSync(node.config, "utf8").split("\n");
    const right = example.split("\n").find((one) => one.startsWith(key));
    writeFileSync(node.config, lines.with(line - 1, right).join("\n"));
}

const voting_key = (node) => path.join(node.folder, "keys/voting.key");
// A user for this process alone: a limit on threads counts those of all its processes.
const other_uid = 10_000 + (process.pid % 50_000);
/** Run by another user than the one who made its folder. */
const as_other = ["setpriv", `--reuid=${other_uid}`, `--regid=${other_uid}`, "--clear-groups"];
function open_to_others(folder) {
    for (let one = folder; one !== tmpdir(); one = path.dirname(one)) chmodSync(one, 0o755);
}
function give(folder, user) {
    chownSync(folder, user, user);
    for (const name of readdirSync(folder, { recursive: true }))
        chownSync(path.join(folder, name), user, user);
}

/** Another program listens where the node wants to; `ss` shows which, as the refusal says. */
const squatted = (port_of) => ({
    async happens(node) {
        await take_port(port_of(node));
    },
    async mend(node, text) {
        const [, command] = text.match(/\((ss -ltnp) shows which\)/);
        const line = (await type(command))
            .split("\n")
            .find((one) => one.includes(`127.0.0.1:${port_of(node)} `));
        signal_group({ pid: Number(line.match(/pid=(\d+)/)[1]) }, "SIGKILL");
    },
});

export const starts = {
    "journal.missing": { happens: remove("journal") },
    "storage.cannot_open": { happens: remove("store") },
    "storage.damaged": { happens: damage_store_and_notes },
    "config.syntax": {
        happens: (node) => write_line(node, /^\[listen\]$/m, "[listen"),
        mend: (node, text) => take_from_example(node, text, "[listen]"),
    },
    "config.unknown_key": {
        happens: (node) => write_line(node, /^batch_max = /m, "batch_maximum = "),
        mend: (node, text) => take_from_example(node, text, "batch_max = "),
    },
    "config.wrong_type": {
        happens: (node) => write_line(node, /^batch_max = .*/m, 'batch_max = "many"'),
        mend: (node, text) => take_from_example(node, text, "batch_max = "),
    },
    "key.unreadable": {
        happens: (node) => node.set_config("listen", "operator_token", "keys/token"),
        async mend(node, text) {
            const [, file] = text.match(/: (\S+) is not a file/);
            const [, command] = text.match(/(holdfast key new)/);
            await type(`${command} ${file}`);
        },
        heal: (node) => node.set_config("listen", "operator_token", ""),
    },
    "key.permissions": {
        happens: (node) => chmodSync(voting_key(node), 0o644),
        async mend(node, text) {
            const [, file] = text.match(/: (\S+) has mode/);
            const [, command] = text.match(/(chmod 600 )FILE/);
            await type(command + file);
        },
    },
    "key.no_access": {
        skip: process.getuid?.() !== 0 && "only root becomes another user",
        under: as_other,
        happens(node) {
            open_to_others(node.folder);
            give(node.folder, other_uid);
            give(path.join(node.folder, "keys"), 0);
        },
        async mend(node, text) {
            const [, command] = text.match(/give it to that user: (chown -R \d+ \S+)/);
            await type(command);
        },
        heal: (node) => give(node.folder, 0),
    },
    "journal.missing, typed by root": {
        skip: process.getuid?.() !== 0 && "only root becomes another user",
        under: as_other,
        happens(node) {
            open_to_others(node.folder);
            give(node.folder, other_uid);
            remove("journal")(node);
        },
        heal: (node) => give(node.folder, 0),
    },
    "machine.files": {
        under: ["sh", "-c", 'ulimit -n 64 && exec "$0" "$@"'],
        happens() {},
        async mend(node, text) {
            const [, command] = text.match(/allow more.*?(ulimit -n)/);
            await node.start({ under: ["sh", "-c", `${command} 1024 && exec "$0" "$@"`] });
        },
    },
    "machine.threads": {
        skip: process.getuid?.() !== 0 && "only root becomes another user",
        under: ["bash", "-c", `ulimit -u 10 && exec ${as_other.join(" ")} "$0" "$@"`],
        happens(node) {
            open_to_others(node.folder);
            give(node.folder, other_uid);
        },
        async mend(node, text) {
            const [, command] = text.match(/allow more.*?(ulimit -u)/);
            const shell = `${command} 1000 && exec ${as_other.join(" ")} "$0" "$@"`;
            await node.start({ under: ["bash", "-c", shell] });
        },
        heal: (node) => give(node.folder, 0),
    },
    "net.cannot_listen": squatted((node) => node.peer_port),
    "api.cannot_listen": squatted((node) => node.rpc_port),
};
