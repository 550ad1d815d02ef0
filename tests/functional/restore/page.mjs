// Writes tests/reports/restore-matrix.md: page.md, and one table for all engines.
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import {
    failure_mark,
    failures_told,
    fill_in,
    in_seconds,
    machine,
} from "../faults/page_parts.mjs";
import { name_of, rows, systems, victims } from "./cells.mjs";

const page = fileURLToPath(new URL("../../reports/restore-matrix.md", import.meta.url));
const template = fileURLToPath(new URL("page.md", import.meta.url));

/** The repair, its longest time and its largest loss, over all engines. */
function entry(cell, results, failures) {
    const names = systems.map((system) => name_of({ ...cell, system }));
    const failed = names.filter((name) => results[name]?.failed);
    if (failed.length > 0)
        return failed.map((name) => failure_mark(name, results[name], failures)).join(", ");
    const runs = names.map((name) => results[name]);
    if (runs.includes(undefined)) return "not run yet";
    const ways = [...new Set(runs.map(({ way }) => way))].join(" or ");
    const { given_up, acknowledged } = runs.toSorted((a, b) => b.given_up - a.given_up)[0];
    const loss = given_up > 0 ? `, without ${given_up} of ${acknowledged}` : "";
    return `${ways} ${in_seconds(Math.max(...runs.map(({ took }) => took)))}${loss}`;
}

function table(results, failures) {
    const lines = rows.map(({ store, journal }) => {
        const entries = victims.map((whose) =>
            entry({ store, journal, victims: whose }, results, failures),
        );
        return `| ${store} | ${journal} | ${entries.join(" | ")} |`;
    });
    return [
        "| store | journal | one member hit | two members hit | all members hit |",
        "|---|---|---|---|---|",
        ...lines,
        "",
    ];
}

export function write_page({ version, cells }) {
    const failures = [];
    const lines = [...table(cells, failures), ...failures_told(failures)];
    const words = { version, machine: machine() };
    writeFileSync(page, `${fill_in(template, words)}\n${lines.join("\n")}`);
}
