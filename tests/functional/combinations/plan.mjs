// What a seed draws. The same seed always gives the same plan, but the nodes' timing varies.
import { Random } from "../lib/random.mjs";

export const engines = ["raft", "paxos", "bft"];
const drawn_features = ["pruning", "archive", "roles", "quota", "encryption", "vote", "rekey"];
export const features = [...drawn_features, "observers", "proposal", "tokens"];
export const events = ["kill", "lost folder", "lost disk", "recovery", "restart"];
/**
 * A restart's backup is taken before the private ledger, the link, the first event with its vote
 * and new keys, or the last payments.
 */
export const ages = ["founding", "link", "events", "payments"];

/** With this one, seeds 1 to 12 reach all pairs, and seeds 1 and 9 are short. */
const first_draw = 142_214;

function shuffled(random, list) {
    const rest = [...list];
    return list.map(() => rest.splice(random.below(rest.length), 1)[0]);
}

/** Members 1 and 2 have the private ledger. A recovery gives up all others. */
function nodes_needed({ engine, features: drawn, events: all }) {
    if (drawn.includes("archive")) return 4;
    if (all.includes("recovery")) return engine === "bft" ? 3 : 4;
    return all.includes("lost disk") ? 3 : 2;
}

function draw_events(random, has_restart) {
    const others = shuffled(random, events.slice(0, -1));
    const all = [...(has_restart ? ["restart"] : []), ...others].slice(0, 2 + random.below(2));
    const order = shuffled(random, all);
    // A recovery leaves two members, which are too few to replace a journal.
    const [disk, recovery] = [order.indexOf("lost disk"), order.indexOf("recovery")];
    if (recovery >= 0 && disk > recovery)
        [order[disk], order[recovery]] = [order[recovery], order[disk]];
    return order;
}

/** Engines, kinds of restarts and three features take turns, so that a few seeds have them all. */
export function plan_of(seed) {
    const random = new Random(first_draw + seed);
    const turn = seed % (ages.length + 1);
    const age = turn > 0 ? ages.at(-turn) : null;
    const has_link = age === "events" || age === "payments";
    const plan = {
        seed,
        engine: engines[(seed - 1) % engines.length],
        features: [
            ...drawn_features.filter(() => random.chance(0.5)),
            ...(seed % 2 === 0 ? ["observers"] : []),
            ...(seed % 4 === 1 ? [] : ["proposal", "tokens"]),
        ],
        events: draw_events(random, turn > 0),
        restart: age && { age, is_alone: seed % 2 === 1, has_replay: has_link && seed % 3 > 0 },
    };
    // A member that seals old blocks would use the nonce that creates the inbox again.
    if (age === "founding")
        plan.features = plan.features.filter((name) => name !== "archive");
    return { ...plan, nodes: nodes_needed(plan) };
}

export function name_of({ seed, engine, nodes, features: drawn, events: all, restart }) {
    const notes = restart && [
        `backup before the ${restart.age}`,
        ...(restart.is_alone ? ["alone"] : []),
        ...(restart.has_replay ? ["replay"] : []),
    ];
    const told = all.map((name) => (name === "restart" ? `${name} (${notes.join(", ")})` : name));
    return `seed ${seed}: ${[`${nodes} ${engine}`, ...drawn].join(", ")}; ${told.join(", ")}`;
}
