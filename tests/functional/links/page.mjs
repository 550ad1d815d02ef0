// Writes tests/reports/links-matrix.md: page.md, and tables with the figures.
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import {
    failure_mark,
    failures_told,
    fill_in,
    in_seconds,
    machine,
} from "../faults/page_parts.mjs";
import { cuts, name_of, pair_name, pairs, steps, victims } from "./cells.mjs";

const page = fileURLToPath(new URL("../../reports/links-matrix.md", import.meta.url));
const template = fileURLToPath(new URL("page.md", import.meta.url));

export function write_page({ version, cells }) {
    const failures = [];
    const entry = (cell, tell) => {
        const result = cells[name_of(cell)];
        if (!result) return "not run yet";
        return result.failed ? failure_mark(name_of(cell), result, failures) : tell(result);
    };
    const row = (pair) => {
        const names = Object.keys(steps).flatMap((step) =>
            victims.map((victim) => name_of({ pair, step, victim })),
        );
        const runs = names.filter((name) => cells[name]);
        const marks = runs
            .filter((name) => cells[name].failed)
            .map((name) => failure_mark(name, cells[name], failures));
        const times = runs.filter((name) => !cells[name].failed).map((name) => cells[name].took);
        const passed = [`${times.length} of ${names.length}`, ...marks].join(", ");
        const range = [Math.min(...times), Math.max(...times)].map(in_seconds).join(" to ");
        return `| ${pair_name(pair)} | ${passed} | ${times.length > 0 ? range : "–"} |`;
    };
    const lines = [
        "| payer's and payee's engine | runs that passed | seconds |",
        "|---|---|---|",
        ...pairs.map(row),
        "",
        "## Without a connection",
        "",
        "For some time, no relayer connects the two ledgers. No node is killed. If the deadline of",
        "the payment passes meanwhile, the payer gets the money back.",
        "",
        "| no connection for | deadline | once it is back |",
        "|---|---|---|",
    ];
    for (const cut of cuts) {
        const tell = ({ end, took }) =>
            `${end === "committed" ? "paid" : "money returned"} within ${in_seconds(took)} s`;
        const what = entry({ pair: pairs[0], ...cut }, tell);
        lines.push(`| ${cut.cut_s / 60} minutes | ${cut.within_s / 60} minutes | ${what} |`);
    }
    lines.push("", ...failures_told(failures));
    writeFileSync(page, `${fill_in(template, { version, machine: machine() })}${lines.join("\n")}`);
}
