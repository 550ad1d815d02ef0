// Writes tests/reports/combinations-real.md: page.md, and tables of what the seeds have reached.
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { failure_mark, failures_told, fill_in, machine } from "../faults/page_parts.mjs";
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
    const failures = [];
    const line = (cells) => `| ${cells.join(" | ")} |`;
    const cell = (feature, event) => seeds_with(results, feature, event).join(", ") || "**missed**";
    const outcome = ({ plan, failed, corrections }) =>
        failed
            ? failure_mark(`seed ${plan.seed}`, { failed: failed.replace(/\s+/g, " ") }, failures)
            : ["holds", ...corrections.map((verb) => `after \`link ${verb}\``)].join(", ");
    const lines = [
        line(["", ...events]),
        `|${"---|".repeat(events.length + 1)}`,
        ...rows.map((feature) => line([feature, ...events.map((event) => cell(feature, event))])),
        ...["", "## Seeds", ""],
        ...["| members, features; events in their order | result |", "|---|---|"],
        ...results.map((result) => line([name_of(result.plan), outcome(result)])),
        "",
        ...failures_told(failures),
    ];
    const version = (await holdfast_ok(["--version"])).trim().split("\n")[0];
    const head = fill_in(template, { version, machine: machine(), seeds: results.length });
    writeFileSync(page, head + lines.join("\n"));
}
