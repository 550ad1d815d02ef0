#!/usr/bin/env python3
"""Writes the seeds of the value decoders below corpus/: small, valid inputs of every shape and a
few that are nearly valid. Deterministic: running it again changes nothing. What a fuzzer finds
is added beside these by hand, under the name of what was wrong.

usage: make_corpus.py"""
import hashlib
import os
import struct

from json_seeds import engine_geneses, requests
from link_seeds import linked_lives

HERE = os.path.dirname(os.path.abspath(__file__))


def rlp(item):
    """An int, bytes or a list, canonically."""
    if isinstance(item, int):
        item = item.to_bytes((item.bit_length() + 7) // 8, "big")
    if isinstance(item, bytes):
        if len(item) == 1 and item[0] < 0x80:
            return item
        return prefix(0x80, len(item)) + item
    body = b"".join(rlp(part) for part in item)
    return prefix(0xC0, len(body)) + body


def prefix(offset, length):
    if length <= 55:
        return bytes([offset + length])
    size = length.to_bytes((length.bit_length() + 7) // 8, "big")
    return bytes([offset + 55 + len(size)]) + size


def rlp_seeds():
    nested = b""
    for _ in range(17):
        nested = prefix(0xC0, len(nested)) + nested
    return {
        "empty_string": b"\x80", "byte": b"\x7f", "empty_list": b"\xc0", "number": rlp(2**255),
        "long_string": rlp(bytes(60)), "long_list": rlp([7] * 60), "too_deep": nested,
        "three": rlp([[], [[]], [[], [[]]]]), "wasteful_byte": b"\x81\x00",
        "wasteful_length": b"\xb8\x01\xff", "huge_length": b"\xbf" + b"\xff" * 8,
        "cut": b"\xc3\x01\x82\x01",
    }


ADDRESS = bytes([0x35] * 20)
R = 0x28EF61340BD939BC2195FE537567866003E1A15D3C71FF63E1590620AA636276
S = 0x67CBE9D8997F761AECB703304B3800CCF555C9F3DC64214B297FB1966A3B6D83


def transaction_seeds():
    legacy = [9, 20 * 10**9, 21000, ADDRESS, 10**18, b""]
    keys = [[ADDRESS, [bytes(32), bytes([1] * 32)]], [ADDRESS, []]]
    access = [1, 9, 20 * 10**9, 100000, ADDRESS, 10**18, b"\x00\x01", keys, 0, R, S]
    fees = [1, 9, 10**9, 20 * 10**9, 100000, ADDRESS, 10**18, b"", [], 1, R, S]
    create = [1, 9, 10**9, 20 * 10**9, 200000, b"", 0, b"\x60\x01" * 20, keys, 0, R, S]
    return {
        "legacy_eip155": rlp(legacy + [37, R, S]), "legacy_unprotected": rlp(legacy + [27, R, S]),
        "legacy_bad_v": rlp(legacy + [30, R, S]), "legacy_wide_v": rlp(legacy + [2**64, R, S]),
        "access_list": b"\x01" + rlp(access), "dynamic_fee": b"\x02" + rlp(fees),
        "creation": b"\x02" + rlp(create), "blob": b"\x03\xc0", "set_code": b"\x04\xc0",
        "unknown": b"\x05\xc0", "too_many_fields": b"\x02" + rlp(fees + [1]),
        "high_s": rlp(legacy + [37, R, 2**256 - 1]), "short_address": rlp(legacy[:3] + [b"\x01"]),
        "wide_nonce": rlp([2**64] + legacy[1:] + [37, R, S]),
    }


def payload_seeds():
    def payload(*transactions):
        body = struct.pack("<Q", 1700000000123) + ADDRESS + struct.pack("<I", len(transactions))
        return body + b"".join(struct.pack("<I", len(t)) + t for t in transactions)
    return {
        "empty": payload(), "one": payload(b"\xc0"), "two": payload(b"", b"\x01\x02\x03"),
        "claims_many": payload()[:28] + b"\xff\xff\0\0", "cut": payload(b"\x01\x02")[:-1],
        "extra": struct.pack("<QQQQ", 1, 2, 3, 4) + bytes(64),
    }


def header_seeds():
    word, root = bytes([1] * 32), bytes([2] * 32)
    fields = [word, root, ADDRESS, root, root, root, bytes(256), 0, 300, 30000000, 21000,
              1700000000, bytes([5] * 96), word, bytes(8), 7, root, 0, 0, word, root]
    return {
        "header": rlp(fields), "full": rlp(fields[:10] + [30000000] + fields[11:]),
        "no_gas": rlp(fields[:9] + [0, 0] + fields[11:]), "shanghai": rlp(fields[:17]),
        "long_extra": rlp(fields[:12] + [bytes(1025)] + fields[13:]),
        "account": rlp([1, 10**18, root, word]), "account_short": rlp([1, 10**18, root]),
    }


def ethereum_block_seeds():
    word, root = bytes([1] * 32), bytes([2] * 32)
    header = [word, root, ADDRESS, root, root, root, bytes(256), 1, 300, 30000000, 21000,
              1700000000, b"x", word, bytes(8), 7, root, 0, 0, word, root]
    legacy = [9, 20 * 10**9, 21000, ADDRESS, 10**18, b"", 27, R, S]
    withdrawal = [1, 2, ADDRESS, 3]
    genesis = """{"config": {"chainId": 5, "homesteadBlock": 0, "londonBlock": 7, "cancunTime": 9,
"blobSchedule": {"cancun": {"target": 3, "max": 6, "baseFeeUpdateFraction": 3338477}}},
"gasLimit": "0x5f5e100", "difficulty": "0x0", "excessBlobGas": "0xffffffffffffffff",
"timestamp": "0x9", "number": "0x0", "alloc": {"%s": {"balance": "0x1"}}}""" % ("35" * 20)
    return {
        "first": rlp([header[:15], [legacy], []]),
        "london": rlp([header[:16], [legacy, b"\x02\xc0"], [header[:16]]]),
        "shanghai": rlp([header[:17], [], [], [withdrawal]]),
        "cancun": rlp([header[:20], [b"\x03\xc0"], [], []]),
        "prague": rlp([header, [], [], [withdrawal, withdrawal]]),
        "no_fork_has_it": rlp([header[:18], [], [], []]),
        "three_ommers": rlp([header, [], [[]] * 3]),
        "legacy_as_string": rlp([header, [rlp(legacy)], [], []]),
        "empty_transaction": rlp([header, [b""], [], []]), "cut": rlp([header, [], []])[:-1],
        "genesis": genesis.encode(),
        "no_order": genesis.replace('"londonBlock": 7', '"londonBlock": 7, "berlinBlock": 8')
                           .encode(),
    }


def receipt_seeds():
    log = [ADDRESS, [bytes(32), bytes([1] * 32)], b"data"]
    bloom = bytes(256)
    return {
        "legacy": rlp([1, 21000, bloom, []]), "failed": rlp([0, 21000, bloom, []]),
        "logs": b"\x02" + rlp([1, 70000, bloom, [log, [ADDRESS, [], b""]]]),
        "access_list": b"\x01" + rlp([1, 70000, bloom, [log]]),
        "five_topics": rlp([1, 1, bloom, [[ADDRESS, [bytes(32)] * 5, b""]]]),
        "blob": b"\x03" + rlp([1, 1, bloom, []]), "status_two": rlp([2, 1, bloom, []]),
    }


def certificate_seeds():
    def certificate(*signers):
        body = struct.pack("<Q", 7) + bytes(32) + struct.pack("<I", len(signers))
        return body + b"".join(struct.pack("<Q", s) + bytes([s] * 64) for s in signers)

    def member(number, weight, endpoint=b"node:1"):
        return (struct.pack("<Q", number) + bytes([number] * 32) + bytes([number + 1] * 32)
                + ADDRESS + struct.pack("<I", len(endpoint)) + endpoint + struct.pack("<Q", weight))

    def members(*parts):
        return struct.pack("<QI", 3, len(parts)) + b"".join(parts)
    return {
        "none": certificate(), "three": certificate(1, 2, 3), "twice": certificate(1, 1),
        "backwards": certificate(2, 1), "attestation": bytes(8 + 32 + 8 + 64),
        "members": members(member(1, 1), member(2, 5)), "no_weight": members(member(1, 0)),
        "same_member": members(member(1, 1), member(1, 1)),
        "long_endpoint": members(member(1, 1, b"x" * 256)), "no_members": members(),
    }


def statement(kind, view, digest=bytes(32), epoch=0):
    return struct.pack("<BQQ", kind, epoch, view) + digest


def bft_certificate(said, signers=(2, 3, 4)):
    return said + struct.pack("<I", len(signers)) + b"".join(
        struct.pack("<Q", one) + bytes(64) for one in signers)


def bft_proposal(view, parent_view, parent, height, payload):
    """Its bytes as a candidate, and its digest."""
    body = struct.pack("<QQQ", 0, view, parent_view) + parent + struct.pack("<Q", height)
    body += hashlib.sha256(payload).digest() if payload else bytes(32)
    name = b"holdfast/proposal/v1"
    digest = hashlib.sha256(struct.pack("<I", len(name)) + name + body).digest()
    return body, body + bytes(64) + struct.pack("<I", len(payload)) + payload, digest


NOTARIZE, SKIP, FINALIZE = 1, 2, 3


def bft_message_seeds():
    name = b"holdfast/parent-of-epoch/v1"
    root = hashlib.sha256(struct.pack("<I", len(name)) + name + bytes(40)).digest()
    body, candidate, digest = bft_proposal(1, 0, root, 1, b"payload")
    _, filler, _ = bft_proposal(2, 1, digest, 1, b"")
    notarized = bft_certificate(statement(NOTARIZE, 1, digest))
    finalized = bft_certificate(statement(FINALIZE, 1, digest))
    place = struct.pack("<QQ", 0, 1)
    bodies = {
        "propose": candidate + struct.pack("<I", 0),
        "propose_filler": filler + struct.pack("<I", 1) + notarized,
        "vote": statement(NOTARIZE, 1, digest) + bytes(64),
        "certified": finalized, "waiting": place,
        "standing": place + struct.pack("<QQ", 2, 1), "fetch": digest,
        "fetched": candidate + b"\1" + notarized, "in_ledger": struct.pack("<Q", 9),
        "inquiry": struct.pack("<Q", 5), "recollect": struct.pack("<Q", 5),
        "answer": struct.pack("<Q", 5) + place * 2 + b"\1" + notarized,
        "recollected": struct.pack("<Q", 5) + place + struct.pack("<QIQ", 2, 1, 2) + digest,
        "placed": body + finalized, "skip_request": b"\3",
    }
    kinds = ["propose", "vote", "certified", "waiting", "standing", "fetch", "fetched",
             "in_ledger", "inquiry", "answer", "recollect", "recollected", "placed", "skip_request"]
    messages = {key: bytes([1, kinds.index(key.removesuffix("_filler"))]) + body
                for key, body in bodies.items()}
    seeds = {**messages, "skip_with_digest": b"\1\1" + statement(SKIP, 1, digest) + bytes(64)}

    def sent(sender, message, time=0):
        return struct.pack("<BH", sender - 1 + 16 * time, len(message)) + message
    seeds["every_kind"] = b"".join(sent(2, one) for one in messages.values())
    return {**seeds, **bft_lives()}


def bft_lives():
    """What happens to an engine, in the short form that the fuzzer reads."""
    propose, vote_notarize, vote_skip, vote_finalize, certify_skip = 0, 1, 2, 3, 5
    payload, liar, stop, read = 16, 4, b"\4", b"\0"

    def made(sender, kind, which=0, slow=0, time=0):
        return bytes([sender - 1 + 4 + 8 * slow + 16 * time, kind, which])

    def leader(epoch, view):
        return 1 + ((view + epoch) * 0x9e3779b97f4a7c15 % 2**64 * 4 >> 64)

    def block(number, epoch, view, parent, slow=0):
        """`number`: which proposal it is, of all that were made."""
        start = b"" if leader(epoch, view) == 1 else made(leader(epoch, view), payload, parent)
        return start + b"".join(made(one, kind, number, slow)
                                for kind in (vote_notarize, vote_finalize) for one in (2, 3))
    one, two, three = (block(i, 0, 1 + i, i) for i in range(3))
    lie = made(liar, propose + payload, 2) + made(liar, propose + 2 * payload, 2)
    both = made(liar, vote_skip) + made(liar, vote_finalize, 2) + made(liar, vote_notarize, 1)
    skips = made(2, vote_skip, 0, time=9) + made(3, vote_skip) + made(liar, certify_skip, 1)
    return {
        "epoch": one + two + three + block(3, 1, 1, 0),
        "slow_host": one + block(1, 0, 2, 1, slow=1) + block(2, 0, 3, 2, slow=1) + read,
        "stops": one + stop + two[:6] + stop + two[6:] + stop + one + two + three,
        "two_proposals": one + two + lie + three[3:] + read, "two_votes": one + two + lie + both,
        "asks_to_be_skipped": made(liar, 135, 3) + one + two + made(liar, certify_skip) + b"\x08",
        "skipped": skips + one + skips + stop + skips + two + read,
    }


WORD, ROOT = bytes([1] * 32), bytes([2] * 32)
HEADER = [WORD, ROOT, ADDRESS, ROOT, ROOT, ROOT, bytes(256), 0, 300, 30000000, 21000, 1700000000,
          b"extra", WORD, bytes(8), 7, ROOT, 0, 0, WORD, ROOT]


def counted(*parts):
    return struct.pack("<I", len(parts)) + b"".join(parts)


def blob(data):
    return struct.pack("<I", len(data)) + data


def node_signature(number):
    return struct.pack("<Q", number) + bytes([number] * 64)


def member_set(*numbers):
    return struct.pack("<Q", 3) + counted(*(
        struct.pack("<Q", one) + bytes([one] * 64) + ADDRESS + blob(b"node:1")
        + struct.pack("<Q", 1) for one in numbers))


CERTIFIED_HEADER = blob(rlp(HEADER)) + counted(node_signature(1), node_signature(2))


def node_message_seeds():
    numbers = [struct.pack("<" + "Q" * i, *range(1, 1 + i)) for i in range(9)]
    word = bytes([9] * 32)
    certificate = numbers[1] + word + counted(node_signature(1), node_signature(3))
    attestation = numbers[1] + word + node_signature(2)
    head = blob(rlp(HEADER)) + blob(b"mark") + b"\1" + certificate
    block = head + counted(blob(b"\xc0"), blob(b""))
    change = CERTIFIED_HEADER + member_set(1, 2)
    piece = numbers[1] + b"\3"
    bodies = [
        ("engine", b"any bytes"), ("transactions", counted(blob(b"\xc0"), blob(b"\2\xc0"))),
        ("attestations", counted(attestation, attestation)), ("certificate", certificate),
        ("blocks_request", numbers[1]), ("blocks_reply", numbers[2] + counted(block, block)),
        ("snapshot_request", b""), ("snapshot_offer", b"\1" + change + blob(b"mark")),
        ("chunk_request", numbers[1] + blob(b"cursor")),
        ("chunk_reply", numbers[1] + blob(b"cursor") + blob(b"next") + blob(b"chunk")),
        ("attestation_again", attestation), ("certificates_request", numbers[1]),
        ("certificates", counted(certificate, certificate)), ("history_request", numbers[2]),
        ("history_reply", numbers[1] + counted(change, change)), ("rules_known", numbers[1]),
        ("pulse", numbers[2] + b"\1" + numbers[1] + counted(numbers[1], numbers[1])),
        ("fault_word", numbers[1] + b"\2" + numbers[1] + node_signature(1)),
        ("arrival_word", numbers[2] + word + bytes(64)),
        ("seal_word", numbers[3] + word + node_signature(1)), ("kept", numbers[1] + blob(b"\7")),
        ("piece_request", piece + numbers[1]), ("piece_reply", piece + numbers[2] + blob(b"piece")),
        ("piece_question", piece + word), ("piece_answer", piece + word),
        ("earlier_request", numbers[2]), ("earlier_reply", numbers[3] + blob(b"blocks")),
        ("journal_word", numbers[8]), ("echo", numbers[1] + b"\1"), ("feed_request", numbers[1]),
        ("feed_reply", numbers[1] + counted(block)), ("read_request", numbers[1]),
        ("read_reply", numbers[2]), ("short_welcome", b""),
        ("short_proposal", numbers[1] + blob(b"before") + blob(b"after")
         + counted(numbers[1], bytes(8)) + counted(blob(b"\xc0")) + word),
        ("missing_request", numbers[1] + counted(bytes(4), b"\7\0\0\0")),
    ]
    seeds = {name: bytes([tag]) + body for tag, (name, body) in enumerate(bodies)}
    many = numbers[2] + struct.pack("<I", 1) + head + struct.pack("<I", 65536)
    return {**seeds, "claims_many_transactions": b"\5" + many, "no_offer": b"\7\0",
            "unknown": bytes([len(bodies)]), "cut": seeds["blocks_reply"][:-9],
            "extra": seeds["pulse"] + b"\0"}


def bundle_seeds():
    def move(*ledgers):
        return b"".join(bytes([one] * 32) + ADDRESS for one in ledgers) + bytes([7] * 64)
    start = blob(b"holdfast/bundle/v1") + struct.pack("<QQ", 1700000000, 1)
    bundle = start + counted(move(1, 2), move(2, 3), move(3, 3))
    path = counted(blob(rlp([b"\x20" + bytes(32), b"v"])))
    continuation = (bytes(32) + struct.pack("<QQ", 4, 6) + bytes(32) + counted(bytes(32))
                    + member_set(1) + bytes(8) + member_set(2)[8:] + counted(bytes(65)))
    mined = struct.pack("<QQQ", 1, 1700000001000, 5)
    genesis = (blob(b"holdfast/genesis/v1") + bytes(24 + 20 + 32) + blob(b"") + counted() + b"\3"
               + bytes(2 + 64 + 1 + 72) + struct.pack("<QQQQQ", 9, 2, 1000, 60000, 6) + bytes(32)
               + member_set(1) + struct.pack("<Q", 6) + blob(b"part") + struct.pack("<Q", 2))
    return {
        "bundle": bundle, "no_moves": start + counted(), "genesis_of_work": genesis,
        "seventeen": start + counted(*[move(1, 1)] * 17),
        "word": member_set(1, 2) + CERTIFIED_HEADER + path + path,
        "word_of_work": member_set() + CERTIFIED_HEADER + path + counted() + bytes(32) + blob(b"m"),
        "change": member_set(1) + b"\0" + CERTIFIED_HEADER + member_set(1, 2),
        "continuation": member_set(1, 2) + b"\1" + continuation,
        "run": blob(b"") + counted(bytes(32) + mined, bytes(32) + mined),
        "fate": bytes(30) + b"\4\4", **linked_lives(),
    }


GENESIS = """{"config": {"chainId": 1337, "londonBlock": 0}, "timestamp": "0x5",
"gasLimit": "30000000", "baseFeePerGas": "0x3b9aca00", "extraData": "0xabcd", "difficulty": "0x1",
"alloc": {"0x70997970C51812dc3A010C7d01b50e0d17dc79C8": {
"balance": 123456789012345678901234567890, "nonce": "0x2", "code": "0x6001",
"storage": {"0x1": "0x02", "0x03": "ff"}}},
"holdfast": {"engine": "raft", "dev": true, "fees": {"elasticity": 4},
"parameters": {"electionTimeoutMs": 500, "heartbeatMs": 100}, "members": [{"id": 1,
"endpoint": "[::1]:30303", "votingKey": "0x%s", "transportKey": "0x%s", "account": "0x%s"}]}}
""" % ("11" * 32, "12" * 32, "13" * 20)


def genesis_seeds():
    return {name: text.encode() for name, text in {
        "whole": GENESIS, "bft": GENESIS.replace("raft", "bft"), "object": "{}", "array": "[]",
        "unknown": GENESIS.replace("londonBlock", "lodnonBlock"),
        "twice": GENESIS.replace('"dev": true', '"dev": true, "dev": true'),
        "float": GENESIS.replace("1337", "1.337e3"), "deep": "[" * 20 + "]" * 20,
        "no_member": GENESIS.replace('"id": 1', '"id": 0'), "cut": GENESIS[:200],
        "escapes": GENESIS.replace('"raft"', '"\\u0072aft"'),
    }.items()}


def proof_seeds():
    key = bytes(32)
    leaf = rlp([b"\x20" + key, b"value"])
    other = rlp([b"\x20" + bytes([1] * 32), b"value"])
    inner = [b"\x3f" + bytes(31), b"v"]
    branch = rlp([b""] * 15 + [[b"\x20", b"v"]] + [b""])

    def proof(*nodes):
        return key + b"".join(struct.pack("<H", len(n)) + n for n in nodes)
    return {
        "leaf": proof(leaf), "absent": proof(other), "branch": proof(branch),
        "two": proof(leaf, other), "extension": proof(rlp([b"\x00\x00", [b""] * 16 + [b"v"]])),
        "short_leaf": proof(rlp(inner)), "no_node": proof(b""), "list": proof(b"\xc0"),
    }


def lanes_seeds():
    def plain(digest, r, s, parity=0):
        return bytes([2 * parity]) + b"".join(n.to_bytes(32, "big") for n in (digest, r, s))

    def made(point, of_generator, of_point, signs=0):
        factors = (point, of_generator, of_point)
        return bytes([1 | signs]) + b"".join(bytes(factor) for factor in factors)
    order = 0xFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFEBAAEDCE6AF48A03BBFD25E8CD0364141
    good = plain(1, R, S)
    return {
        "one": good, "eight": good * 8, "parities": b"".join(plain(1, R, S, p) for p in range(4)),
        "limits": b"".join(plain(z, r, s) for z in (0, order, 2**256 - 1)
                           for r, s in ((R, order - 1), (0, 1), (order, S), (5, 1), (1, order))),
        "many": b"".join(plain(z, R, S) for z in range(70)),
        "equal_points": b"".join(made((1, 0), (small, 0), (1, 0), signs)
                                 for small in range(4) for signs in (0, 8, 32, 40)),
        "lambda": b"".join(made((1, 0), (3, 5), (7, 5), signs) for signs in (4, 16, 64, 84, 126)),
        "high_bits": made((1, 130), (1, 255), (1, 129)) + made((3, 10), (1, 130), (31, 125)),
    }


def source_map_seeds():
    return {name: text.encode() for name, text in {
        "whole": "777:924:0:-:0;;;1567:132;::1:i:1;:::o;::-1:-", "one": "1:2:3:-", "empty": ";;",
        "no_source": "-1:-1:-1:-:0", "six_fields": "1:2:3:-:4:5", "bad_jump": "1:2:3:x",
        "too_large": "4294967296", "letters": "a:b:c",
    }.items()}


def age_seeds():
    """Headers and lists of keys. `whole` was written by `age`, for the example identity."""
    def header(*stanzas, mac="A" * 43):
        return "\n".join(["age-encryption.org/v1", *stanzas, f"--- {mac}", ""]).encode()
    full, share = "A" * 64, "-> X25519 " + "B" * 42 + "A"
    recipient = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj"
    identity = "AGE-SECRET-KEY-1" + "GFPYYSJZ" * 6 + "GFPQ4EGAEX"
    return {
        "one": header(share, "A" * 43), "grease": header("-> x-grease a b", full, full, ""),
        "passphrase": header("-> scrypt AAAAAAAAAAAAAAAAAAAAAA 18", "A" * 43),
        "no_recipient": header(), "not_canonical": header(share, "A" * 42 + "B"),
        "padded": header(share, "AAA="), "no_last_line": header("-> x", full),
        "short_mac": header(share, "A" * 43, mac="AAAA"), "cut": header(share, "A" * 43)[:60],
        "recipients": f"# two\n{recipient}\n\n{recipient}\n".encode(),
        "identity": f"# public key: {recipient}\n{identity}\n".encode(),
        "bad_checksum": recipient.replace("zvk", "zvq").encode(), "no_data": b"age1",
    }


def private_post_seeds():
    """The first byte says what the fuzzer makes of the others: see private_post_fuzz.cpp."""
    former_post = hashlib.blake2b(b"former key post", digest_size=32).digest()
    auditor = bytes.fromhex("33f1c3051959fee0bf7df9202c56c2fcdda4b76d931909da306a83c453bf3462")
    former = bytes([0x55] * 32)

    def key_post(boxes, previous=former_post, height=9):
        return (b"\1\1" + previous + bytes(32) + struct.pack("<QQH", 1, height, boxes)
                + bytes(80 * min(boxes, 5)))

    def payload(content, member=2, size=1024):
        said = struct.pack("<QBI", member, 0, len(content)) + content
        return (bytes(64) + said).ljust(size, b"\0")
    posts = {"key_post": key_post(4) + bytes(138), "many_boxes": key_post(65535) + bytes(138),
             "payload": b"\1\0" + former_post + bytes(1064), "card": b"\1\2" + bytes(164),
             "offer": b"\1\2" + struct.pack("<QQQI64xI32x64x", 2, 1, 48, 2, 1)}
    signed = {"right": key_post(4) + bytes(74), "fewer": key_post(2) + bytes(74),
              "late": key_post(4, height=4) + bytes(74), "other": key_post(4, former) + bytes(74)}
    inside = {
        "right": former + b"\1\0" + auditor, "spare": former + b"\1\0" + auditor + b"\0",
        "no_readers": former + b"\0\0", "twice": former + b"\2\0" + auditor * 2,
        "made_up": bytes(32) + b"\1\0" + auditor, "short": former + b"\1",
    }
    contents = {
        "hello": payload(b"hello"), "full": payload(bytes(947)),
        "longer": payload(bytes(948), size=1088), "not_padded": payload(b"x", size=1025),
        "of_stranger": payload(b"x", member=7), "not_zeros": payload(b"x")[:-1] + b"\1",
    }
    forms = [posts, signed, inside, genesis_seeds(), contents]
    return {f"{form}_{name}": bytes([form]) + data
            for form, seeds in enumerate(forms) for name, data in seeds.items()}


def record_seeds():
    one = struct.pack("<Q", 1)
    manifest = b"holdfast/range/1" + one * 4 + b"\2\3" + bytes(96)
    body = counted(ADDRESS + blob(transaction_seeds()["dynamic_fee"]))
    receipts = counted(b"\2\1" + one + counted(ADDRESS + counted(bytes(32)) + blob(b"data")))
    block = blob(bytes(32) + rlp(HEADER)) + blob(body) + blob(receipts)
    member = member_set(1)[12:]
    changes = {"add": member, "remove": one, "observer": member[:-8] + bytes(8), "promote": one * 2,
               "parameters": one + counted(blob(b"gasLimit") + bytes(32)), "rules": one,
               "administrator": ADDRESS}
    proposals = {name: bytes(64) + bytes([tag]) + change + blob(b"a\nnote") + ADDRESS + one * 2
                 for tag, (name, change) in enumerate(changes.items())}
    adopt = bytes.fromhex("d2b0807a")
    vote = adopt + b"".join(word.to_bytes(32, "big") for word in (8, 9, 96, 65)) + bytes(96)
    report = b"\xff" + one + bytes(3) + one + b"\0" + blob(b"text") * 3 + one
    forms = [{"manifest": manifest}, {"block": block, "block_twice": block * 2}, proposals,
             {"vote": vote}, {"report": report + b"\1", "older_report": report}]
    return {f"{form}_{name}": bytes([form]) + data
            for form, seeds in enumerate(forms) for name, data in seeds.items()}


def segment_seeds():
    """Without signatures and checksums, which the fuzzer adds."""
    one, word, version = struct.pack("<Q", 1), bytes([9] * 32), struct.pack("<I", 1)
    tail = version + word + blob(b"monday") + one + word
    start = tail + one + word * 2
    certificate = one + word + counted(node_signature(1), node_signature(3))
    block = blob(rlp(HEADER)) + blob(b"mark") + b"\1" + certificate + counted(blob(b"\xc0"))
    recovery = word + one * 2 + word + counted(word) + member_set(1, 2) + bytes(12) + counted()
    position = one + word + one + word + (one + word) * 2
    return {
        "empty": start + counted() * 2 + b"\0",
        "block": start + counted(certificate) + counted(block) + b"\0",
        "block_twice": start + counted() + counted(block, block) + b"\0",
        "recovery": start + counted() * 2 + b"\1" + recovery,
        "newer": b"\2" + start[1:], "cursor": tail + position + counted(word + position) + word,
    }


def stored_segment_seeds() -> dict[str, bytes]:
    """Without the checksum, which the fuzzer adds."""
    label = b"holdfast tail 1\n" + blob(b"2027-01.5f0c") + struct.pack("<6Q", 1, 0, 9, 8, 7, 3)
    return {"plain": label + b"\0" + blob(b"abc"), "encrypted": label + b"\1" + blob(b"")}


def recovery_exchange_seeds():
    one, two = struct.pack("<Q", 1), struct.pack("<Q", 2)
    word = bytes([9] * 32)
    attachment = word + one
    block = blob(rlp(HEADER)) + blob(b"mark") + b"\0" + counted(blob(b"\xc0"))
    terms = word + one + two + word + counted() + member_set(1, 2) + bytes(8)
    terms += counted(member_set(3)[12:])
    plan = terms + counted(bytes(65)) + counted() + attachment + b"\1"
    report = b"\0" + one * 2 + word + one + two + b"\1" + attachment * 2
    report += b"\1" + one + blob(b"mark") + b"\0\0\0\1" + counted(word) + blob(b"host:1")
    report += counted(one) + counted(two) + counted(two + blob(b"host:2"))
    messages = {"report": report + b"\0\0\0\0", "request": b"\1" + word + one,
                "other_name": report + b"\1" + word + b"\1" + plan + b"\1\0",
                "part": b"\2" + word + one + blob(b"part")}
    forms = [messages, {"blocks": counted(block, block)},
             {"journals": counted(counted(one + blob(b"record"), two + blob(b"")), counted())},
             {"number": word + b"\0" + counted() + bytes(3),
              "plan": word + b"\1" + plan + counted(block) + b"\1\1\0"}]
    return {f"{form}_{name}": bytes([form]) + data
            for form, seeds in enumerate(forms) for name, data in seeds.items()}


def main():
    subjects = {"rlp": rlp_seeds, "transaction": transaction_seeds, "payload": payload_seeds,
                "header": header_seeds, "receipt": receipt_seeds,
                "certificate": certificate_seeds, "proof": proof_seeds, "jsonrpc": requests,
                "genesis": lambda: genesis_seeds() | engine_geneses(GENESIS),
                "lanes": lanes_seeds, "ethereum_block": ethereum_block_seeds,
                "bft_message": bft_message_seeds, "bundle": bundle_seeds,
                "node_message": node_message_seeds, "source_map": source_map_seeds,
                "age": age_seeds, "private_post": private_post_seeds, "record": record_seeds,
                "segment": segment_seeds, "stored_segment": stored_segment_seeds,
                "recovery_exchange": recovery_exchange_seeds}
    for subject, seeds in subjects.items():
        folder = os.path.join(HERE, "corpus", subject)
        os.makedirs(folder, exist_ok=True)
        for name, data in seeds().items():
            with open(os.path.join(folder, name), "wb") as file:
                file.write(data)


if __name__ == "__main__":
    main()
