// Checks a file of `holdfast proof` offline, with nothing but the hash of the ledger's genesis.
// What a proof shows, and what it does not: docs/develop/proofs.md.
//
//     const auto checked = holdfast::proof::check(text_of_the_file, "0x...");
//     if (checked.account) std::cout << checked.account->balance << " wei\n";
//     if (!checked) std::cout << checked.problem << "\n";
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace holdfast::proof {

// Addresses, hashes and data are hex with "0x"; amounts are decimal integers, in wei.

struct Account {
    std::string address;
    bool exists = false;  ///< if not, all below is zero
    std::string balance;
    std::uint64_t nonce = 0;
    std::string code_hash, storage_root;
};

struct Slot {
    std::string address, slot;
    std::string value;  ///< 32 bytes; zero also if there is no such slot
};

struct Log {
    std::string address;
    std::vector<std::string> topics;
    std::string data;
};

struct Receipt {
    std::string transaction, from;
    std::string to;  ///< empty: it created a contract
    std::string value;
    std::uint64_t nonce = 0;
    bool succeeded = false;
    std::vector<Log> logs;
};

/// What a false proof would cost. It can be far less than the miners do for as many blocks.
struct Work {
    std::uint64_t blocks_on_top = 0;
    std::string hashes;  ///< a decimal integer
};

struct Checked {
    std::string problem;  ///< what is wrong with the file; empty: it proves the fields below

    // One of the three.
    std::optional<Account> account;
    std::optional<Slot> slot;
    std::optional<Receipt> receipt;

    std::uint64_t block = 0;    ///< as of which this holds
    std::string block_hash;     ///< to compare with another source
    std::uint64_t time_ms = 0;  ///< of the block, since 1970

    /// Only with proof of work. Compare it with the miners' power before you trust the proof.
    std::optional<Work> work = {};

    explicit operator bool() const { return problem.empty(); }
};

/// `file` must be unchanged to the byte; `genesis_hash` is from a trusted source. Thread-safe.
Checked check(std::string_view file, std::string_view genesis_hash);

}  // namespace holdfast::proof
