// Members that know each other by name, on machines with their own hosts files: Debian's line for
// the own name, an address that is silent, and a name server that never answers.
// @engines none
// @covers src/sockets/ src/net/link src/net/listener src/api/http/server src/api/service/server
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { it } from "node:test";
import { Machines } from "./lib/machines.mjs";
import { until } from "./lib/wait.mjs";

/** On this machine's network, but no card has it. Packets for it get no answer. */
const silent = "10.0.0.99";

/** A command that sees the machine's own name and files. */
function with_names(machine, number, command) {
    const hosts = ["127.0.0.1 localhost", `127.0.1.1 bank${number}`];
    for (const other of [2, 3].filter((one) => one !== number))
        hosts.push(`${silent} bank${other}`, `10.0.0.${other} bank${other}`);
    const files = {
        hosts: hosts.join("\n"),
        "host.conf": "multi on",
        "resolv.conf": `nameserver ${silent}\noptions timeout:30 attempts:5`,
    };
    const mounts = Object.entries(files).map(([name, text]) => {
        writeFileSync(path.join(machine.folder, name), `${text}\n`);
        return `mount --bind ${name} /etc/${name}`;
    });
    const steps = [`hostname bank${number}`, ...mounts, `exec ${command}`];
    return `exec unshare -m -u sh -ec '${steps.join("; ")}'`;
}

const skip = Machines.lacking ?? false;

it("members and commands find a quorum by name", { skip }, async (t) => {
    const machines = await Machines.create(3);
    t.after(() => machines.destroy());
    const first = machines.machine(1);
    for (const id of [1, 2, 3])
        await first.run(`holdfast init --founder --id ${id} --host bank${id} --out ../node${id}`);
    await first.run("holdfast genesis new --engine raft ../node*/member*.json");
    const config = (id) => `--config ../node${id}/config.toml`;
    const nodes = [];
    for (const id of [2, 3]) {
        const machine = machines.machine(id);
        await first.run(`holdfast init --found ${config(id)} --genesis genesis.json`);
        await machine.run(`ip neighbour add ${silent} lladdr 02:00:00:00:00:99 dev eth0`);
        const examined = machine.spawn(with_names(machine, id, `holdfast doctor ${config(id)}`));
        await examined.ended;
        assert.match(examined.text, /listen\.peers.*stands for all addresses/);
        nodes.push(machine.start(with_names(machine, id, `holdfast node ${config(id)}`)));
    }
    const two = machines.machine(2);
    const status = with_names(two, 2, "holdfast status --voting --rpc bank3:8545");
    await until("a quorum", () => two.run(status), { within: 100_000, every: 200 });
    assert.match(nodes[0].text, /bank2:8546 stands for all addresses.*127\.0\.1\.1/);
    const late = /peer 1 at bank1:8546 cannot be reached: name lookup: no answer in time/;
    await until("the lookup to be named", () => late.test(nodes[0].text));
    // The lookups of member 1 are still running.
    assert.deepEqual(await two.stop(), [0]);
});
