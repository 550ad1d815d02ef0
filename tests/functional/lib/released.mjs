// Programs of releases, beside which later ones must run in one cluster. They are not part of this
// repository: a test that needs one is skipped, and says so, where it is not at hand.
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";

const archive_of = (release) =>
    fileURLToPath(
        new URL(`../../../../shared/ledgers/${release}/holdfast.zst`, import.meta.url),
    );

/** For `skip`: false, or what is missing. */
export function is_missing(release) {
    const archive = archive_of(release);
    if (!existsSync(archive)) return `${archive} is not here`;
    const is_debian_12 = readFileSync("/etc/os-release", "utf8").includes("CODENAME=bookworm");
    return !is_debian_12 && "released programs need the libraries of Debian 12";
}

/** The path of that release's program, until the test `t` ends. */
export function program_of(t, release) {
    const folder = mkdtempSync(path.join(tmpdir(), "holdfast-released-"));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    const program = path.join(folder, "holdfast");
    execFileSync("zstd", ["-q", "-d", archive_of(release), "-o", program]);
    chmodSync(program, 0o755);
    return program;
}
