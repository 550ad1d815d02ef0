// @ts-check
// The program that npm has installed for this platform, and advice for platforms without one.
"use strict";

/** HOLDFAST_PROGRAM names another one. Undefined: there is none. */
function npm_program() {
    if (process.env.HOLDFAST_PROGRAM) return process.env.HOLDFAST_PROGRAM;
    // The package installs on every platform, so that it breaks no project's installation.
    if (process.platform !== "linux" || process.arch !== "x64") return undefined;
    try {
        return require.resolve("holdfast-linux-x64/bin/holdfast");
    } catch {
        return undefined;
    }
}

/** What to do on a platform that has no program. Undefined: this platform has one. */
function platform_advice() {
    const { platform, arch, report } = process;
    const is_musl =
        platform === "linux" &&
        /** @type {{ header: { glibcVersionRuntime?: string } }} */ (report.getReport()).header
            .glibcVersionRuntime === undefined;
    if (platform === "linux" && arch === "x64" && !is_musl) return undefined;
    return (
        `there is no program for ${platform} on ${arch}${is_musl ? " with musl" : ""}, only for ` +
        "Linux on x64 with glibc. Use a container with Debian on x64, or on Windows WSL. " +
        "HOLDFAST_PROGRAM can name a program that you have built."
    );
}

module.exports = { npm_program, platform_advice };
