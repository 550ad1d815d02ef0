// The explorer, as its users meet it: they paste something, and follow a payment.
// console/explorer_*.test.mjs has the slower journeys.
// @run none
import { it } from "node:test";
import { Cluster, ether } from "./lib/cluster.mjs";
import { Payer, short, visitors_of } from "./lib/explorer.mjs";
import { load_alloc, sender } from "./lib/load.mjs";

const payee = sender(1).address;

async function follow_a_payment(payer, each) {
    const early = payer.nonce++;
    const hash = await payer.send({ to: payee, value: ether(3) / 2n });
    const parties = [short(payer.address), "1.5 ether", short(payee)];
    await each(async (one) => {
        await one.search(` ${hash} `);
        await one.sees(one.say("was.pending", one.say("asked.pay", ...parties)), "h1");
        await one.sees(one.say("waits.nonce", early));
        await one.check("pending");
    });
    await payer.send({ to: payer.address }, early);
    await each(async (one) => {
        await one.sees(one.say("did.pay", ...parties), "h1");
        await one.sees(one.say("step.stays"), ".progress .reached");
        await one.page.locator(".progress .reached").nth(3).waitFor();
    });
    return payer.receipt(hash);
}

async function paste({ transactionHash, blockNumber, blockHash }, one) {
    const block = one.say("block.number", Number(blockNumber));
    for (const [typed, heading] of [
        [transactionHash.slice(0, 34), "1.5 ether"],
        [blockNumber, block],
        [short(blockHash), block],
        ["<img src=x onerror=alert(1)>", one.say("nothing")],
        [payee.slice(0, 22), `${one.say("account")} ${short(payee)}`],
    ]) {
        await one.search(typed);
        await one.sees(heading, "h1");
    }
    await one.sees("1.5 ether", ".figures");
    await one.follow(`${Number(blockNumber)}`);
    await one.check("block");
}

it("the explorer finds things, and says what they are", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 1, alloc: load_alloc(1) });
    const [node] = cluster.nodes;
    const payer = new Payer(node, cluster.chain_id);
    const each = await visitors_of(t, node);
    const paid = await follow_a_payment(payer, each);
    await each((one) => paste(paid, one));
});
