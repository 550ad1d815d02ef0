// @ts-check
// Compares the figures of `bench/run --faults` with their targets, and builds its page.
import { clients, delay_ms, election_timeout_ms, etcd_resend_ms } from "./faults_plan.mjs";
import { gap_ms_min, is_etcd, phase_ms, runs } from "./faults_plan.mjs";
import { command, facts, machine, middle, quick, ratio_of, table, whole } from "./figures.mjs";

/** @typedef {import("./faults_plan.mjs").Phase} Phase */
/** @typedef {import("./faults_plan.mjs").Turn} Turn */
/**
 * @typedef {object} Results
 * @property {{ system: string, run: string, turn: Turn }[]} turns
 * @property {Awaited<ReturnType<typeof import("./faults_healthy.mjs").measure_epochs>>} [epochs]
 * @property {number} [system_calls]
 * @property {Record<"few" | "many", { count: number, bytes: number }>} [members]
 */

const tail_ratio_max = 1.3;
const system_calls_max = 200;
const bytes_ratio_max = 7;
const methods = [
    ["killed", "`SIGKILL`", "the process has ended by that signal"],
    ["restarted", "the killed node starts again", "the node responds"],
    ["stopped", "`SIGTERM`", "the process has ended without an error"],
    ["hung process", "`SIGSTOP`", "the kernel reports the process as stopped"],
    ["resumed", "`SIGCONT` to the hung process", "the node responds"],
    ["hung disk", "no `fsync` or `fdatasync` returns", "a sync was held"],
    [
        "slow execution",
        `the thread that executes blocks pauses for ${delay_ms} ms, at least twice in each job`,
        "the thread has paused",
    ],
    [
        "broken link",
        "all packets from one healthy member to this member are lost, also TCP's acknowledgements",
        "the switch has dropped bytes",
    ],
    ["slow syncs", `each sync takes ${delay_ms} ms longer`, "syncs were delayed"],
];

const verdict = (/** @type {boolean} */ is_met) => (is_met ? "met" : "**missed**");
const counted_ms = (/** @type {number} */ gap_ms) => Math.max(gap_ms, gap_ms_min);

/**
 * The medians of one system's turns.
 * @param {string} system @param {Phase} phase @param {Turn[]} turns
 */
function summary(system, phase, turns) {
    const of = (/** @type {(turn: Turn) => number} */ figure) => middle(turns.map(figure));
    const { label } = phase;
    const extra_ms = phase.is_hang && system !== "bft" ? election_timeout_ms : 0;
    const base_ms = (/** @type {Turn} */ turn) => counted_ms(turn.healthy.gap_ms);
    const gap_ms = of((turn) => turn[label].gap_ms);
    return {
        system,
        gap_ms,
        is_gap_open: turns.some((it) => it[label].gap_ms === gap_ms && it[label].is_gap_open),
        healthy_gap_ms: of((turn) => turn.healthy.gap_ms),
        healthy_per_second: of((turn) => turn.healthy.per_second),
        gap: of((turn) => turn[label].gap_ms / base_ms(turn)),
        gap_max: of((turn) => phase.gap_max + extra_ms / base_ms(turn)),
        rate: of((turn) => turn[label].per_second / turn.healthy.per_second),
    };
}

/** One row for each system. @param {Phase} phase @param {Results["turns"]} all of its run */
function rows_of(phase, all) {
    const summaries = [...new Set(all.map(({ system }) => system))].map((system) => {
        const turns = all.filter((each) => each.system === system).map(({ turn }) => turn);
        return summary(system, phase, turns);
    });
    const etcd_ms = summaries.filter(({ system }) => is_etcd(system)).map((it) => it.gap_ms);
    return summaries.map((it) => {
        const target = (/** @type {string} */ bound, /** @type {boolean} */ is_met) =>
            is_etcd(it.system) ? "" : `${bound}: ${verdict(is_met)}`;
        const best_ms = counted_ms(Math.min(...etcd_ms));
        const is_shorter = it.gap_ms <= best_ms && !it.is_gap_open;
        return [
            phase.label,
            `\`${it.system}\``,
            `${whole(it.healthy_gap_ms)} ms, ${whole(it.healthy_per_second)}/s`,
            `${it.is_gap_open ? "over " : ""}${whole(it.gap_ms)}`,
            it.gap.toFixed(2),
            target(`${Number(it.gap_max.toFixed(1))}`, it.gap <= it.gap_max && !it.is_gap_open),
            it.rate.toFixed(2),
            target(`${phase.rate_min}`, it.rate >= phase.rate_min),
            etcd_ms.length > 0 ? target(`${whole(best_ms)} ms`, is_shorter) : "",
        ];
    });
}

