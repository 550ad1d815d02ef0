// @ts-check
// A genesis as src/chain/genesis/genesis_write.cpp writes it, and as genesis_encoding.cpp encodes
// it for its hash. Ranges of parameters are not checked: only a valid genesis has a hash that is
// trusted.
import { Reader, big_endian, bytes_of, joined, need } from "./proof_bytes.js";
import { sized, u32, u64, utf8 } from "./proof_bytes.js";
import { read_members } from "./proof_file.js";

const newest_rules = 9n;
const transaction_gas_usual = 16_777_216n;
/** A private ledger is encoded as one with raft. */
const engines = { raft: 0, paxos: 1, bft: 2, pow: 3, hosted: 0 };
const policies = ["poa", "pos", "dpos"];

// The lists of src/chain/genesis/genesis_lists.h, in its order.
const fees = "baseFeeMin baseFeeFixed elasticity changeDenominator";
const parameters = `electionTimeoutMs heartbeatMs emptyIntervalMs payloadBytesMax clockAheadMaxMs
    certificateLagMax approvalBlocksMax`;
/** Each with the value at which it is left out. */
const later_parameters = {
    archiveRangeBytes: 4n << 20n,
    archivePatienceS: 21_600n,
    part: 0n,
    codeBytesMax: 24_576n,
};
/** Later parameters whose values are names. Each is encoded as its place in the list. */
const later_choices = {
    evm: `frontier homestead tangerineWhistle spuriousDragon byzantium constantinople petersburg
        istanbul berlin london paris shanghai cancun prague`.split(/\s+/),
    timestampUnit: [undefined, "ns"],
};
const bft = "epochBlocks deltaMs evidenceEpochsMax";
const stakes = `committeeMax stakeMin stakePerWeight unbondingEpochs blockReward slashPerMille
    accuserPerMille missedPerMille jailEpochs guiltsMax`;
const pow = "hashes hashesMin intervalMs halfLifeMs finalDepth blockReward";
const amounts = ["baseFeeMin", "stakeMin", "stakePerWeight", "blockReward"];

/** @param {unknown} value */
function number(value) {
    need(typeof value === "bigint", "a number of genesis is missing");
    return u64(value);
}
/** @param {unknown} value */
function flag(value) {
    need(typeof value === "boolean", "a flag of genesis is missing");
    return Uint8Array.of(Number(value));
}
/** @param {unknown} value */
function quantity(value) {
    need(
        typeof value === "string" && /^0x(0|[1-9a-f][0-9a-f]{0,63})$/.test(value),
        "a quantity of genesis is not in its shortest form",
    );
    return BigInt(value);
}
/** @param {unknown} value */
const amount = (value) => big_endian(quantity(value), 32);
/** @param {string} text */
const label = (text) => sized(utf8(text));

/**
 * Refuses other fields, and another order. Names with a question mark may be absent.
 * @param {any} object
 * @param {string} names
 */
function expect_fields(object, names) {
    const expected = names
        .split(/\s+/)
        .filter((name) => name && (!name.endsWith("?") || Object.hasOwn(object, name.slice(0, -1))))
        .map((name) => name.replace("?", ""));
    need(
        JSON.stringify(Object.keys(object)) === JSON.stringify(expected),
        `a part of genesis does not have the fields ${expected.join(", ")}`,
    );
}

/** @param {any} object @param {string} names */
const encode_list = (object, names) =>
    names.split(/\s+/).map((name) => {
        if (amounts.includes(name)) return amount(object[name]);
        return name === "baseFeeFixed" ? flag(object[name]) : number(object[name]);
    });

/** Its entries, whose keys ascend. @param {any} object @returns {[string, any][]} */
function ordered(object) {
    need(object?.constructor === Object, "genesis has another value in place of an object");
    const all = Object.entries(object);
    need(
        all.every(([key], index) => index === 0 || all[index - 1][0] < key),
        "accounts or slots of genesis are out of order",
    );
    return all;
}

/** @param {[string, any]} entry */
function encode_account([address, account]) {
    expect_fields(account, "balance nonce? code? storage?");
    const { nonce = "0x0", code = "0x", storage = {} } = account;
    const slots = ordered(storage);
    need(
        account.nonce !== "0x0" && account.code !== "0x" && (!account.storage || slots.length > 0),
        "an account of genesis has an empty field",
    );
    return joined([
        ...[bytes_of(address, 20), amount(account.balance), u64(quantity(nonce))],
        ...[sized(bytes_of(code)), u32(slots.length)],
        ...slots.flatMap(([key, value]) => [bytes_of(key, 32), bytes_of(value, 32)]),
    ]);
}

