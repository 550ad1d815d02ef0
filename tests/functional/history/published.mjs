// Reads the histories that the checker Porcupine publishes with their verdicts: Jepsen's logs of
// etcd, and logs of a key-value store. They are not in this repository: README.md says where.
// @ts-check
import { readFileSync } from "node:fs";
import path from "node:path";

/** @import { History, Operation } from "./history.mjs" */

/**
 * Lines such as `INFO jepsen.util - 2 :ok :cas [3 0]`. After `:info`, the outcome is unknown.
 * @param {string} text
 * @returns {History}
 */
function parse_jepsen(text) {
    const number_of = (/** @type {string} */ word) => (word === "nil" ? word : Number(word));
    /** @type {Operation[]} */
    const operations = [];
    for (const [time, line] of text.trim().split("\n").entries()) {
        const [client, event, name, ...words] = line.split(/[\s[\]]+/).filter(Boolean).slice(3);
        const kind = /** @type {Operation["kind"]} */ (name.slice(1));
        const value = number_of(words[words.length - 1]);
        if (event === ":invoke") {
            const expected = kind === "cas" ? number_of(words[0]) : undefined;
            const times = { called: time, returned: null };
            operations.push({ client, key: "etcd", kind, value, expected, ...times });
        } else if (words[0] !== ":timed-out") {
            const swapped = kind === "cas" ? event === ":ok" : undefined;
            Object.assign(last_of(operations, client), { value, swapped, returned: time });
        }
    }
    return { initial: "nil", operations };
}

/**
 * Lines such as `{:process 9, :type :invoke, :f :append, :key "0", :value "x"}`.
 * @param {string} text
 * @returns {History}
 */
function parse_store(text) {
    /** @type {Record<string, Operation["kind"]>} */
    const kinds = { get: "read", put: "write", append: "add" };
    /** @type {Operation[]} */
    const operations = [];
    for (const [time, line] of text.trim().split("\n").entries()) {
        const fields = [...line.matchAll(/:\w+ (?:"([^"]*)"|:?(\w+))/g)];
        const [client, event, name, key, value] = fields.map((field) => field[1] ?? field[2]);
        const times = { called: time, returned: null };
        if (event === "invoke")
            operations.push({ client, key, kind: kinds[name], value, ...times });
        else Object.assign(last_of(operations, client), { value, returned: time });
    }
    return { initial: "", operations };
}

/**
 * @param {Operation[]} operations
 * @param {string} client
 */
function last_of(operations, client) {
    const operation = operations.findLast((other) => other.client === client);
    if (!operation) throw new Error(`client ${client} has an answer without a call`);
    return operation;
}

/**
 * The verdicts are those that Porcupine's tests expect.
 * @param {string} folder a copy of its repository
 */
export function published_histories(folder) {
    const read = (/** @type {string} */ file) => readFileSync(path.join(folder, file), "utf8");
    const tests = read("porcupine_test.go");
    const logs = [...tests.matchAll(/checkJepsen\(t, (\d+), (true|false)\)/g)];
    const stores = [...tests.matchAll(/checkKv\(t, "([\w-]+)", (true|false), true\)/g)];
    return [
        ...logs.map(([, number, passes]) => {
            const name = `jepsen/etcd_${number.padStart(3, "0")}.log`;
            return { name, passes, parse: parse_jepsen };
        }),
        ...stores.map(([, log, passes]) => ({ name: `kv/${log}.txt`, passes, parse: parse_store })),
    ].map(({ name, passes, parse }) => ({
        name,
        verdict: passes === "true" ? "linearizable" : "violation",
        history: parse(read(`test_data/${name}`)),
    }));
}
