// Delays the syncs of a running node's journal, and nothing else of it.
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { spawn_owned } from "./children.mjs";

/** Only root may trace a process that is not its child. */
export const cannot_slow_journal = process.getuid() !== 0 && "only root may trace a running node";

/** Returns the function that ends the delay. */
export function slow_journal(t, node, delay_ms) {
    const tasks = `/proc/${node.pid}/task`;
    const name_of = (id) => readFileSync(`${tasks}/${id}/comm`, "utf8").trim();
    const thread = readdirSync(tasks).find((id) => name_of(id) === "journal");
    const inject = `inject=fdatasync:delay_enter=${delay_ms}ms`;
    const options = ["-qqo/dev/null", "-etrace=fdatasync", "-e", inject, "-p", thread];
    const tracer = spawn_owned("strace", options, { stdio: "ignore" });
    const ended = once(tracer, "exit");
    const end = () => {
        tracer.kill("SIGKILL");
        return ended;
    };
    t.after(end);
    return end;
}