/** @param {any} member */
function encode_member(member) {
    expect_fields(member, "id votingKey transportKey account endpoint weight");
    need(typeof member.endpoint === "string", "a member has no endpoint");
    return joined([
        ...[number(member.id), bytes_of(member.votingKey, 32), bytes_of(member.transportKey, 32)],
        ...[bytes_of(member.account, 20), label(member.endpoint), number(member.weight)],
    ]);
}

/** @param {any} own the object "holdfast" */
function encode_engine(own) {
    if (own.engine === "pow") {
        expect_fields(own.pow, pow);
        return encode_list(own.pow, pow);
    }
    if (own.engine !== "bft") return [];
    const policy = policies.indexOf(own.bft.policy);
    need(policy >= 0, "genesis has an unknown policy");
    const names = policy === 0 ? bft : `${bft} ${stakes}`;
    expect_fields(own.bft, `policy ${names}`);
    return [Uint8Array.of(policy), ...encode_list(own.bft, names)];
}

/** Fields that the first release did not have. @param {any} own */
function encode_later(own) {
    /** @type {Uint8Array[]} */
    const parts = [];
    if (own.rules !== undefined) {
        parts.push(number(own.rules));
        need(own.rules > 1n, "genesis has the number of the first rules");
    }
    /** @param {any} object @param {string} name @param {bigint} usual */
    const add = (object, name, usual) => {
        need(object[name] !== usual, `genesis has ${name} with its usual value`);
        if (object[name] !== undefined) parts.push(label(name), number(object[name]));
    };
    add(own, "transactionGasMax", transaction_gas_usual);
    for (const [name, usual] of Object.entries(later_parameters)) add(own.parameters, name, usual);
    for (const [name, choices] of Object.entries(later_choices)) {
        if (own.parameters[name] === undefined) continue;
        const place = choices.indexOf(own.parameters[name]);
        need(place >= 0, `genesis has an unknown ${name}, or its usual one`);
        parts.push(label(name), u64(place));
    }
    if (own.imported !== undefined) {
        expect_fields(own.imported, "root supply");
        parts.push(label("imported"), bytes_of(own.imported.root, 32), amount(own.imported.supply));
    }
    if (own.previous !== undefined) {
        expect_fields(own.previous, "lastBlock hashes");
        const { lastBlock, hashes } = own.previous;
        need(Array.isArray(hashes), "genesis has no list of previous hashes");
        parts.push(label("previous"), number(lastBlock), u32(hashes.length));
        parts.push(...hashes.map((hash) => bytes_of(hash, 32)));
    }
    if (own.engine === "hosted") {
        expect_fields(own.hosted, "ledger inbox");
        const { ledger, inbox } = own.hosted;
        parts.push(label("hosted"), bytes_of(ledger, 32), bytes_of(inbox, 20));
    }
    return parts;
}

/** @typedef {ReturnType<typeof read_genesis>} Genesis */

/** @param {any} json */
export function read_genesis(json) {
    const own = json.holdfast;
    /** @type {keyof typeof engines} */
    const engine = own.engine;
    need(typeof engine === "string" && Object.hasOwn(engines, engine), "the engine is unknown");
    const of_engine = engine === "raft" || engine === "paxos" ? "" : engine;
    const later = Object.keys({ ...later_parameters, ...later_choices }).map((name) => `${name}?`);
    expect_fields(json, `config timestamp gasLimit coinbase mixHash extraData baseFeePerGas alloc
        holdfast`);
    expect_fields(json.config, "chainId");
    expect_fields(own, `rules? engine dev allowUnprotected transactionGasMax? imported? previous?
        fees parameters ${of_engine} members`);
    expect_fields(own.fees, fees);
    expect_fields(own.parameters, `${parameters} ${later.join(" ")}`);
    const accounts = ordered(json.alloc).map(encode_account);
    const members = joined([u64(0), u32(own.members.length), ...own.members.map(encode_member)]);
    const timestamp = quantity(json.timestamp);
    const bytes = joined([
        ...[label("holdfast/genesis/v1"), number(json.config.chainId), u64(timestamp)],
        ...[u64(quantity(json.gasLimit)), bytes_of(json.coinbase, 20), bytes_of(json.mixHash, 32)],
        ...[sized(bytes_of(json.extraData)), u32(accounts.length), ...accounts],
        ...[Uint8Array.of(engines[engine]), flag(own.dev), flag(own.allowUnprotected)],
        ...[amount(json.baseFeePerGas), ...encode_list(own.fees, fees)],
        ...[...encode_list(own.parameters, parameters), ...encode_engine(own)],
        ...[members, ...encode_later(own)],
    ]);
    return {
        bytes,
        engine,
        timestamp,
        has_known_rules: (own.rules ?? 1n) <= newest_rules,
        /** @type {bigint} */
        chain_id: json.config.chainId,
        /** @type {boolean} */
        allows_unprotected: own.allowUnprotected,
        /** @type {Record<string, bigint>} */
        pow: own.pow,
        members: read_members(new Reader(members)),
    };
}
