// A member that was away or lied has lost its seat: see Person.follows. `ledger` is what
// Cluster.create is given for the row's own.
import assert from "node:assert/strict";
import { malicious_program } from "../lib/binary.mjs";
import { member_ids, to_be_a_voter } from "../lib/operators.mjs";
import { until } from "../lib/wait.mjs";
import { bond_line, pay_operator } from "./world.mjs";

const last = 4;
const comer = 9;
const unjail = ({ key }) => `holdfast stake unjail --id ${last} --key ${key(last)}`;

export const jail = {
    "too early": {
        ledger: {
            // By newer rules, no member loses a seat within two minutes.
            init: ["--epoch-blocks", 16, "--rules", 5],
            bft: { missedPerMille: 900, jailEpochs: 20 },
        },
        before: async ({ cluster }) => {
            await cluster.node(last).stop();
            await until("it to be in jail", async () => {
                const ids = await member_ids(cluster.node(1));
                return !ids.includes(last);
            });
        },
        line: unjail,
        again: async ({ line, shown, world }) => {
            await world.cluster.node(last).start();
            const waiting = (list) => list.match(/^4 .* in jail until epoch \d+, now (\d+)$/m)?.[1];
            assert.ok(waiting(shown), shown);
            // Each epoch has its own deadline: twenty of them take long on a busy machine.
            let list = shown;
            for (let epoch = waiting(list); epoch; epoch = waiting(list))
                await until(`the end of epoch ${epoch}`, async () => {
                    list = await world.person.does("holdfast stake list");
                    return waiting(list) !== epoch;
                });
            assert.match(list, /^4 .* in jail: holdfast stake unjail lets it return$/m);
            return line;
        },
        afterwards: (said, { cluster }) => to_be_a_voter(cluster.node(last)),
    },
    "the candidate never returns": {
        ledger: {
            init: ["--epoch-blocks", 16],
            configure: (node) => {
                if (node.id === last) node.program = malicious_program();
                else node.set_config("", "report_key", "keys/operator.key");
            },
        },
        before: (world) =>
            until("a second lie to be proven", async () => {
                const { error_out } = await world.person.type(unjail(world));
                return error_out.includes("never returns");
            }),
        line: unjail,
        fill: ({ place_of }) => place_of(comer),
        again: async (told) => {
            await pay_operator(told.world, told.shown);
            return bond_line(told);
        },
        afterwards: async (said, { cluster, start_comer }) => {
            await to_be_a_voter(await start_comer(comer));
            const liar = cluster.node(last);
            await liar.stop();
            liar.close();
            cluster.nodes = cluster.nodes.filter((node) => node !== liar);
        },
    },
};
