"""Seeds for bundle_fuzz.cpp, which make_corpus.py writes."""
import struct


def linked_lives() -> dict[str, bytes]:
    """What happens to the links contract, in the short form that the fuzzer reads."""
    (step_move, step_pass, step_ahead, step_members, step_work, step_send, step_agree, step_begin,
     step_prepare, step_vote, step_finish, step_acknowledge, step_forget, step_cancel,
     step_claim) = range(1, 16)
    here, raft, bft = range(3)
    preparing, held, refused, committed = range(1, 5)
    newest, old, family, spread = b"\xf0", b"\xf1", b"\xf2", b"\xf4"

    def step(kind: int, which: int = 0, by: int = 0, other: int = 0, fate: int = 0,
             gas: int = 0) -> bytes:
        return struct.pack("<BBH", kind + 16 * by + 64 * other, which + 32 * fate, gas)

    def plain(kind: int, which: int, by: int = 0, other: int = 0) -> bytes:
        return step(kind, which, by, other)[:2]

    def bundle(*moves: tuple[int, ...], seconds: int = 200) -> bytes:
        return plain(step_move, seconds, other=len(moves) - 1) + b"".join(
            bytes([source + 4 * target + 16 * asset, giver + 4 * taker + 16 * shift, amount])
            for source, target, asset, giver, taker, shift, amount in moves)
    out, back = (here, raft, here, 0, 1, 0, 9), (raft, here, raft, 1, 2, 0, 5)
    pays = bundle(out, back) + step(step_begin)
    end = plain(step_pass, 250) + step(step_forget)
    commit = step(step_vote, fate=held) + step(step_acknowledge, fate=committed)
    joins = step(step_agree, by=0) + step(step_prepare, by=3, fate=preparing)
    third = bundle((raft, bft, raft, 1, 1, 0, 3), (bft, here, bft, 2, 2, 0, 4), out)
    issue, redeem, describe, approve, send_from = range(5)
    money = 64

    def use(kind: int, asset: int, gas: int = 0) -> bytes:
        return plain(step_send, 128 + 4 * kind + asset) + struct.pack("<BBH", 1, 0, gas)
    sale = use(issue, 0) + bundle((here, raft, 4, 0, 1, 0, 1), (raft, here, 7, 1, 2, 0, 1))
    return {
        "asset_sold": newest + sale + step(step_begin) + use(redeem, 0) + commit + use(describe, 3)
        + commit + end,
        "asset_calls": newest + use(issue, 1, gas=9000) + b"".join(
            use(issue, asset) + use(kind, asset) for kind in range(8) for asset in range(2)),
        "money_allowed": newest + use(approve, money) + use(send_from, money, gas=20_000)
        + use(send_from, money) * 2,
        "asset_page": b"".join(word.to_bytes(32, "big") for word in (2, 64, 1, 7)),
        "commits": newest + pays + commit + end, "commits_by_old_rules": old + pays + commit + end,
        "refused": newest + pays + step(step_vote, fate=refused) + end,
        "cancelled": newest + pays + step(step_cancel) + end,
        "takes_part": newest + bundle(back, out) + joins + step(step_finish, fate=committed) + end,
        "three_ledgers": newest + third + joins + step(step_finish, fate=committed) + step(
            step_acknowledge, other=1, fate=committed) + step(step_claim) + end,
        "token_sent": newest + pays + commit + step(step_send, 2, by=2),
        "family": family + bundle((here, raft, raft, 0, 1, 0, 9), (raft, here, raft, 1, 2, 1, 10))
        + step(step_begin) + commit,
        "family_without_gas": family + bundle((here, raft, raft, 0, 1, 0, 9), *[
            (raft, here, raft, 1, 2, 1, 15)] * 2) + step(step_begin)
        + step(step_vote, fate=held, gas=12_000),
        "spread": spread + bundle((here, raft, here, 1, 1, 0, 9)) + step(step_begin, by=2) + commit,
        "code": spread + bundle((raft, raft, 3, 3, 3, 15, 0), out) + joins,
        "members": newest + step(step_members) * 3 + pays + commit,
        "work": newest + b"".join(step(step_work, 8 * i + 7) + plain(step_pass, 9)
                                  for i in range(6)) + step(step_work, 4),
        "late": newest + pays + plain(step_ahead, 200) + step(step_vote, fate=held) + end,
        "raw_call": newest + b"\0\0" + struct.pack("<H", 4) + b"\1\2\3\4",
    }
