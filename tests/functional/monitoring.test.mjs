// The alerts and dashboards of the package are well-formed, and use only names that exist.
// console/alerts.test.mjs runs them in Prometheus, with real faults.
// @engines none
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { it } from "node:test";
import { holdfast_ok, run } from "./lib/binary.mjs";
import { Authority } from "./lib/certificates.mjs";
import { Cluster } from "./lib/cluster.mjs";
import { alert_names, dashboards, filled, monitoring, queries, rules } from "./lib/prometheus.mjs";
import { prometheus_program } from "./lib/prometheus.mjs";
import { until } from "./lib/wait.mjs";

const here = (file) => new URL(file, import.meta.url);
const expressions = [
    ...[...rules.matchAll(/ expr: (?:>-)?([^]*?)\n {8}\w+:/g)].map(([, expr]) => ({ expr })),
    ...queries,
];
const lists_of_labels = /(?:\b(?:by|on|ignoring) \(|\{\{)([\w, ]+)/g;
/** Prometheus adds them. */
const labels_of_targets = ["job", "instance", "ledger"];
/** A new node does not report these. console/alerts.test.mjs waits for them. */
const late_metrics = [
    "disk_full_in_seconds", "archive_at_risk", "archive_out_of_reach", "oidc_fetch_failed",
    "backup_lag_seconds", "backup_upkeep_failed",
];

async function promtool(...args) {
    const { code, out, error_out } = await run(prometheus_program("promtool"), args);
    assert.equal(code, 0, out + error_out);
}

it("promtool accepts the configuration, the rules and the panels' queries", async (t) => {
    await promtool("check", "config", "--lint-fatal", `${monitoring}prometheus.yml`);
    await promtool("test", "rules", here("monitoring_cases.yml").pathname);
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-panels-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const records = queries.map(({ expr }, i) => ({ record: `q${i}`, expr: filled(expr, "a:1") }));
    const file = path.join(folder, "panels.yml");
    writeFileSync(file, JSON.stringify({ groups: [{ name: "panels", rules: records }] }));
    await promtool("check", "rules", file);
});

it("each alert says what is wrong and what to do, and has a test with its fault", async () => {
    const faults = readFileSync(here("console/alerts.test.mjs"), "utf8");
    for (const [index, rule] of rules.split("- alert: ").slice(1).entries()) {
        assert.match(rule, /severity: (critical|warning)[^]*summary: [^]*description: /);
        assert.ok(faults.includes(`${alert_names[index]}:`), `${alert_names[index]} has no fault`);
    }
    const texts = (rules + JSON.stringify(dashboards)).replace(/\s+/g, " ");
    for (const command of new Set([...texts.matchAll(/`holdfast ([^`]+)`/g)].map(([, c]) => c)))
        assert.match(await holdfast_ok([...command.split(" "), "--help"]), /Usage: holdfast \w/);
    const settings = await holdfast_ok(["config"]);
    for (const [, section, key] of texts.matchAll(/\b(api|store|tls)\.([a-z_]+)/g))
        assert.match(settings, new RegExp(`^\\[${section}\\]\n(.+\n)*${key} =`, "m"));
});

it("panels fit the grid, and do not overlap", () => {
    for (const { title, panels } of dashboards) {
        const cells = panels.flatMap(({ gridPos: { x, y, w, h } }) => {
            assert.ok(x + w <= 24, title);
            const cell = (_, i) => `${x + (i % w)} ${y + Math.floor(i / w)}`;
            return Array.from({ length: w * h }, cell);
        });
        assert.equal(new Set(cells).size, cells.length, title);
        assert.equal(new Set(panels.map(({ id }) => id)).size, panels.length, title);
    }
});

it("a node reports each metric and label that a rule or a panel uses", async (t) => {
    const cluster = await Cluster.create(t, { nodes: 2, start: false });
    const [node] = cluster.nodes;
    const { chain, key } = new Authority(cluster.folder, "company").issue("localhost");
    node.set_config("tls", "certificate", chain);
    node.set_config("tls", "key", key);
    await cluster.start();
    const series = await until("the first look at disk and ledger", async () => {
        const all = [...(await node.metrics()).keys()];
        const late = ["holdfast_disk_free_bytes", "holdfast_proposals_open"];
        return late.every((name) => all.includes(name)) && all;
    });
    const source = readFileSync(here("../../src/api/rest/metrics.cpp"), "utf8");
    for (const name of late_metrics)
        if (source.includes(`gauge("${name}"`)) series.push(`holdfast_${name}`);
    const of = (name) => series.filter((one) => one.split("{")[0] === name);

    assert.equal(expressions.length, alert_names.length + queries.length);
    for (const { expr, legendFormat = "" } of expressions) {
        const selectors = [...expr.matchAll(/\b((?:holdfast|process)_\w+)(?:\{(.*?)\})?/g)];
        for (const [, name, matchers = ""] of selectors) {
            assert.ok(of(name).length > 0, `${name} does not exist`);
            for (const [pair, label, operator] of matchers.matchAll(/(\w+)(=~|!=|!~|=)"[^"]*"/g)) {
                if (labels_of_targets.includes(label)) continue;
                const wanted = operator === "=" && label !== "engine" ? pair : `${label}=`;
                assert.ok(of(name).some((one) => one.includes(wanted)), `${name} lacks ${wanted}`);
            }
        }
        const known = selectors.flatMap(([, name]) => of(name)).join();
        const lists = `${expr} ${legendFormat}`.matchAll(lists_of_labels);
        for (const label of [...lists].flatMap(([, list]) => list.split(", ")))
            if (![...labels_of_targets, "alertname"].includes(label))
                assert.ok(known.includes(`${label}=`), `no metric in ${expr} has ${label}`);
    }
});
