// @ts-check
// An auditor without a seat, whose commands are typed in the folder of a cluster.
import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import path from "node:path";
import { find_binary, run } from "../lib/binary.mjs";
import { NodeProcess } from "../lib/node_process.mjs";
import { as, Page } from "../lib/page.mjs";
import { free_port_block } from "../lib/ports.mjs";
import { until } from "../lib/wait.mjs";

/** @typedef {{code: number, out: string, error_out: string}} Done */

/** The first line of the manual's block with these words. @param {string} words */
export const manual = (words) => new Page("reference/auditors.md").take(words)[0];

export class Auditor {
    /** The shell's variables. @type {Record<string, string>} */
    env = { PATH: `${path.dirname(find_binary())}:${process.env.PATH}` };
    /** @type {NodeProcess | undefined} */
    node;

    /** @param {string} home */
    constructor(home) {
        this.home = home;
    }
    /** @param {string} line @param {Record<string, string>} env @returns {Promise<Done>} */
    attempt(line, env = {}) {
        const options = { within: 120_000, cwd: this.home, env: { ...this.env, ...env } };
        return run("sh", ["-c", line], options);
    }
    /** @param {string} line @param {Record<string, string>} env */
    async type(line, env = {}) {
        const { code, out, error_out } = await this.attempt(line, env);
        assert.equal(code, 0, `${line}: ${out}${error_out}`);
        return out + error_out;
    }
    /** Creates the card, and sends it. */
    async create(line = manual("auditor new")) {
        const printed = await this.type(line);
        const [, fingerprint, auditor, reader] =
            printed.match(/fingerprint: +(\S+)\nid: +(\d+)\nreads as: +(\w+)/) ?? [];
        const genesis = (await this.type("holdfast genesis hash genesis.json")).trim();
        Object.assign(this.env, { fingerprint, auditor, reader, genesis });
        copyFileSync(path.join(this.home, "audit/card.txt"), path.join(this.home, "card.txt"));
    }
    /** Returns the command for joining, if it was printed. @param {number} member */
    async approve(member, line = manual("auditor add")) {
        const printed = await this.type(as(member, line));
        return printed.match(/holdfast private auditor join .*/)?.[0].replace("URL", "$servers");
    }
    /** Waits until the members have posted a group key for it. @param {string} line */
    async join(line) {
        const port = await free_port_block(10);
        const printed = await until("a group key", () => this.type(`${line} --port ${port}`), {
            every: 500,
        });
        const folder = path.join(this.home, "audit");
        this.node = new NodeProcess({ id: Number(this.env.auditor), folder, port });
        return printed;
    }
    async destroy() {
        await this.node?.kill();
        this.node?.close();
    }
}
