// Any release of Debian in a folder, with only what each Debian has. Nothing runs in it but the
// commands of a test.
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { has, run } from "./clean_root.mjs";

export const project = fileURLToPath(new URL("../../", import.meta.url));
export const suites = { 11: "bullseye", 12: "bookworm", 13: "trixie" };
export const skip =
    (process.getuid() !== 0 && "a clean root needs root") ||
    (!has("mmdebstrap") && "mmdebstrap is not installed: apt-get install mmdebstrap");

export class PlainRoot {
    /** `variant`: "essential", or "apt". What was fetched is kept in build for the next time. */
    constructor(t, release, variant) {
        const packed = path.join(project, `build/debian-${release}-${variant}.tar`);
        if (!fs.existsSync(packed)) {
            const what = ["--quiet", `--variant=${variant}`, "--format=tar", suites[release]];
            run("mmdebstrap", [...what, `${packed}.new`]);
            fs.renameSync(`${packed}.new`, packed);
        }
        this.folder = fs.mkdtempSync(path.join(tmpdir(), "holdfast-root-"));
        fs.chmodSync(this.folder, 0o755);
        t.after(() => fs.rmSync(this.folder, { recursive: true }));
        run("tar", ["-C", this.folder, "-xf", packed]);
    }
    type(line, options) {
        return type_in(this.folder, line, options);
    }
}

/** What a line of a shell prints in this root. Its mounts end with it. */
export function type_in(folder, line, { user = 0, online = false } = {}) {
    const steps = [
        ...(online ? [] : ["ip link set lo up"]),
        'mount --bind "$0" "$0"',
        'mount -t proc proc "$0/proc"',
        'mount -t tmpfs tmpfs "$0/dev/shm"',
        `exec chroot --userspec=${user}:${user} "$0" sh -ec "$1"`,
    ];
    const spaces = ["-m", "-p", "-f", "--kill-child", ...(online ? [] : ["-n"])];
    const env = { PATH: "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", HOME: "/tmp" };
    const words = ["sh", "-ec", steps.join("; "), folder, `exec 2>&1; ${line}`];
    return run("unshare", [...spaces, ...words], { env });
}
