// Writes tests/reports/fault-matrix.md: page.md, and a summary of the runs.
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { fault_names, name_of, no_sense, systems, victims } from "./cells.mjs";
import { failure_mark, failures_told, fill_in, in_seconds, machine } from "./page_parts.mjs";

const page = fileURLToPath(new URL("../../reports/fault-matrix.md", import.meta.url));
const template = fileURLToPath(new URL("page.md", import.meta.url));

const groups = {
    "Up to the largest minority that may fail": victims.filter((victim) => victim !== "all"),
    "All nodes": ["all"],
};

/** The longest of each time in the runs of one system under one fault. */
function entry(cells, results, failures) {
    const possible = cells.filter((cell) => !no_sense(cell));
    if (possible.length === 0) return no_sense(cells.at(-1));
    const runs = possible.map((cell) => results[name_of(cell)]);
    const marks = possible.flatMap((cell, index) =>
        runs[index]?.failed ? [failure_mark(name_of(cell), runs[index], failures)] : [],
    );
    if (marks.length > 0) return marks.join(", ");
    if (runs.includes(undefined)) return "not run yet";
    const lacking = runs.find((run) => run.lacking)?.lacking;
    if (lacking) return lacking;
    const longest = (time_of) => {
        const times = runs.map(time_of).filter((time) => time !== null);
        return times.length > 0 ? in_seconds(Math.max(...times)) : "–";
    };
    const mark = runs.some((run) => run.stands_still) ? "+" : "";
    const silent = longest((run) => (run.stands_still ? run.resumed : run.silence));
    return `${longest((run) => run.told)} / ${mark}${silent} / ${longest((run) => run.healthy)}`;
}

function table([title, hit], results, failures) {
    const rows = fault_names
        .map((fault) => [
            fault,
            ...systems.map((system) => {
                const cells = hit.map((victim) => ({ system, fault, victim }));
                return entry(cells, results, failures);
            }),
        ])
        .filter((row) => !row.includes("(all only)"));
    return [
        `## ${title}`,
        "",
        `| | ${systems.join(" | ")} |`,
        `|---|${systems.map(() => "---|").join("")}`,
        ...rows.map((row) => `| ${row.join(" | ")} |`),
        "",
    ];
}

export function write_page({ version, cells }, seconds) {
    const failures = [];
    const tables = Object.entries(groups).flatMap((group) => table(group, cells, failures));
    const lines = [...tables, ...failures_told(failures)];
    const words = { version, seconds, machine: machine() };
    writeFileSync(page, `${fill_in(template, words)}\n${lines.join("\n")}`);
}
