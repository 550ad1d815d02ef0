// @ts-check
// Where the members stand: on a circle, with the first at the upper left.

/** @typedef {{x: number, y: number}} Point */

export const member_radius = 28;
const ring_radius_min = 124;
const ring_radius_per_member = 19;
const bend_depth = 124;
const margin = 66; // for the shape, and the captions

/** @param {number} count */
export function ring(count) {
    const radius = count === 1 ? 0 : Math.max(ring_radius_min, ring_radius_per_member * count);
    const points = Array.from({ length: count }, (_, index) => {
        const turn = (index - (count % 2 === 0 ? 0.5 : 0)) / count;
        const [x, y] = [Math.sin(2 * Math.PI * turn), -Math.cos(2 * Math.PI * turn)];
        return { x: Math.round(radius * x), y: Math.round(radius * y) };
    });
    const half = Math.max(...points.map((it) => Math.abs(it.x)), 100) + margin + 6;
    const top = Math.min(...points.map((it) => it.y)) - margin;
    const height = Math.max(...points.map((it) => it.y)) + margin - top;
    return { points, view_box: `${-half} ${top} ${2 * half} ${height}` };
}

/**
 * @param {Point} from
 * @param {Point} to
 * @param {number} part of the way
 */
export const along = (from, to, part) => ({
    x: Math.round(from.x + (to.x - from.x) * part),
    y: Math.round(from.y + (to.y - from.y) * part),
});

/** @type {(from: Point, to: Point) => number} */
export const degrees = (from, to) =>
    Math.round((Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI);

/**
 * A path through some points of a ring, which a broad stroke makes into a round shape. In a crowded
 * ring it bends inwards at the others, or the stroke would cover them too.
 * @param {Point[]} all
 * @param {Point[]} some
 */
export function outline(all, some) {
    const bends = all.length > 4 && some.length > all.length / 2;
    const inwards = (/** @type {Point} */ it) =>
        along(it, { x: 0, y: 0 }, bend_depth / Math.hypot(it.x, it.y));
    const points = all.flatMap((it) => (some.includes(it) ? it : bends ? inwards(it) : []));
    return points.length === 0 ? "" : `M${points.map((it) => `${it.x} ${it.y}`).join("L")}Z`;
}
