// A Debian with nothing on it, made from this machine's own package sources, and running: what is
// installed there has to bring all that it needs.
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { signal_group, spawn_owned } from "../functional/lib/children.mjs";
import { until } from "../functional/lib/wait.mjs";

export const sources = ["/etc/apt/sources.list.d/debian.sources", "/etc/apt/sources.list"].find(
    (file) => fs.existsSync(file),
);
/** Beside an empty system: its own manager of services, and who rotates logs. */
const packages = "systemd,systemd-sysv,dbus,logrotate";
const bytes_max = 64 * 1024 * 1024;

export function run(command, args, options = {}) {
    const stdio = ["ignore", "pipe", "pipe"];
    const all = { encoding: "utf8", stdio, maxBuffer: bytes_max, ...options };
    try {
        return execFileSync(command, args, all);
    } catch (error) {
        // Node's runner can hang on an error that holds all the output of apt or of a build.
        delete error.output;
        error.stdout = error.stdout?.slice(-8000);
        error.message += `\n${error.stdout}`;
        throw error;
    }
}
export const has = (program) => {
    try {
        return run("sh", ["-c", `command -v ${program}`]) !== "";
    } catch {
        return false;
    }
};

/** Why there can be none on this machine, or false. */
export function missing() {
    if (process.getuid() !== 0) return "a clean root needs root";
    if (!has("mmdebstrap")) return "mmdebstrap is not installed: apt-get install mmdebstrap";
    if (!sources) return "apt has no Debian sources on this machine";
    if (!group_folder()) return "there are no control groups of version 2";
    return false;
}
function group_folder() {
    const mounts = fs.readFileSync("/proc/mounts", "utf8").split("\n");
    return mounts.map((line) => line.split(" ")).find(([, , type]) => type === "cgroup2")?.[1];
}

export class CleanRoot {
    constructor() {
        this.folder = fs.mkdtempSync(path.join(tmpdir(), "holdfast-root-"));
        this.group = path.join(group_folder(), path.basename(this.folder));
    }
    /** `packed` is kept for the next time. */
    unpack(packed) {
        if (!fs.existsSync(packed)) {
            const system = fs.readFileSync("/etc/os-release", "utf8");
            const [, suite] = /^VERSION_CODENAME=(\w+)/m.exec(system);
            const made = `${packed}.new`;
            const what = ["--quiet", "--variant=apt", `--include=${packages}`, "--format=tar"];
            run("mmdebstrap", [...what, suite, made, sources]);
            fs.renameSync(made, packed);
        }
        run("tar", ["-C", this.folder, "-xf", packed]);
        this.outside("apt-get update -q");
        return this;
    }
    /** Not yet running: with this machine's network. */
    outside(command) {
        return run("chroot", [this.folder, "sh", "-c", command]);
    }
    async boot() {
        fs.mkdirSync(this.group);
        const boot = fileURLToPath(new URL("boot", import.meta.url));
        this.child = spawn_owned(boot, [this.folder, this.group], { stdio: "ignore" });
        const children = `/proc/${this.child.pid}/task/${this.child.pid}/children`;
        await until("the system to start", () => {
            this.first = fs.readFileSync(children, "utf8").trim();
            return this.first !== "" && /running/.test(this.inside("systemctl is-system-running"));
        });
    }
    enter(spaces, command) {
        const args = ["-t", this.first, ...spaces, ...command];
        return run("nsenter", args, { env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin" } });
    }
    /** What a command there prints, on both streams. */
    inside(command) {
        const words = ["sh", "-c", `cd /root; exec 2>&1; ${command}`];
        return this.enter(["-m", "-u", "-i", "-n", "-p", "-C"], words);
    }
    /** Asks a node there. */
    ask(port, method, ...params) {
        const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
        const headers = '{"Content-Type": "application/json"}';
        const script =
            `fetch("http://127.0.0.1:${port}", {method: "POST", headers: ${headers}, ` +
            `body: ${JSON.stringify(body)}}).then((answer) => answer.text()).then(console.log)`;
        return JSON.parse(this.enter(["-n"], [process.execPath, "-e", script])).result;
    }
    async destroy() {
        if (this.child) {
            const ended = new Promise((resolve) => this.child.on("close", resolve));
            signal_group(this.child, "SIGKILL");
            await ended;
        }
        if (fs.existsSync(this.group))
            await until("the control groups to be empty", () => {
                run("find", [this.group, "-depth", "-type", "d", "-exec", "rmdir", "{}", ";"]);
                return !fs.existsSync(this.group);
            });
        fs.rmSync(this.folder, { recursive: true, force: true });
    }
}
