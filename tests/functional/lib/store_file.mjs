// A node's store as files, for tests of disks that give back other bytes than they were given.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

/** One bit of it, in the first table. */
export function damage_a_table(store) {
    const table = path.join(store, readdirSync(store).find((name) => name.endsWith(".sst")));
    const bytes = readFileSync(table);
    bytes[Math.floor(bytes.length / 3)] ^= 0x10;
    writeFileSync(table, bytes);
}

/** The first half of every table, so that a node meets the damage soon after its start. */
export function damage_each_table(store) {
    for (const name of readdirSync(store).filter((file) => file.endsWith(".sst"))) {
        const bytes = readFileSync(path.join(store, name));
        writeFileSync(path.join(store, name), bytes.fill(0x55, 0, Math.floor(bytes.length / 2)));
    }
}
