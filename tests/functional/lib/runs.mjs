// Runs in the format of the page "Break it", written by a test.

export const ledger = (engine, count, more = {}) => ({
    name: "A",
    engine,
    members: Array.from({ length: count }, (_, index) => index + 1),
    ...more,
});

/** All members are up from the start. Events are [t, type, keys]. */
export function run_of(ledgers, events = [], more = {}) {
    const starts = ledgers.flatMap(({ members }, ledger) =>
        members.map((member) => [0, "member", { ledger, member, state: "up" }]),
    );
    return {
        format: "holdfast-run",
        version: 1,
        source: "local",
        clients: 10,
        ledgers,
        events: [...starts, ...events].map(([t, type, keys]) => ({ t, type, ...keys })),
        ...more,
    };
}

/** The events that cut all lines between a member and the others. */
export const cut_off = (t, member, others, state = "cut") =>
    others.flatMap((other) => [
        [t, "line", { from: member, to: other, state }],
        [t, "line", { from: other, to: member, state }],
    ]);
