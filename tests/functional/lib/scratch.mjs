// Temporary folders that stay until the test file ends. Node runs `after` hooks in the order in
// which they were added, so a hook would remove a folder while its nodes still write to it.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import "./children.mjs"; // its handler comes first, and kills the processes that are left

const folders = [];
process.on("exit", () => {
    for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
});

export function scratch_folder(prefix = "holdfast-") {
    const folder = mkdtempSync(path.join(tmpdir(), prefix));
    folders.push(folder);
    return folder;
}
