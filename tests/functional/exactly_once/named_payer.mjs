// A process that pays invoices with the manual's `pay`, and remembers nothing when it is killed.
// usage: named_payer.mjs '{"library", "folder", "variables", "seed"}'
// Each message from its parent is a list of invoices. It replies when all of them are paid.
import { on } from "node:events";
import { pay_of } from "../client/manual.mjs";
import { pause, seeded } from "../lib/wait.mjs";

const retry_pause_ms = 100;
/** The parent fails for these: no fault of the test may cause them. */
const untrue = /other content|lost its name|name\.(ignored|unsupported)|payment\.(?!refused)/;

const messages = on(process, "message");
process.on("disconnect", () => process.exit(1));
const { library, folder, variables, seed } = JSON.parse(process.argv[2]);
const pay = await pay_of(library, folder, variables);
const random = seeded(seed);

async function settle({ id, receiver, amount }) {
    for (;;) {
        try {
            return await pay(id, { to: receiver, value: BigInt(amount) });
        } catch (error) {
            if (untrue.test(error.message)) throw error;
            console.error(error.message.replaceAll(/\s+/g, " ").slice(0, 200));
            await pause(retry_pause_ms);
        }
    }
}

for await (const [{ number, invoices }] of messages) {
    // Some processes race for the same invoice, and others for the same nonce.
    const first = seed % 2 ? random.below(invoices.length) : 0;
    const own_order = [...invoices.slice(first), ...invoices.slice(0, first)];
    if (library === "holdfast-client") await Promise.all(own_order.map(settle));
    else for (const invoice of own_order) await settle(invoice);
    process.send(number);
}
