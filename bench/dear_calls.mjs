// Programs that spend all their gas on one expensive instruction or precompiled contract, with
// valid input. Each is the code of a creation, so that `eth_call` can run it.
import { createHash } from "node:crypto";
import { createRequire } from "node:module";
import {
    bls_first,
    bls_second,
    bn_points,
    bn_second,
    p256,
} from "../tests/functional/lib/evm_precompiled_input.mjs";

const require = createRequire(new URL("../tests/functional/package.json", import.meta.url));
const { SigningKey } = require("ethers");

const hex = (number, bytes) => number.toString(16).padStart(2 * bytes, "0");
const sha256 = (text, encoding) => createHash("sha256").update(text, encoding).digest("hex");
const factor = (number) => sha256(`factor ${number}`);
const terms = (point) => Array.from({ length: 32 }, (_, index) => point + factor(index)).join("");
const field_number = (number) => factor(number).padStart(128, "0");

/** Repeats `step` until little gas is left. It leaves 1 on the stack, or 0 after a failure. */
function repeated(step, input = "") {
    const [loop_at, gas_left] = [10, 400_000];
    const loop = `5b${step}62${hex(gas_left, 3)}5a111660${hex(loop_at, 1)}57`;
    // After the loop: stop if little gas is left, and otherwise fail.
    const end_at = loop_at + loop.length / 2 + 10;
    const end = `62${hex(gas_left, 3)}5a1060${hex(end_at, 1)}57fe5b00`;
    const copy = `61${hex(input.length / 2, 2)}61${hex(end_at + 2, 2)}5f395f50`;
    return `0x${copy}${loop}${end}${input}`;
}
/** A call that returns nothing has refused its input. */
const calls = (address, input) =>
    repeated(`5f5f61${hex(input.length / 2, 2)}5f61${hex(address, 2)}5afa3d151516`, input);

function signed() {
    const { r, s, v } = new SigningKey(`0x${factor(1)}`).sign(`0x${factor(2)}`);
    return factor(2) + hex(v, 32) + r.slice(2) + s.slice(2);
}

/** The polynomial x equals each place. Its commitment is the secret of the setup, times G. */
function evaluation() {
    const commitment =
        "ad3eb50121139aa34db1d545093ac9374ab7bca2c0f3bf28e27c8dcd8fc7cb42" +
        "d25926fc0c97b336e9f0fb35e5a04c81";
    const generator = `9${bls_first[1].slice(33, 128)}`;
    const place = `0${factor(3).slice(1)}`;
    return `01${sha256(commitment, "hex").slice(2)}${place}${place}${commitment}${generator}`;
}

export const dear_calls = {
    "Keccak of 64 KB": repeated("620100005f201515"),
    ecrecover: calls(0x01, signed()),
    "P-256": calls(0x100, p256),
    "BN254, product": calls(0x07, bn_points[1] + factor(0)),
    "BN254, pairing": calls(0x08, bn_points[1] + bn_second),
    "BLS12-381, product": calls(0x0c, bls_first[1] + factor(0)),
    "BLS12-381, 32 products in G2": calls(0x0e, terms(bls_second[1])),
    "BLS12-381, map to G2": calls(0x11, field_number(0) + field_number(1)),
    "BLS12-381, pairing": calls(0x0f, bls_first[1] + bls_second[1]),
    "evaluation of a blob": calls(0x0a, evaluation()),
};
