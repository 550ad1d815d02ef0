// The everyday uses of viem, at one node of an idle ledger.
// @run bft raft paxos pow hosted
// @covers src/
import { describe } from "node:test";
import { idle_ledger } from "./clients/idle_ledger.mjs";
import { viem_alloc, viem_tests } from "./clients/viem.mjs";

describe("viem", () => viem_tests(idle_ledger({ alloc: viem_alloc })));
