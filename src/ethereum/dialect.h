// How a consortium's network differs from Ethereum: who may add a block, who is paid for it, and
// how large contracts may be. Each client has its own answers.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "base/codec.h"
#include "base/u256.h"
#include "chain/revision.h"

namespace holdfast::ethereum {

/// The program that made the chain. These numbers are stored, and so are those of `Engine`.
enum class Client : uint8_t { geth, goquorum, besu };
/// `work`: Ethereum's own rules, before and after the merge.
enum class Engine : uint8_t { work, clique, istanbul, qbft, ibft2, raft };

std::string_view to_string(Client client);
std::optional<Client> client_from(std::string_view name);
std::string_view to_string(Engine engine);

/// The settings in force from one block on.
struct Stage {
    uint64_t since = 0;
    Engine engine = Engine::work;
    uint64_t epoch_blocks = 30'000;  ///< each multiple clears the open votes
    uint64_t code_bytes_max = chain::code_bytes_usual;
    U256 reward;                            ///< for a block; proof of work and Raft have fixed ones
    std::optional<Address> reward_account;  ///< null: the block's proposer
    std::optional<Address> validator_contract;  ///< null: the validators vote in headers
    std::vector<Address> validators;  ///< they replace the others at `since`, if there are any
    bool operator==(const Stage&) const = default;
};

struct Dialect {
    Client client = Client::geth;
    std::vector<Stage> stages{Stage{}};  ///< ascending, from block 0 on
    bool has_fixed_base_fee = false;     ///< then the value in a header is not checked
    bool has_system_contracts = true;    ///< for requests to validators [EIP-7685]
    /// With Clique: the total difficulty at which the chain changes to proof of stake.
    std::optional<U256> merge_difficulty;

    [[nodiscard]] const Stage& at(uint64_t number) const;
    [[nodiscard]] bool counts_nanoseconds() const { return stages.front().engine == Engine::raft; }
    /// Whether both treat the blocks up to `number` alike.
    [[nodiscard]] bool agrees_up_to(uint64_t number, Dialect other) const;
    bool operator==(const Dialect&) const = default;
};

inline constexpr size_t stages_max = 4'096;
inline constexpr size_t validators_max = 1'024;

void write_dialect(ByteWriter& out, const Dialect& dialect);
Dialect read_dialect(ByteReader& in);

}  // namespace holdfast::ethereum
