// @ts-check
// Measures the bytes that members send for each ERC-20 transfer, and computes the rate that their
// links allow. Writes bench/upload.md. Started by `bench/run --upload`.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { until } from "../tests/functional/lib/wait.mjs";
import { before_fact, command, facts, here, programs, table, whole } from "./figures.mjs";
import { found, senders, under_load } from "./holders.mjs";
import { bytes_sent } from "./systems.mjs";

// More members on one machine are so slow that they repeat their gossip.
const members = 8;
const computed_members = 21;
const link_bytes_per_second = 1e9 / 8;

/** @param {string} program */
async function measure(program) {
    const nodes = await found(program, members, 0);
    /** @param {number} least transfers */
    const sample_after = async (least) => {
        const count = async () =>
            Number((await nodes[0].metrics()).get("holdfast_transactions_executed_total"));
        await until(`${least} transfers`, async () => (await count()) >= least, { every: 100 });
        return { transfers: await count(), bytes: await bytes_sent(nodes) };
    };
    return under_load(nodes, { endless: true }, async () => {
        const start = await sample_after(2 * senders);
        const end = await sample_after(8 * senders);
        const transfers = end.transfers - start.transfers;
        const each = end.bytes.map((bytes, i) => (bytes - start.bytes[i]) / transfers);
        const most = Math.max(...each);
        const others = (each.reduce((sum, one) => sum + one) - most) / (members - 1);
        const scaled = (most / (members - 1)) * (computed_members - 1);
        const limit = Number((link_bytes_per_second / scaled).toPrecision(2));
        return [most, others, scaled, limit].map(whole);
    });
}

const heads = ["", "leader", "other member", "leader of 21", "transfers a second at 1 Gbit/s"];
const rows = [];
for (const [index, program] of programs.entries())
    rows.push([["now", "before"][index], ...(await measure(String(program)))]);
const page = `# The upload of members

${facts([
    command(" --upload"),
    ["ledger", `${members} members with \`${process.env.HOLDFAST_ENGINE}\`, each with clients`],
    ["load", `ERC-20 transfers, ${whole(senders)} in flight`],
    ...before_fact(),
])}

Bytes for each transfer of the ledger, with TLS and votes, without the headers of TCP and IP. The
last two columns are computed for ${computed_members} members: the rate was not measured.

${table(heads, rows)}

- [Short proposals](../src/node/DESIGN.md#short-proposals) reduce the leader's upload. Small
  payloads and the leader's own transactions still travel whole. Its share of the clients is smaller
  among 21 members, so the computed upload is too high.
- With \`bft\`, leaders take turns, so the average upload is low. But a view waits for its
  proposal: only one leader uploads at a time, and its link is the limit there too.
- A member sends each transfer of its own clients to all others: 182 bytes, 20 times. So
  it can take 34,000 a second. Spread the clients over the members.
`;
writeFileSync(path.join(here, "upload.md"), page);
console.log(page);
