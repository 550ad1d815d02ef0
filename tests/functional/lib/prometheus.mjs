// The files of packaging/monitoring, and a real Prometheus that runs them against test nodes.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { signal_group, spawn_owned } from "./children.mjs";
import { free_port_block } from "./ports.mjs";
import { until } from "./wait.mjs";

export const monitoring = fileURLToPath(new URL("../../../packaging/monitoring/", import.meta.url));
const shipped = (name) => readFileSync(monitoring + name, "utf8");

/** `scripts/setup test` unpacks Prometheus, unless the machine has it. */
export function prometheus_program(name) {
    const file = new URL(`../../../build/prometheus/usr/bin/${name}`, import.meta.url);
    return existsSync(file) ? fileURLToPath(file) : name;
}

export const rules = shipped("alerts.yml");
export const alert_names = [...rules.matchAll(/- alert: (\w+)/g)].map(([, name]) => name);
export const dashboards = readdirSync(monitoring)
    .filter((name) => name.endsWith(".json"))
    .map((name) => JSON.parse(shipped(name)));
/** Each query of a panel, with the panel's title. */
export const queries = dashboards
    .flatMap(({ panels }) => panels)
    .flatMap(({ title, targets }) => targets.map((target) => ({ title, ...target })));

/** As Grafana fills in its variables. */
export const filled = (query, node) =>
    query
        .replaceAll("$ledger", "main")
        .replaceAll("$node", node)
        .replaceAll("$__rate_interval", "10s");

/** All durations in the files are so much shorter in tests. Thresholds stay as they are. */
const speed = 30;
const milliseconds = (count, unit) => (count * (unit === "m" ? 60_000 : 1_000)) / speed;
const duration = /(?<=for: |interval: |\[)(\d+)([sm])\b/g;
const faster = (text) => text.replace(duration, (_, n, unit) => `${milliseconds(n, unit)}ms`);
/** After this, every alert has had time to fire. */
const slowest_ms = 1.25 * milliseconds(10, "m");

export const address_of = (node) => `127.0.0.1:${node.rpc_port}`;

export class Prometheus {
    /** With the sample configuration, in which `nodes` are the targets. */
    static async start(t, nodes, { job = "holdfast" } = {}) {
        const folder = mkdtempSync(path.join(tmpdir(), "holdfast-prometheus-"));
        const prometheus = Object.assign(new Prometheus(), { folder });
        writeFileSync(path.join(folder, "alerts.yml"), faster(rules));
        const config = faster(shipped("prometheus.yml"))
            .replace(/targets: .*/, `targets: ${JSON.stringify(nodes.map(address_of))}`)
            .replace("job_name: holdfast", `job_name: ${job}`);
        writeFileSync(path.join(folder, "prometheus.yml"), config);
        prometheus.address = `127.0.0.1:${await free_port_block(1)}`;
        const args = ["--config.file=prometheus.yml", "--storage.tsdb.path=data"];
        const child = spawn_owned(
            prometheus_program("prometheus"),
            [...args, `--web.listen-address=${prometheus.address}`],
            { cwd: folder, stdio: "ignore" },
        );
        const ended = new Promise((resolve) => child.on("close", resolve).on("error", resolve));
        t.after(async () => {
            signal_group(child, "SIGKILL");
            await ended;
            rmSync(folder, { recursive: true, force: true });
        });
        const is_scraped = async () => (await prometheus.query("up == 1")).length === nodes.length;
        await until("Prometheus to scrape each node", is_scraped, { within: 60_000, every: 250 });
        // It finds its targets only some seconds after its start.
        const no_job = 'ALERTS{alertname="HoldfastNotScraped"}';
        const is_calm = async () => (await prometheus.query(no_job)).length === 0;
        if (job === "holdfast") await until("it to notice its job", is_calm, { every: 250 });
        return Object.assign(prometheus, { since: Date.now() });
    }

    async get(route, parameters = {}) {
        const url = `http://${this.address}/api/v1/${route}?${new URLSearchParams(parameters)}`;
        const answer = await (await fetch(url)).json();
        assert.equal(answer.status, "success", `${JSON.stringify(parameters)}: ${answer.error}`);
        return answer.data;
    }
    async query(query) {
        return (await this.get("query", { query })).result;
    }

    /** Those that fire now, with their labels and words. Fails if a rule cannot be evaluated. */
    async firing() {
        const all = (await this.get("rules")).groups.flatMap((group) => group.rules);
        for (const rule of all) assert.notEqual(rule.health, "err", rule.lastError);
        return all.flatMap(({ alerts }) => alerts).filter(({ state }) => state === "firing");
    }

    /** The names of all that have fired since the start, at any moment. */
    async fired() {
        const range = `${Date.now() - this.since}ms`;
        const found = await this.query(`count_over_time(ALERTS{alertstate="firing"}[${range}])`);
        return [...new Set(found.map(({ metric }) => metric.alertname))].sort();
    }

    /** Waits until Prometheus has watched for as long as the slowest alert takes. */
    async watch(periods = 1) {
        const end = (Date.now() + periods * slowest_ms) / 1_000;
        const has_watched = async () => (await this.query(`timestamp(up) > ${end}`)).length > 0;
        const within = 60_000 + periods * slowest_ms;
        await until("Prometheus to watch", has_watched, { within, every: 500 });
    }

    /**
     * These alerts fire, and no other does. `expected`: for each name the node that it must be
     * about, or null if it is about the ledger.
     */
    async expect(expected, { within = 120_000 } = {}) {
        const about = ({ labels }) => `${labels.alertname} ${labels.instance ?? ""}`;
        const wanted = Object.entries(expected).flatMap(([alertname, nodes]) =>
            [nodes].flat().map((node) => `${alertname} ${node ? address_of(node) : ""}`),
        );
        const fire = async () => {
            const alerts = await this.firing();
            assert.deepEqual(alerts.map(about).sort(), wanted.sort());
            return alerts;
        };
        await until(`only these to fire: ${wanted}`, fire, { within, every: 250 });
        await this.watch();
        const alerts = await fire();
        assert.deepEqual(await this.fired(), Object.keys(expected).sort());
        for (const { annotations } of alerts)
            assert.doesNotMatch(annotations.summary, /<no value>|error expanding| {2}|\{\{/);
        return alerts.map(({ annotations }) => annotations.summary);
    }

    async to_be_silent() {
        const is_silent = async () => assert.deepEqual(await this.firing(), []) ?? true;
        await until("all alerts to end", is_silent, { within: 120_000, every: 250 });
    }
}
