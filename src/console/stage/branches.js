// @ts-check
// With proof of work: the branches of the chain that the running members are on.

/**
 * @typedef {import("./format.js").Event} Event
 * @typedef {import("./moment.js").Member} Member
 * @typedef {{members: Member[], height: number, own: number}} Branch `own` blocks since the fork
 */

const depth_max = 5_000;

/**
 * The hashes from a head downwards, as far as the run has the blocks.
 * @param {import("./run.js").Run} run
 * @param {Event} head
 */
function chain_of(run, head) {
    /** @type {Set<string>} */
    const hashes = new Set();
    let hash = head.hash;
    while (hash !== undefined && !hashes.has(hash) && hashes.size < depth_max) {
        hashes.add(hash);
        hash = run.block(head.ledger, hash)?.parent;
    }
    return hashes;
}

/**
 * The longest first. A member that is only behind is on the branch that it will follow, and so is
 * one whose chain is not known far enough to tell.
 * @param {import("./run.js").Run} run
 * @param {import("./moment.js").LedgerMoment} ledger
 * @returns {Branch[]}
 */
export function branches_of(run, ledger) {
    const running = ledger.members
        .flatMap((it) => (it.state === "up" && it.head ? { member: it, head: it.head } : []))
        .sort((a, b) => b.head.height - a.head.height);
    /** @type {{members: Member[], height: number, chain: Set<string>}[]} */
    const branches = [];
    for (const { member, head } of running) {
        const same = branches.find(
            (it) => it.chain.has(head.hash) || it.height - it.chain.size >= head.height,
        );
        if (same) same.members.push(member);
        else branches.push({ members: [member], height: head.height, chain: chain_of(run, head) });
    }
    return branches.map(({ members, height, chain }) => {
        const shared = [...chain].findIndex((hash) => branches.every((it) => it.chain.has(hash)));
        members.sort((a, b) => a.id - b.id);
        return { members, height, own: shared < 0 ? chain.size : shared };
    });
}