/** @param {Results["turns"]} turns */
function faults_section(turns) {
    const rows = Object.entries(runs).flatMap(([name, phases]) => {
        const of_run = turns.filter(({ run }) => run === name);
        return phases.flatMap((phase) => rows_of(phase, of_run));
    });
    if (rows.length === 0) return "";
    const heads = ["fault", "system", "healthy", "gap, ms", "gap / healthy", "at most"];
    return `
## Faults

With \`bft\`, one of four members has the fault. With \`raft\`, \`paxos\` and etcd, the leader of
three has it. ${clients} clients use the other members, and each waits for its receipt. Each run
starts a new cluster, and measures a healthy phase before the fault.

The *gap* is the longest time without any receipt. "Over" marks a gap that lasted until the end of
its phase, and so misses its target. The healthy gap counts as at least ${gap_ms_min} ms. With
\`raft\` and \`paxos\`, a hung process or disk may cost one election time-out more, which the target
includes. The last column compares Holdfast's gap with the shorter one of etcd, which also counts as
at least ${gap_ms_min} ms.

A gap is taken over all clients together. With \`raft\` and \`paxos\`, the clients of the member
behind a broken link wait much longer. In the runs with a hung disk or slow syncs, each sync of each
node passes through a helper process, which also slows the healthy phase.

${table([...heads, "rate / healthy", "at least", "gap of etcd"], rows)}

The benchmark fails unless each fault took effect inside its phase:

${table(["fault", "cause", "check"], methods)}

\`etcd\` has its default time-outs, and \`etcd-300\` has those of Holdfast. Both use pre-votes.
Their clients put keys. etcd loses a put that it has forwarded to a failed leader, so they repeat a
pending put every ${etcd_resend_ms} ms. Holdfast's clients repeat only what a node refuses.

etcd has no row for slow execution. Go runs its execution on changing threads, so that part cannot
be delayed alone without a change of the program.
`;
}

/** @param {Results} results */
function healthy_section({ epochs, system_calls, members }) {
    const [rows, notes] = /** @type {[string[][], string[]]} */ ([[], []]);
    if (epochs) {
        const { per_second, seconds, with_ms, without_ms } = epochs;
        const ratio = middle(with_ms.map((each, turn) => each / without_ms[turn]));
        rows.push([
            "p99.9 at half load, compared with a ledger without epochs",
            ratio_of(with_ms, without_ms),
            `${tail_ratio_max}: ${verdict(ratio <= tail_ratio_max)}`,
        ]);
        const [with_text, without_text] = [with_ms, without_ms].map((all) => whole(middle(all)));
        notes.push(`\
Half load is ${whole(per_second)} payments a second: half of the rate with 1,024 in flight.
Each payment is timed from when it was due. The 99.9th percentile is ${with_text} ms with the
default epochs, and ${without_text} ms if no epoch ends. The ratio is the median of all turns
(${with_ms.length} of ${seconds} s for each ledger), with the quartiles in brackets.`);
    }
    if (system_calls) {
        rows.push([
            "system calls for one payment, in all members",
            whole(system_calls),
            `${system_calls_max}: ${verdict(system_calls <= system_calls_max)}`,
        ]);
        notes.push("`perf` counts the system calls while one client pays, one payment at a time.");
    }
    if (members) {
        const { few, many } = members;
        const ratio = many.bytes / few.bytes;
        rows.push([
            `bytes sent for a block by each of ${many.count} members, compared with ${few.count}`,
            ratio.toFixed(1),
            `${bytes_ratio_max}: ${verdict(ratio <= bytes_ratio_max)}`,
        ]);
        notes.push(`\
On an idle ledger, each of ${few.count} members sends ${whole(few.bytes)} bytes for a block,
and each of ${many.count} sends ${whole(many.bytes)}. That includes TLS, but not the headers of
TCP and IP.`);
    }
    if (rows.length === 0) return "";
    const figures = table(["`bft`, four members", "measured", "at most"], rows);
    return `\n## Without faults\n\n${[figures, ...notes].join("\n\n")}\n`;
}

/** @param {Results} results @param {number} turns @param {string} etcd_version */
export const report = (results, turns, etcd_version) =>
    `# One failed or slow member, measured by bench/run --faults

${facts([
    command(quick ? " --faults --quick" : " --faults"),
    ["machine", `${machine()}; the nodes and their clients share these cores`],
    ["etcd", etcd_version],
    ["runs", `${turns} for each fault, in turns; the figures are their medians`],
    ["phases", `${phase_ms / 1000} s each`],
])}
${faults_section(results.turns)}${healthy_section(results)}`;
