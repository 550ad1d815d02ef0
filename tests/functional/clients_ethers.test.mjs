// The everyday uses of ethers, at the only node of an idle ledger.
// @run bft hosted
// @engines voting pow
// @covers src/api/ src/mempool
import { describe } from "node:test";
import { ethers_alloc, ethers_tests } from "./clients/ethers.mjs";
import { idle_ledger } from "./clients/idle_ledger.mjs";

describe("ethers", () => ethers_tests(idle_ledger({ nodes: 1, alloc: ethers_alloc })));
