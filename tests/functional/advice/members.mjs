// What the ledger refuses about its members where operators approve them, and how the advice that
// is printed is followed: see Person.follows.
import assert from "node:assert/strict";
import { commands_in, fill_in, with_option } from "../lib/advice.mjs";
import { voter_again } from "../lib/cluster.mjs";
import { to_be_a_voter } from "../lib/operators.mjs";
import { until } from "../lib/wait.mjs";

const zero = `0x${"0".repeat(64)}`;
/** The account beside a member in what `holdfast member list` shows. */
const operator_of = (shown, id) =>
    shown.match(new RegExp(`^${id} +\\S+ +\\d+ +(0x\\w{40})$`, "m"))[1];
const by_operator_of =
    (id) =>
    ({ line, shown, world }) =>
        with_option(line, "--key", world.key_of(operator_of(shown, id)));

/** The line that `holdfast init --join` prints for the operators, as the first of them types it. */
const printed_line = ({ shown, world }) => {
    const [line] = shown.match(/holdfast member add [\s\S]+?OPERATOR_KEY/);
    return fill_in(line.replaceAll("\\\n", ""), { OPERATOR_KEY: world.key(1) });
};
/** As many as are needed approve what one operator has proposed; gives the last one's line. */
const let_others_approve = async (id, proposer, { shown, world }) => {
    const [, proposal] = shown.split(`add member ${id} `);
    const [, needed] = proposal.match(/approved by 1 of (\d)/);
    const lines = world.cluster.nodes
        .filter((node) => node.id !== proposer)
        .slice(0, needed - 1)
        .map((node) => fill_in(commands_in(proposal)[0], { OPERATOR_KEY: world.key(node.id) }));
    for (const line of lines.slice(0, -1)) await world.person.does(line);
    return lines.at(-1);
};

/** What `holdfast member rekey` prints on the node's machine: other keys each time. */
const other_keys = (id, { cluster, person }) =>
    person.does(`holdfast member rekey --config ${cluster.node(id).config}`);
const rekey_line = (id, said, { key }) =>
    fill_in(commands_in(said)[0], { OPERATOR_KEY: key(id) });
const to_have_other_keys = async (id, line, { cluster }) => {
    const node = cluster.node(id);
    await until("the ledger to have these keys", async () => {
        const { members: all } = await node.rpc.call("holdfast_members", []);
        return line.includes(all.find((one) => Number(one.id) === id).votingKey);
    });
    await voter_again(node);
};

/** The printed line for a new member, changed by a mistake. */
const comer_with =
    (id, change) =>
    async (world) =>
        change(printed_line({ shown: await world.comer(id), world }), world);

export const members = {
    "the caller operates no member": {
        line: ({ stranger }) => `holdfast member remove --id 3 --key ${stranger.key}`,
        again: by_operator_of(1),
    },
    "the caller does not operate this member": {
        line: ({ key }) => `holdfast member zone --id 2 --zone north --key ${key(1)}`,
        again: by_operator_of(2),
    },
    "no such member": {
        line: ({ key }) => `holdfast member zone --id 11 --zone north --key ${key(1)}`,
        again: ({ line, shown }) => with_option(line, "--id", shown.match(/^(\d+) /m)[1]),
    },
    "key already in use": [
        {
            line: comer_with(21, async (line, { member }) =>
                with_option(line, "--voting-key", (await member(1)).votingKey),
            ),
            fill: ({ place_of }) => place_of(22),
            again: printed_line,
        },
        // The line that has changed its keys, once more.
        {
            line: async (world) => {
                const line = rekey_line(3, await other_keys(3, world), world);
                await world.person.does(line);
                return line;
            },
            only: /nothing/,
            again: null,
            afterwards: (said, world, line) => to_have_other_keys(3, line, world),
        },
    ],
    // A digit was mistyped.
    "not signed by both new keys": {
        async line(world) {
            this.printed = await other_keys(2, world);
            return rekey_line(2, this.printed, world).replace(/(?<=--proof 0x)./, (digit) =>
                digit === "0" ? "1" : "0",
            );
        },
        earlier() {
            return this.printed;
        },
        only: /nothing/,
        again: ({ shown, world }) => rekey_line(2, shown, world),
        afterwards: (said, world, line) => to_have_other_keys(2, line, world),
    },
    "a key is zero": {
        line: comer_with(23, (line) => with_option(line, "--voting-key", zero)),
        earlier: ({ comer }) => comer(23),
        again: printed_line,
    },
    "the two keys are the same": {
        line: comer_with(24, (line) =>
            with_option(line, "--voting-key", line.match(/--transport-key (\S+)/)[1]),
        ),
        earlier: ({ comer }) => comer(24),
        again: printed_line,
    },
    "weight out of range": {
        line: comer_with(25, (line) => `${line} --weight 0`),
        again: ({ line, repair }) =>
            with_option(line, "--weight", repair.match(/--weight from (\d+)/)[1]),
    },
    "already approved by the caller": {
        line: comer_with(26, async (line, { person }) => {
            await person.does(line);
            return line;
        }),
        again: (told) => let_others_approve(26, 1, told),
    },
    "too many open proposals": {
        line: async (world) => {
            const line_of = async (id) =>
                with_option(
                    printed_line({ shown: await world.comer(id), world }),
                    "--key",
                    world.key(3),
                );
            const proposal = await line_of(31);
            for (let id = 31; id < 39; id++)
                await world.person.does(with_option(proposal, "--id", id));
            return line_of(39);
        },
        again: async (told) => {
            assert.match(told.shown, /add member 31 /);
            const shown = await told.world.person.does("holdfast member proposals");
            await told.world.person.does(await let_others_approve(31, 3, { ...told, shown }));
            return told.line;
        },
    },
};

/** On a ledger with one member. */
export const last_member = {
    "the last member cannot be removed": {
        line: ({ key }) => `holdfast member remove --id 1 --key ${key(1)}`,
        fill: ({ place_of }) => place_of(2),
        again: async (told) => {
            const { cluster, person, key, start_comer } = told.world;
            cluster.also_watch([told.shown.match(/--account (\S+)/)[1]]);
            const said = await person.does(printed_line(told));
            // It has no money.
            await person.does(fill_in(commands_in(said).at(-1), { KEY: key(1) }));
            await to_be_a_voter(await start_comer(2));
            return told.line;
        },
        // More than half of two operators are both.
        afterwards: (said, { person, key }) =>
            person.does(fill_in(commands_in(said).at(-1), { OPERATOR_KEY: key(2) })),
    },
};

/** On one with as many as there can be. */
export const most_members = {
    "too many members": {
        line: comer_with(2_000, (line) => line),
        fill: ({ key }) => ({ ID: 7, FILE: key(1) }),
    },
};
