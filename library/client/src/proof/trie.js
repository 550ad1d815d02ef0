// @ts-check
// Paths in tries: src/chain/trie/trie.cpp and trie_node.cpp. [EIP-1186]
import { equal, hex_of, need, rlp_bytes, rlp_item, rlp_items } from "./proof_bytes.js";
import { keccak256 } from "./crypto.js";

const code = "proof.invalid";

/** @typedef {import("./proof_bytes.js").Item} Item */

export const empty_root = keccak256(Uint8Array.of(0x80));

/** One hexadecimal digit each. @param {Uint8Array} bytes */
const nibbles_of = (bytes) => hex_of(bytes).slice(2);

/** A hash, or a node that is shorter than a hash; null for none. @param {Item} item */
function child_of(item) {
    if (!item.is_list && item.content.length === 0) return null;
    const fits = item.is_list ? item.whole.length < 32 : item.content.length === 32;
    need(fits, "a node has a malformed child", code);
    return item;
}

/**
 * One step towards the nibbles that are left. Without `next`, the path ends here.
 * @param {Item} node
 * @param {string} left
 * @returns {{next?: Item | null, left?: string, value?: Uint8Array}}
 */
function step(node, left) {
    const items = rlp_items(node);
    if (items.length === 17) {
        const children = items.slice(0, 16).map(child_of);
        const value = rlp_bytes(items[16]);
        if (left === "") return value.length > 0 ? { value } : {};
        return { next: children[parseInt(left[0], 16)], left: left.slice(1) };
    }
    need(items.length === 2, "a node is malformed", code);
    const prefixed = nibbles_of(rlp_bytes(items[0]));
    const flags = /^(00|1|20|3)/.exec(prefixed);
    need(flags, "a node has a malformed path", code);
    const path = prefixed.slice(flags[0].length);
    if (prefixed[0] >= "2") {
        const value = rlp_bytes(items[1]);
        need(value.length > 0, "a leaf is empty", code);
        return path === left ? { value } : {};
    }
    const next = child_of(items[1]);
    need(next && path !== "", "an extension is empty", code);
    return left.startsWith(path) ? { next, left: left.slice(path.length) } : {};
}

/**
 * The value of `key`, or null if the nodes prove that there is none.
 * @param {Uint8Array} root
 * @param {Uint8Array} key
 * @param {Uint8Array[]} nodes from the root down
 * @param {string} what is looked up, for errors
 */
export function value_in(root, key, nodes, what) {
    if (nodes.length === 0 && equal(root, empty_root)) return null;
    let expected = root;
    let left = nibbles_of(key);
    for (const [index, bytes] of nodes.entries()) {
        need(equal(keccak256(bytes), expected), `${what}: node ${index} has another hash`, code);
        let found = step(rlp_item(bytes), left);
        while (found.next?.is_list) found = step(found.next, found.left ?? "");
        if (!found.next) {
            need(index + 1 === nodes.length, `${what}: nodes after the end of the path`, code);
            return found.value ?? null;
        }
        expected = found.next.content;
        left = found.left ?? "";
    }
    need(false, `${what}: the path lacks a node`, code);
}
