"""Seeds in JSON, which make_corpus.py writes. They have the optional fields: json_mutator.h changes
and removes fields, but does not invent their names."""
import json

WORD = "0x" + "11" * 32
CALL = {"from": "$payer", "to": "$teller", "gas": "0x30000", "value": "0x1", "input": "0x01",
        "maxFeePerGas": "0xfffffffff", "maxPriorityFeePerGas": "0x1",
        "accessList": [{"address": "$teller", "storageKeys": [WORD]}]}
STATE = {"$payer": {"balance": "0xffffffffffffffffff", "nonce": "0x9"},
         "$rich": {"state": {WORD: WORD}},
         # Stores, hashes, logs, calls a precompiled contract, creates, and destroys itself.
         "$teller": {"code": "0x60015f5560205f2060205fa160205f60205f5f60045af160015f5ff0ff",
                     "stateDiff": {WORD: WORD}}}
BLOCK = {"number": "0x10", "time": "0x70000000", "gasLimit": "0x100000", "feeRecipient": "$rich",
         "prevRandao": WORD, "baseFeePerGas": "0x9", "blobBaseFee": "0x1"}
TRACERS = {"callTracer": {"withLog": True, "onlyTopCall": False},
           "flatCallTracer": {"convertParityErrors": True, "includePrecompiles": True},
           "prestateTracer": {"diffMode": True, "disableCode": False},
           "erc7562Tracer": {"withLog": True}, "4byteTracer": {}}


def requests() -> dict[str, bytes]:
    def request(method: str, *params: object) -> bytes:
        return json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params}).encode()

    def trace(**options: object) -> bytes:
        return request("debug_traceCall", CALL, "$block",
                       options | {"stateOverrides": STATE, "blockOverrides": BLOCK})
    authorization = {"chainId": "0x0", "address": "$teller", "nonce": "0x0", "yParity": "0x0",
                     "r": "0x1", "s": "0x1"}
    creation = {"from": "$payer", "gas": "0x30000", "gasPrice": "0xfffffffff",
                "data": "0x60015f5560015ff3"}
    blocks = [{"blockOverrides": BLOCK, "stateOverrides": STATE,
               "calls": [CALL | {"nonce": "0x9"}, creation]}, {"calls": [CALL]}]
    return {
        **{method: request(method, CALL, {"blockHash": "$block_hash"}, STATE, BLOCK)
           for method in ("eth_call", "eth_estimateGas", "eth_createAccessList")},
        "fill": request("eth_fillTransaction", CALL | {"authorizationList": [authorization]}),
        "simulate": request("eth_simulateV1", {
            "blockStateCalls": blocks, "validation": False, "traceTransfers": True,
            "returnFullTransactions": True}, "latest"),
        "trace_steps": trace(enableMemory=True, enableReturnData=True, limit=9999),
        "trace_calls": trace(tracer="muxTracer", tracerConfig=TRACERS),
        "trace_many": request("trace_callMany",
                              [[call, ["trace", "stateDiff"]] for call in (CALL, creation)]),
        "trace_filter": request("trace_filter", {
            "fromBlock": "0x1", "toBlock": "0x4", "fromAddress": ["$payer"],
            "toAddress": ["$teller"], "mode": "union", "after": 1, "count": 2}),
        "route_find": b"GET /console/find?q=%20$tx&lang=zh",
        "route_send": b'POST /v1/transactions {"raw":"$signed","wait":true}',
    }


def engine_geneses(plain: str) -> dict[str, bytes]:
    """The genesis `plain` with the settings of each engine that has any."""
    engines = {
        "bft": {"policy": "dpos", "epochBlocks": 8, "deltaMs": 150, "evidenceEpochsMax": 8,
                "committeeMax": 21, "stakeMin": "0x10", "stakePerWeight": "0x10",
                "unbondingEpochs": 16, "blockReward": "0x1", "slashPerMille": 50,
                "accuserPerMille": 1, "missedPerMille": 900, "jailEpochs": 4, "guiltsMax": 2},
        "pow": {"hashes": 12000, "hashesMin": 6000, "intervalMs": 200, "halfLifeMs": 12000,
                "finalDepth": 8, "blockReward": "0x1"},
        "hosted": {"ledger": WORD, "inbox": WORD[:42]}}
    seeds = {}
    for engine, settings in engines.items():
        genesis = json.loads(plain)
        for account in genesis["alloc"].values():
            account["balance"] = hex(account["balance"])  # the mutator rounds large numbers
        genesis["holdfast"] |= {"rules": 8, "engine": engine, engine: settings}
        seeds[f"{engine}_settings"] = json.dumps(genesis).encode()
    return seeds
