// The manual's blocks that involve other tools. Shell functions replace ssh, geth, cast and
// kubectl: this shows that Holdfast's side works, not that those tools accept their arguments.
// @engines none
// @covers docs/operate/ docs/reference/write-genesis packaging/kubernetes
// @long
import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, describe, it } from "node:test";
import { has_age, identity_files, recipients } from "./lib/age_keys.mjs";
import { check_export } from "./lib/exported.mjs";
import { Machines } from "./lib/machines.mjs";
import { docs, Page } from "./lib/page.mjs";
import { until } from "./lib/wait.mjs";

describe("blocks with other tools", { skip: Machines.lacking ?? false }, () => {
    let machines, machine;
    beforeEach(async () => {
        machines = await Machines.create(1);
        machine = machines.machine(1);
    });
    afterEach(() => machines?.destroy());
    const at = (name) => path.join(machine.folder, name);
    const read = (name) => readFileSync(at(name), "utf8");
    const type = (...lines) => machine.run(lines.join("\n").replaceAll("/backups", "backups"));
    const migrate = new Page("operate/migrate.md");

    it("a backup is encrypted, restored, rehearsed and exported", async () => {
        const page = new Page("operate/backup.md");
        machine.environment.XDG_STATE_HOME = machine.folder;
        await type("holdfast init --out . --engine raft --nodes 3 --host 10.0.0.1; mkdir backups");
        for (const id of [1, 3]) machine.start(`holdfast node --config node${id}/config.toml`);
        const status = async () =>
            JSON.parse(await type("holdfast status --json --rpc 10.0.0.1:8545"))[0].status;
        await until("a certificate", async () => (await status()).certified > 0, { every: 200 });
        const [create, ...others] = page.take("age-keygen");
        await type(has_age ? create : `cp ${identity_files(machine.folder)[0]} identity.txt`);
        const [recipient] = read("identity.txt").match(/age1\w+/);
        const steps = others.join("\n").replace("age1...", recipient);
        const ssh = 'ssh() { shift; cat | "$@"; }';
        assert.match(await type(ssh, steps.replace("FILE", "node2/config.toml")), /intact/);
        await type(...page.take("holdfast drill"));
        await type(...migrate.take("holdfast export"));
        await check_export(at("export"));
    });

    it("a continuous backup is set up, checked and rehearsed", async () => {
        const page = new Page("operate/backup.md");
        await type("holdfast init --out . --nodes 1 --host 10.0.0.1; mkdir backups");
        await type(`cp ${identity_files(machine.folder)[0]} identity.txt`);
        const text = readFileSync(path.join(docs, "operate/backup.md"), "utf8");
        const [, settings] = /```toml\n([^]*?)```/.exec(text);
        const own = settings.replace("/backups", "../backups").replace("age1...", recipients[0]);
        writeFileSync(at("node1/config.toml"), read("node1/config.toml") + own);
        const node = machine.start("holdfast node --config node1/config.toml");
        await until("the base", () => /has a new base at block \d+, and gets all/.test(node.text));
        const steps = page.take("holdfast doctor");
        const is_good = async () => /^good +backup .* the lag is/m.test(await type(steps[0]));
        await until("the doctor's line", is_good, { every: 200 });
        assert.match(await type(...steps), /segments are intact/);
        await type(page.take("holdfast drill")[0].replace("locked", "node1"));
    });

    it("an Ethereum chain is imported and served", async () => {
        const genesis = { config: { chainId: 5 }, gasLimit: "0x10", difficulty: "0x1", alloc: {} };
        writeFileSync(at("genesis.json"), JSON.stringify(genesis));
        const lines = migrate.take("geth export");
        await type('geth() { touch "$2"; }', ...lines.slice(0, -1));
        const explorer = machine.start(lines.at(-1));
        await until("its address", () => explorer.text.includes("http://127.0.0.1:"));
    });

    it("a genesis gets the contracts that tools expect", async () => {
        const page = new Page("reference/write-genesis.md");
        await type("cast() { echo 0x602a00; }", ...page.take("cast code"));
        for (const part of [/"0x602a00"/, /0x4e59b448/i])
            assert.match(read("ledger/genesis.json"), part);
    });

    it("a simulation is recorded", async () => {
        const [line] = new Page("operate/console.md").take("--record");
        await type(`${line} --minutes 0.1`);
        assert.ok(JSON.parse(read("run.json")));
    });

    it("kubectl gets keys that exist, filled manifests, and an eviction for each pod", async () => {
        const page = new Page("operate/deploy.md");
        const manifests = new URL("../../packaging/kubernetes", import.meta.url);
        cpSync(manifests, machine.folder, { recursive: true });
        const kubectl = `kubectl() {
            while [ $# -gt 0 ]; do
                case $1 in -f) cat "$2" ;; --from-file) test -s "$2" ;; esac
                shift
            done
        }`;
        await type(...page.take("init --founder"));
        const applied = await type(kubectl, ...page.take("kubectl apply"));
        assert.doesNotMatch(applied, /@[A-Z]+@/);
        for (const kind of ["Job", "StatefulSet"])
            assert.equal(applied.split("\n").filter((line) => line === `kind: ${kind}`).length, 4);
        const evictions = (await type(kubectl, ...page.take("Eviction"))).trim().split("\n");
        const pods = evictions.map((line) => JSON.parse(line).metadata.name);
        assert.deepEqual(pods, [1, 2, 3, 4].map((id) => `member${id}-0`));
        const pod = await type(kubectl, "n=2 image=holdfast", ...page.take("kubectl attach"));
        assert.match(pod, /^ {2}name: recover2$/m);
        assert.doesNotMatch(pod, /@[A-Z]+@/);
    });
});
