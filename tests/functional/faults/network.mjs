// The members' machines, on a network that can be broken. Each has a network namespace of its own,
// and two wires: one to the other members, by a switch that loses what it is told to, and one to
// clients, which is always good. This process is the clients' machine, in a namespace of its own
// too; a node's door is at 127.0.0.1 here, as everywhere in tests.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { find_binary } from "../lib/binary.mjs";
import { spawn_owned } from "../lib/children.mjs";
import { new_network, set_up } from "../lib/machines.mjs";
import { until } from "../lib/wait.mjs";

const ip = (lines) => execFileSync("ip", ["-batch", "-"], { input: lines.join("\n") });
const nft = (rules) => execFileSync("nft", ["-f", "-"], { input: rules });
const here = "10.1.0.254";
const slow_wire = fileURLToPath(new URL("slow_wire.py", import.meta.url));

/** A wire from the machine `pid` to a switch here; `far` is its end there, if it has one yet. */
function wire({ name, number, pid, into, far }) {
    const near = `${name}${number}`;
    return [
        far
            ? `link set ${far} netns ${pid} name ${name}`
            : `link add name ${near} type veth peer name ${name} netns ${pid}`,
        `link set ${near} master ${into}`,
        `link set ${near} up`,
    ];
}

export class Network {
    constructor() {
        this.machines = new Map(); // the process that keeps a namespace, by the member's number
    }
    /** `wires`: "slow" if `slow_down` is wanted; they take more of the processor. */
    static async create(count, { wires, seed }) {
        const network = new Network();
        if (wires === "slow") await network.make_slow_wires(count, seed);
        ip([
            "link set lo up",
            "link add name switch type bridge",
            "link set switch up",
            "link add name doors type bridge",
            `address add ${here}/24 dev doors`,
            "link set doors up",
        ]);
        // Only for this namespace: what is sent to 127.0.0.1 may leave by a wire.
        writeFileSync("/proc/sys/net/ipv4/conf/all/route_localnet", "1");
        const numbers = Array.from({ length: count }, (_, index) => index + 1);
        await Promise.all(numbers.map((number) => network.add(number)));
        return network;
    }
    async add(number) {
        const { pid } = await new_network();
        const far = this.wires && `far${number}`;
        ip([
            ...wire({ name: "members", number, pid, into: "switch", far }),
            ...wire({ name: "clients", number, pid, into: "doors" }),
        ]);
        set_up(
            pid,
            "ip link set lo up && ip link set members up && ip link set clients up &&" +
                ` ip address add ${this.address(number)}/24 dev members &&` +
                ` ip address add 10.1.0.${number}/24 dev clients`,
        );
        this.machines.set(number, pid);
    }
    async make_slow_wires(count, seed) {
        this.wires = spawn_owned("python3", [slow_wire, String(count), String(seed)]);
        this.said = "";
        this.orders = 0;
        for (const stream of [this.wires.stdout, this.wires.stderr])
            stream.on("data", (text) => (this.said += text));
        await until("slow wires", () => this.said.startsWith("ok")).catch((error) => {
            throw new Error(`${error.message}: ${this.said}`);
        });
    }
    /** Each frame to and from this member takes about so long. */
    slow_down(number, milliseconds) {
        this.wires.stdin.write(`${number} ${milliseconds}\n`);
        const order = ++this.orders;
        return until(`wire ${number} to change`, () => this.said.split("set\n").length > order);
    }

    /** Where the other members find it. */
    address(number) {
        return `10.0.0.${number}`;
    }
    /** What comes before a command, to run it on that machine. */
    on(number) {
        return ["nsenter", `--net=/proc/${this.machines.get(number)}/ns/net`];
    }
    /** `holdfast` on that machine: a file that can be run as the program itself. */
    holdfast_on(number, folder, exports = "") {
        const file = path.join(folder, "holdfast");
        const lines = ["#!/bin/sh", exports, `exec ${this.on(number).join(" ")} "$HOLDFAST" "$@"`];
        process.env.HOLDFAST ??= find_binary();
        writeFileSync(file, `${lines.join("\n")}\n`, { mode: 0o700 });
        return file;
    }
    /** `ports`: pairs of a member's number and the port of its API. */
    open_doors(ports) {
        const doors = ports.map(([number, port]) => `${port} : 10.1.0.${number}`).join(", ");
        nft(`table ip doors {
            chain out {
                type nat hook output priority -100;
                ip daddr 127.0.0.1 dnat to tcp dport map { ${doors} }
            }
            chain leave { type nat hook postrouting priority 100; oifname "doors" masquerade; }
        }`);
    }

    /** From now on the switch drops what fits one of `rules`, and nothing else. */
    drop(rules) {
        const lines = rules.map((rule) => `${rule} drop`).join("\n");
        nft(`table bridge faults
            delete table bridge faults
            table bridge faults {
                chain between { type filter hook forward priority 0; ${lines}
                }
            }`);
    }
}

/** Rules for `drop`, by the members' numbers. */
export const from = (number) => `iifname "members${number}"`;
export const to = (number) => `oifname "members${number}"`;
export const lost = (percent) => `numgen random mod 100 < ${percent}`;
