// Lines that `holdfast` has printed for operators, as they type them.
import assert from "node:assert/strict";
import { holdfast, type } from "./binary.mjs";
import { operator_key } from "./recovery.mjs";

/** What is printed where `holdfast <arguments>` is refused, with these words in it. */
export async function refused(words, args) {
    const { code, error_out } = await holdfast(args.map(String));
    assert.notEqual(code, 0, `${args.join(" ")} was done`);
    assert.ok(error_out.includes(words), `${args.join(" ")}: ${error_out}`);
    return error_out;
}

/** The command that begins so, of what was printed, with the key of this node's operator. */
export function line_in(printed, command, operator) {
    const lines = printed.replaceAll("\\\n", " ");
    const found = new RegExp(`${command} .*`).exec(lines);
    assert.ok(found, `no ${command} in: ${printed}`);
    return found[0].replace(/\b(OPERATOR_)?KEY\b/, operator_key(operator));
}

/** The line that `init --join` printed is given by one operator, and approved by the others. */
export async function let_in(joined, [first, ...others], command) {
    const printed = await type(line_in(joined, command, first), { rpc: first });
    let said = printed;
    for (const one of others) {
        if (said.includes("decided")) break;
        said = await type(line_in(printed, "holdfast member approve", one), { rpc: one });
    }
    assert.match(said, /decided/);
    return printed;
}
