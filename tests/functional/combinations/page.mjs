// Writes tests/reports/combinations-real.md: page.md, and a summary of what the seeds have reached.
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { failures_told, fill_in, machine } from "../faults/page_parts.mjs";
import { holdfast_ok } from "../lib/binary.mjs";
import { engines, events, features, name_of } from "./plan.mjs";

const page = fileURLToPath(new URL("../../reports/combinations-real.md", import.meta.url));
const template = fileURLToPath(new URL("page.md", import.meta.url));
const rows = [...engines, ...features];

/** A failed seed counts for no pair. */
const seeds_with = (results, feature, event) =>
    results
        .filter(({ reached }) => reached?.[event]?.includes(feature))
        .map(({ plan }) => plan.seed);

export const missed_pairs = (results) =>
    rows.flatMap((feature) =>
        events
            .filter((event) => seeds_with(results, feature, event).length === 0)
            .map((event) => `${feature} with ${event}`),
    );

export async function write_page(results) {
    const failed = results.filter((result) => result.failed);
    const failures = failed.map(({ plan, failed: why }) =>
        `${name_of(plan)}: ${why.replace(/\s+/g, " ").slice(0, 300)}`,
    );
    const missed = missed_pairs(results);
    const pairs = rows.length * events.length;
    const corrected = results.filter(({ corrections }) => corrections?.length > 0);
    const lines = [
        `- **Seeds that held: ${results.length - failed.length} of ${results.length}**`,
        `- Seeds that needed a correction with \`holdfast link\`: ${corrected.length}`,
        `- Pairs that held: ${pairs - missed.length} of ${pairs}`,
        ...missed.map((pair) => `- **Missed:** ${pair}`),
        "",
        ...failures_told(failures),
    ];
    const version = (await holdfast_ok(["--version"])).trim().split("\n")[0];
    const head = fill_in(template, { version, machine: machine(), seeds: results.length });
    writeFileSync(page, head + lines.join("\n"));
}
