// Organisations that share only a network and a calendar. Each has a server, and a vault: a
// machine without any network. Every machine has a Unix user of its own, and one private folder.
// @ts-check
import { execFileSync } from "node:child_process";
import { chmodSync, chownSync, cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { debuglog } from "node:util";
import { find_binary } from "../lib/binary.mjs";
import { Machines } from "../lib/machines.mjs";
import { wrong_clock } from "../lib/wrong_clock.mjs";

const [first_server_user, first_vault_user] = [47_100, 47_200];
/** With NODE_DEBUG=month. */
const trace = debuglog("month");

/** Why there can be no organisations here, or false. */
export const no_organisations =
    Machines.lacking ?? (!existsSync(wrong_clock) && "holdfast_wrong_clock.so is not built");

/** @param {string} word */
const quoted = (word) => `'${word.replaceAll("'", "'\\''")}'`;

export class Login {
    /**
     * @param {World} world
     * @param {number} id of the organisation
     * @param {"server" | "vault"} kind
     */
    constructor(world, id, kind) {
        this.machine = world.machines.machine(id);
        this.is_offline = kind === "vault";
        this.user = (this.is_offline ? first_vault_user : first_server_user) + id;
        this.folder = path.join(world.machines.folder, `${kind}${id}`);
        mkdirSync(this.folder, { mode: 0o700 });
        chownSync(this.folder, this.user, this.user);
        /** @type {Record<string, string>} */
        this.environment = { ...world.environment, HOME: this.folder, TMPDIR: this.folder };
        if (!this.is_offline) this.environment.HOLDFAST_RPC = `10.0.0.${id}:8545`;
    }
    /** @param {string} script */
    #as_user(script) {
        const words = [
            ...(this.is_offline ? ["unshare", "--net"] : []),
            ...["setpriv", `--reuid=${this.user}`, `--regid=${this.user}`, "--clear-groups"],
            ...["env", "--ignore-environment", `--chdir=${this.folder}`],
            ...Object.entries(this.environment).map((pair) => pair.join("=")),
            ...["sh", "-ec", script],
        ];
        return `exec ${words.map(quoted).join(" ")}`;
    }
    /**
     * Returns all that was printed, and throws if the script fails.
     * @param {string} script
     * @returns {Promise<string>}
     */
    async run(script) {
        const started = this.machine.spawn(this.#as_user(script));
        const code = await started.ended;
        const told = `${path.basename(this.folder)}$ ${script}\ngave ${code}:\n${started.text}`;
        trace("%s", told);
        if (code !== 0) throw new Error(told);
        return started.text;
    }
    /** @param {string} command */
    async json(command) {
        const errors_if_failed = '{ errors=$("$@" 2>&1 >&3) || ! echo "$errors"; } 3>&1';
        return JSON.parse(await this.run(`set -- ${command} --json; ${errors_if_failed}`));
    }
    /** @param {string} command */
    start(command) {
        this.machine.start(this.#as_user(`exec ${command}`));
    }
    /**
     * Copies a file or folder, as mail or a memory stick would.
     * @param {string} name
     * @param {Login} to
     */
    hand_over(name, to, new_name = path.basename(name)) {
        const copy = path.join(to.folder, new_name);
        execFileSync("cp", ["-aT", path.join(this.folder, name), copy]);
        execFileSync("chown", ["-R", `${to.user}:${to.user}`, copy]);
    }
}

export class World {
    day = 0;

    /** @param {Machines} machines one for each organisation */
    constructor(machines) {
        this.machines = machines;
        // Other users may be unable to enter the folder of the build.
        const shared = path.join(machines.folder, "shared");
        this.environment = {
            PATH: `${shared}:/usr/bin:/bin`,
            LD_PRELOAD: path.join(shared, "wrong_clock.so"),
            WRONG_CLOCK: path.join(shared, "clock"),
        };
        cpSync(find_binary(), path.join(shared, "holdfast"), { dereference: true });
        cpSync(wrong_clock, this.environment.LD_PRELOAD, { dereference: true });
        writeFileSync(this.environment.WRONG_CLOCK, Buffer.alloc(16));
        execFileSync("chmod", ["-R", "a+rX", shared]);
        chmodSync(machines.folder, 0o711);
        this.servers = machines.all.map((_, index) => new Login(this, index + 1, "server"));
        this.vaults = machines.all.map((_, index) => new Login(this, index + 1, "vault"));
    }
    /** @param {number} days */
    advance(days) {
        this.day += days;
        const seconds = BigInt64Array.of(BigInt(this.day * 86_400));
        writeFileSync(this.environment.WRONG_CLOCK, seconds, { flag: "r+" });
    }
}
