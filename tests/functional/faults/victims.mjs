// Which nodes a fault hits.
import { spare } from "../lib/cluster.mjs";

export const victims_of = {
    leader: ({ leader }) => [leader],
    follower: ({ system, leader, random }) => [
        random.pick(system.nodes.filter((node) => node !== leader)),
    ],
    /** The leader and as many others as can be spared with it. */
    minority: ({ system, leader }) => {
        const others = system.nodes.filter((node) => node !== leader);
        return [leader, ...others].slice(0, spare(system.nodes.length));
    },
    all: ({ system }) => system.nodes,
};
