// @ts-check
// A run from a file, however an editor or a shell has saved it. Nothing is sent anywhere.
import { events_max } from "./format.js";
import { Run } from "./run.js";
import { Problem } from "./words.js";

const megabyte = 1_000_000;
export const file_bytes_max = 100 * megabyte;

/**
 * JSON starts with an ASCII character, so UTF-16 shows itself even without a byte order mark.
 * @param {Uint8Array} bytes
 */
function encoding_of([first, second]) {
    if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
    if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
    return "utf-8";
}

/** @param {Uint8Array} bytes */
function json_of(bytes) {
    let text;
    try {
        text = new TextDecoder(encoding_of(bytes), { fatal: true }).decode(bytes);
    } catch {
        throw new Problem("file.no_text");
    }
    try {
        return JSON.parse(text);
    } catch {
        const is_damaged = text.slice(0, 100).includes('"holdfast-run"');
        throw new Problem(is_damaged ? "file.damaged" : "file.no_json");
    }
}

/** @param {Blob} file */
export async function read_file(file) {
    if (file.size === 0) throw new Problem("file.empty");
    if (file.size > file_bytes_max)
        throw new Problem("file.too_large", {
            size: Math.ceil(file.size / megabyte),
            most: file_bytes_max / megabyte,
        });
    const bytes = await file.arrayBuffer().catch(() => Promise.reject(new Problem("file.unread")));
    const json = json_of(new Uint8Array(bytes));
    if (json?.events?.length > events_max) throw new Problem("file.events", { most: events_max });
    return new Run(json);
}
