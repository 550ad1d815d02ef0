// What the precompiled contracts are asked in random programs: what they were made for, and often
// a little wrong. Evaluations of blobs are left out, for the other interpreter needs a library.
import { SigningKey } from "ethers";
import { Lots } from "./random.mjs";

const word = (value) => BigInt.asUintN(256, value).toString(16).padStart(64, "0");
const long = (hex) => hex.padStart(128, "0");
const bytes = (random, size) =>
    random
        .bits(size * 8)
        .toString(16)
        .padStart(size * 2, "0");
const some = (random) => (random.chance(0.1) ? "" : bytes(random, 1 + random.below(100)));

const signer = new SigningKey("0x" + "46".repeat(32));
function signed(random) {
    const digest = word(random.bits(8));
    const { r, s, v } = signer.sign("0x" + digest);
    return digest + word(BigInt(v)) + r.slice(2) + s.slice(2);
}

function power(random) {
    const sizes = [0, 1, 2].map(() => random.pick([0, 1, 1, 2, 8, 31, 32, 33, 64, 65]));
    const numbers = sizes.map((size) => (size === 0 ? "" : bytes(random, size)));
    return sizes.map((size) => word(BigInt(size))).join("") + numbers.join("");
}

// BN254 [EIP-196], [EIP-197]: points on the curve, and pairs whose product is one.
const bn_modulus = 21888242871839275222246405745257275088696311157297823662689037894645226208583n;
export const bn_points = [
    [0n, 0n],
    [1n, 2n],
    [1n, bn_modulus - 2n],
].map(([x, y]) => word(x) + word(y));
export const bn_second = [
    11559732032986387107991004021392285783925812861821192530917403151452391805634n,
    10857046999023057135944570762232829481370756359578518086990519993285655852781n,
    4082367875863433681332203403145435568316851327593401208105741076214120093531n,
    8495653923123431417604973247489272438418190587263600148770280649306958101930n,
]
    .map(word)
    .join("");

// BLS12-381 [EIP-2537]: nothing, and the generators of both groups.
export const bls_first = [
    "0".repeat(256),
    long(
        "17f1d3a73197d7942695638c4fa9ac0fc3688c4f9774b905a14e3a3f171bac58" +
            "6c55e83ff97a1aeffb3af00adb22c6bb",
    ) +
        long(
            "08b3f481e3aaa0f1a09e30ed741d8ae4fcf5e095d5d00af600db18cb2c04b3ed" +
                "d03cc744a2888ae40caa232946c5e7e1",
        ),
];
export const bls_second = [
    "0".repeat(512),
    [
        "024aa2b2f08f0a91260805272dc51051c6e47ad4fa403b02b4510b647ae3d177" +
            "0bac0326a805bbefd48056c8c121bdb8",
        "13e02b6052719f607dacd3a088274f65596bd0d09920b61ab5da61bbdc7f5049" +
            "334cf11213945d57e5ac7d055d042b7e",
        "0ce5d527727d6e118cc9cdc6da2e351aadfd9baa8cbdd3a76d429a695160d12c" +
            "923ac9cc3baca289e193548608b82801",
        "0606c4a02ea734cc32acd2b02bc28b99cb3e287e85a763af267492ab572e99ab" +
            "3f370d275cec1da1aaa9075ff05f79be",
    ]
        .map(long)
        .join(""),
];

// The first signature of [RFC 6979 §A.2.5] with SHA-256, and its key.
export const p256 =
    "af2bdbe1aa9b6ec1e2ade1d694f41fc71a831d0268e9891562113d8a62add1bf" +
    "efd48b2aacb6a8fd1140dd9cd45e81d69d2c877b56aaf991c34d0ea84eaf3716" +
    "f7cb1c942d657c41d436c7a1b6e29f65f3e900dbb9aff4064dc4ab2f843acda8" +
    "60fed4ba255a9d31c961eb74c6356d68c049b8923b61fa6ce669622e60f29fb6" +
    "7903fe1008b8bc99a41ae9e95628bc64f2f1b20c2d7e9f5177a3c294d4462299";

const terms = (random, make) => Array.from({ length: 1 + random.below(3) }, make).join("");

/** By how often, then the address. Curves are slow in JavaScript, so they come seldom. */
const askers = new Lots([
    [10, 1, signed],
    [4, 2, some],
    [4, 3, some],
    [4, 4, some],
    [10, 5, power],
    [3, 6, (random) => random.pick(bn_points) + random.pick(bn_points)],
    [2, 7, (random) => random.pick(bn_points) + word(random.bits(random.pick([8, 256])))],
    [0.3, 8, (random) => terms(random, () => random.pick(bn_points) + bn_second)],
    [
        4,
        9,
        (random) =>
            random.below(20).toString(16).padStart(8, "0") +
            bytes(random, 208) +
            random.pick(["00", "01"]),
    ],
    [1, 11, (random) => random.pick(bls_first) + random.pick(bls_first)],
    [0.5, 12, (random) => terms(random, () => random.pick(bls_first) + word(random.bits(256)))],
    [0.5, 13, (random) => random.pick(bls_second) + random.pick(bls_second)],
    [0.3, 14, (random) => terms(random, () => random.pick(bls_second) + word(random.bits(64)))],
    [0.1, 15, (random) => terms(random, () => random.pick(bls_first) + random.pick(bls_second))],
    [0.5, 16, (random) => long(random.bits(380).toString(16))],
    [0.2, 17, (random) => long(random.bits(380).toString(16)) + long(random.bits(9).toString(16))],
    [2, 256, () => p256],
]);

function spoilt(random, input) {
    const at = 2 * random.below(input.length / 2 + 1);
    const byte = bytes(random, 1);
    return random.pick([
        input.slice(0, at),
        input + byte,
        input.slice(0, at) + byte + input.slice(at + 2),
    ]);
}

/** { address, input }: hexadecimal. */
export function precompiled_call(random) {
    const [, address, make] = askers.draw(random);
    const input = make(random);
    return { address, input: random.chance(0.25) ? spoilt(random, input) : input };
}
