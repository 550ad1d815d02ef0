// Measures what the console's first page costs a network, a node and a browser, and writes
// bench/console.md. Started by `bench/run --console`. Fails if a figure is over its limit.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import path from "node:path";
import { Browser, screens } from "../tests/functional/lib/browser.mjs";
import { Cluster, engine } from "../tests/functional/lib/cluster.mjs";
import { console_of } from "../tests/functional/lib/health_page.mjs";
import { Load, load_alloc } from "../tests/functional/lib/load.mjs";
import { pause, until } from "../tests/functional/lib/wait.mjs";
import { command, facts, here, machine, middle, quick, repetitions } from "./figures.mjs";

const open_pages = 10;
const senders = 4;
const turn_ms = quick ? 5_000 : 20_000;
/** The default plots are full after ten minutes. */
const samples_wanted = Number(process.env.BENCH_SAMPLES ?? (quick ? 3 : 60));

/** Of all its threads, in milliseconds. The counters in `stat` are too coarse for this. */
function processor_ms(pid) {
    const of = (thread) => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8");
    const threads = readdirSync(`/proc/${pid}/task`);
    return threads.reduce((sum, thread) => sum + Number(of(thread).split(" ")[0]) / 1e6, 0);
}

async function percent_of_a_core(node) {
    const [before, start] = [processor_ms(node.pid), performance.now()];
    await pause(turn_ms);
    return (100 * (processor_ms(node.pid) - before)) / (performance.now() - start);
}

/** With an empty cache: kB with headers, and the main thread's processor time until it is drawn. */
async function first_load(browser, url) {
    const page = await browser.open("about:blank", screens.desk);
    const session = await page.context().newCDPSession(page);
    let bytes = 0;
    session.on("Network.loadingFinished", (file) => (bytes += file.encodedDataLength));
    await session.send("Network.enable");
    await session.send("Performance.enable", { timeDomain: "threadTicks" });
    await page.goto(url);
    await page.evaluate("new Promise((done) => requestAnimationFrame(() => setTimeout(done)))");
    const { metrics } = await session.send("Performance.getMetrics");
    const ms = 1000 * metrics.find(({ name }) => name === "TaskDuration").value;
    const figures = { kb: bytes / 1000, ms };
    await page.context().close();
    return figures;
}

async function cost_of_pages(browser, node) {
    const without = await percent_of_a_core(node);
    const pages = [];
    let requests = 0;
    for (let index = 0; index < open_pages; index++) {
        const page = await browser.open(console_of(node), Object.values(screens)[index % 2]);
        pages.push(page.on("requestfinished", () => requests++));
    }
    requests = 0;
    const with_pages = await percent_of_a_core(node);
    const per_second = requests / (turn_ms / 1000);
    await Promise.all(pages.map((page) => page.context().close()));
    return { without, more: with_pages - without, per_second };
}

function report(rows, turns) {
    const of = (name) => middle(turns.map((turn) => turn[name]));
    return `# The console, measured by bench/run --console

What the first page costs, at one of four members with \`${engine}\`, in Chromium.

${facts([
    command(" --console"),
    ["machine", `${machine()}; nodes and browser share these cores`],
    ["load average", `${loadavg()[0].toFixed(1)} at the end`],
    ["runs", `${repetitions} for each row; the figures are medians`],
    ["history", `${samples_wanted} samples with transfers, and the absence of one member`],
])}

| what | measured | limit |
|---|---|---|
${rows.map(([what, value, limit]) => `| ${what} | ${value.toFixed(2)} | ${limit} |`).join("\n")}

- **First load**: all files with their headers, uncompressed, with an empty cache. One member is
  away, so the page also has its commands.
- **Browser**: processor time of the page's main thread, from the request to the first frame after
  all files have loaded.
- **Open pages**: the node's processor time with ${open_pages} pages, less that without any, in
  turns of ${turn_ms / 1000} s on an idle ledger. Half of the pages are in Chinese. Together they
  sent ${of("per_second").toFixed(1)} requests a second. Without them, the node used
  ${of("without").toFixed(2)} % of a core.
`;
}

const endings = [];
const owner = { after: (ending) => endings.unshift(ending) };
try {
    const options = { nodes: 4, alloc: load_alloc(senders) };
    const cluster = await Cluster.create(owner, options);
    const [node] = cluster.nodes;
    const load = new Load({ cluster, senders, nodes: () => [node] }).start();
    const samples = async () => (await node.rpc.call("holdfast_history")).samples.length;
    const patience = { within: 20_000 * (samples_wanted + 1), every: 1_000 };
    await until("the history", async () => (await samples()) >= samples_wanted, patience);
    await cluster.node(4).kill();
    await until("its absence", async () => (await node.status()).missing.length);
    await load.stop();
    const browser = await Browser.start(owner);
    const loads = [];
    for (let turn = 0; turn < repetitions; turn++)
        loads.push(await first_load(browser, console_of(node)));
    await cluster.node(4).start();
    await until("its return", async () => (await node.status()).phase === "serving");
    const turns = [];
    for (let turn = 0; turn < repetitions; turn++) turns.push(await cost_of_pages(browser, node));
    const rows = [
        ["first load, kB", middle(loads.map(({ kb }) => kb)), 50],
        ["browser, processor ms until drawn", middle(loads.map(({ ms }) => ms)), 200],
        [`${open_pages} open pages, % of a core`, middle(turns.map(({ more }) => more)), 0.5],
    ];
    const file = path.join(here, "console.md");
    writeFileSync(file, report(rows, turns));
    console.log(file);
    if (rows.some(([, value, limit]) => value > limit)) process.exitCode = 1;
} finally {
    for (const ending of endings) await ending();
}
