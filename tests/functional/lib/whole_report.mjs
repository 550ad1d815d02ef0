// Loaded before each file of tests. With --test-force-exit, node ends a file when the tests that it
// knows are done, even if a failed one has left a socket open. That must not hide a test.
import { pathToFileURL } from "node:url";

// Only in the file's own process, and not in the one that collects the results.
if (process.env.NODE_TEST_CONTEXT) {
    // Results that still wait for a full pipe would be lost. Node has no public call for this.
    process.stdout._handle.setBlocking(true);

    let is_loaded = false;
    const note_loaded = () => (is_loaded = true); // node itself reports an error
    import(pathToFileURL(process.argv[1])).then(note_loaded, note_loaded);
    process.on("exit", (code) => {
        if (is_loaded || code !== 0) return;
        console.error("The file has ended early: move each top-level await before the first test.");
        process.exitCode = 1;
    });
}
