// [EIP-4788, EIP-2935, EIP-7685, EIP-6110, EIP-7002, EIP-7251]
#include "ledger/simulate/ethereum_rules.h"

#include "base/check.h"
#include "base/codec.h"
#include "crypto/hash.h"
#include "ethereum/seals.h"
#include "ledger/contracts/block_hashes.h"

namespace holdfast::ledger {
namespace {

using chain::Revision;

constexpr std::string_view forks_key = "ethereum_forks";  // in addition to a ledger's keys

constexpr Address beacon_roots{{0x00, 0x0f, 0x3d, 0xf6, 0xd7, 0x32, 0x80, 0x7e, 0xf1, 0x31,
                                0x9f, 0xb7, 0xb8, 0xbb, 0x85, 0x22, 0xd0, 0xbe, 0xac, 0x02}};
constexpr Address withdrawal_requests{{0x00, 0x00, 0x09, 0x61, 0xef, 0x48, 0x0e, 0xb5, 0x5e, 0x80,
                                       0xd1, 0x9a, 0xd8, 0x35, 0x79, 0xa6, 0x4c, 0x00, 0x70, 0x02}};
constexpr Address consolidation_requests{{0x00, 0x00, 0xbb, 0xdd, 0xc7, 0xce, 0x48,
                                          0x86, 0x42, 0xfb, 0x57, 0x9f, 0x8b, 0x00,
                                          0xf3, 0xa5, 0x90, 0x00, 0x72, 0x51}};

bool has_code(Host& host, const Address& contract) {
    return host.account(contract).code_hash != chain::new_account().code_hash;
}

/// A call without a sender's transaction, and free of charge.
evm::Result call_by_system(JournaledState& state, const Rules& rules, const EvmContext& machine,
                           const Address& contract, ByteView input) {
    constexpr int64_t gas = 30'000'000;
    Address system;
    system.bytes.fill(0xff);
    system.bytes.back() = 0xfe;
    evm::Execution execution =
        begin_execution(state, machine, rules, {.address = system, .gas_price = {}});
    evm::Result result = execution.run({.gas = gas,
                                        .caller = system,
                                        .recipient = contract,
                                        .code_address = contract,
                                        .value = {},
                                        .input = input,
                                        .salt = {}});
    execution.remove_destroyed();
    state.end_transaction();
    return result;
}

void move_dao_money(OverriddenState& state, const BlockContext& context, bool creates_accounts) {
    const std::vector<Address> accounts = dao_accounts();
    JournaledState moved(state, context);
    for (const Address& account : accounts) {
        const U256 balance = moved.account(account).balance;
        moved.take_balance(account, balance);
        moved.add_balance(dao_refunds, balance);
    }
    state.lay(moved);
    for (const Address& account : accounts) state.touch(account, creates_accounts);
    state.touch(dao_refunds, creates_accounts);
}

constexpr size_t word = 32;

/// Reads a dynamic field of the event, whose position and size are fixed.
bool take_field(ByteView data, size_t index, size_t at, size_t size, Bytes& out) {
    const auto number = [&](size_t place) {
        return U256::from_big_endian(data.subspan(place, word)).value_or(U256{});
    };
    if (number(index * word) != U256(at) || number(at) != U256(size)) return false;
    append(out, data.subspan(at + word, size));
    return true;
}

/// All deposits in the logs. Null: a log has another format. [EIP-6110]
std::optional<Bytes> deposits_in(const std::vector<chain::Receipt>& receipts,
                                 const Address& contract) {
    static const Hash32 event =
        crypto::keccak256(view_of("DepositEvent(bytes,bytes,bytes,bytes,bytes)"));
    constexpr size_t event_bytes = 576;
    Bytes deposits;
    for (const chain::Receipt& receipt : receipts)
        for (const chain::Log& log : receipt.logs) {
            if (log.address != contract || log.topics.empty() || log.topics.front() != event)
                continue;
            const bool is_good = log.data.size() == event_bytes &&
                                 take_field(log.data, 0, 160, 48, deposits) &&  // public key
                                 take_field(log.data, 1, 256, 32, deposits) &&  // credentials
                                 take_field(log.data, 2, 320, 8, deposits) &&   // amount
                                 take_field(log.data, 3, 384, 96, deposits) &&  // signature
                                 take_field(log.data, 4, 512, 8, deposits);     // index
            if (!is_good) return std::nullopt;
        }
    return deposits;
}

}  // namespace

std::span<const SystemContract> system_contracts() {
    static const std::array all{
        SystemContract{"BEACON_ROOTS_ADDRESS", beacon_roots, Revision::cancun},
        SystemContract{"CONSOLIDATION_REQUEST_PREDEPLOY_ADDRESS", consolidation_requests,
                       Revision::prague},
        SystemContract{"HISTORY_STORAGE_ADDRESS", block_hashes_address(), Revision::prague},
        SystemContract{"WITHDRAWAL_REQUEST_PREDEPLOY_ADDRESS", withdrawal_requests,
                       Revision::prague}};
    return all;
}

std::optional<ethereum::Forks> forks_in(const env::StateView& view) {
    const auto record = view.get(env::Column::meta, view_of(forks_key));
    return record ? ethereum::decode_forks(*record) : std::nullopt;
}

env::BatchItem record_of(const ethereum::Forks& forks) {
    return {env::Column::meta, to_bytes(forks_key), ethereum::encode_forks(forks)};
}

BlockContext context_of(const ethereum::Forks& forks, const chain::Header& header) {
    return context_of(forks, header, ethereum::proposer_of(header, forks));
}

BlockContext context_of(const ethereum::Forks& forks, const chain::Header& header,
                        const Address& proposer) {
    const ethereum::Fork fork = forks.at(header);
    // In GoQuorum, that account gets only the reward, and the proposer gets the fees.
    const auto named = forks.dialect.client == ethereum::Client::besu
                           ? forks.dialect.at(header.number.value).reward_account
                           : std::nullopt;
    return {.chain_id = forks.chain_id,
            .number = header.number,
            .timestamp = header.timestamp,
            .time_ms = forks.seconds_of(header) * 1000,
            .beneficiary = named.value_or(proposer),
            .gas_limit = header.gas_limit,
            .base_fee = header.base_fee_per_gas,
            // The same instruction returned the difficulty before. [EIP-4399]
            .prev_randao = fork.revision >= Revision::paris
                               ? header.prev_randao
                               : Hash32{header.difficulty.to_big_endian()},
            .blob_base_fee = ethereum::blob_base_fee(header.excess_blob_gas, fork.blobs)};
}

Rules rules_of(const ethereum::Forks& forks, const chain::Header& header) {
    Rules rules;
    // Later rules would read a name in the data of a transaction, which Ethereum does not.
    rules.set = chain::RuleSet{8};
    rules.revision = forks.at(header).revision;
    rules.parameters.code_bytes_max = forks.dialect.at(header.number.value).code_bytes_max;
    return rules;
}

// Its v is 37 or 38, which Ethereum reads as chain id 1.
bool is_private_transaction(const ethereum::Forks& forks, const chain::Transaction& transaction) {
    return forks.dialect.client == ethereum::Client::goquorum && forks.chain_id != 1 &&
           transaction.type == chain::TxType::legacy && transaction.chain_id == 1;
}

// The nonce rises, and the sender pays only for the data. The block does not count that gas, and
// the public receipt always shows success. [GoQuorum core/state_transition.go]
std::expected<Applied, Refusal> apply_imported(JournaledState& state,
                                               const chain::RecoveredTransaction& recovered,
                                               uint64_t gas_left, const ethereum::Forks& forks,
                                               const Rules& rules, const EvmContext& machine) {
    const chain::Transaction& transaction = recovered.transaction;
    if (!is_private_transaction(forks, transaction))
        return apply_transaction(state, recovered, gas_left, rules, machine);
    const chain::Account sender = state.account(recovered.sender);
    const auto fee =
        checked_mul(transaction.max_fee_per_gas, chain::intrinsic_gas(transaction, rules.revision));
    if (sender.nonce != transaction.nonce)
        return std::unexpected(Refusal{
            {sender.nonce > transaction.nonce ? errc::nonce_too_low : errc::nonce_too_high, {}}});
    if (!fee || *fee > sender.balance)
        return std::unexpected(Refusal{{errc::insufficient_funds, {}}});
    if (machine.tracer != nullptr) {
        const Address to = transaction.to.value_or(Address{});
        machine.tracer->begin_transaction(state);
        machine.tracer->begin_call({.caller = recovered.sender,
                                    .recipient = to,
                                    .code_address = to,
                                    .value = {},
                                    .input = transaction.data,
                                    .salt = {}});
        machine.tracer->end_call({.exit = evm::Exit::stop});
    }
    state.set_nonce(recovered.sender, transaction.nonce + 1);
    state.take_balance(recovered.sender, *fee);
    state.add_balance(state.block().beneficiary, *fee);
    return Applied{.success = true, .gas_used = 0, .burnt = {}, .logs = state.end_transaction()};
}

void begin_ethereum_block(OverriddenState& state, const ethereum::Forks& forks,
                          const chain::Header& header, const EvmContext& machine) {
    const Rules rules = rules_of(forks, header);
    const BlockContext context = context_of(forks, header, header.beneficiary);
    if (forks.dao_fork == header.number.value)
        move_dao_money(state, context, rules.revision < Revision::spurious_dragon);
    JournaledState first(state, context);
    if (rules.revision >= Revision::cancun && has_code(first, beacon_roots))
        call_by_system(first, rules, machine, beacon_roots, header.parent_beacon_block_root.view());
    if (rules.revision >= Revision::prague && has_code(first, block_hashes_address()))
        call_by_system(first, rules, machine, block_hashes_address(), header.parent_hash.view());
    state.lay(first);
}

std::optional<std::vector<Bytes>> requests_of_block(JournaledState& state,
                                                    const std::vector<chain::Receipt>& receipts,
                                                    const ethereum::Forks& forks,
                                                    const Rules& rules, const EvmContext& machine) {
    std::vector<Bytes> all;
    if (rules.revision < Revision::prague || !forks.dialect.has_system_contracts) return all;
    const auto deposits = deposits_in(receipts, forks.deposit_contract);
    if (!deposits) return std::nullopt;
    const auto add = [&all](uint8_t type, const Bytes& requests) {
        if (requests.empty()) return;
        append(all.emplace_back(Bytes{type}), requests);
    };
    add(0, *deposits);
    uint8_t type = 1;
    for (const Address& contract : {withdrawal_requests, consolidation_requests}) {
        if (!has_code(state, contract)) return std::nullopt;
        const evm::Result result = call_by_system(state, rules, machine, contract, {});
        if (!result.success()) return std::nullopt;
        add(type++, result.output);
    }
    return all;
}

Hash32 requests_hash(const std::vector<Bytes>& requests, const Rules& rules) {
    if (rules.revision < Revision::prague) return {};
    Bytes hashes;
    for (const Bytes& request : requests) append(hashes, crypto::sha256(request).view());
    return crypto::sha256(hashes);
}

U256 block_reward(Revision revision) {
    const U256 ether = 1'000'000'000'000'000'000;
    return ether * U256(revision < Revision::byzantium        ? 5
                        : revision < Revision::constantinople ? 3
                        : revision < Revision::paris          ? 2
                                                              : 0);
}

// The DAO, its children, and the accounts with their surplus. [EIP-779]

namespace {

constexpr std::string_view digits =
    "005f5cee7a43331d5a3d3eec71305925a62f34b60101f3be8ebb4bbd39a2e3b9a3639d4259832fd9"
    "057b56736d32b86616a10f619859c6cd6f59092a06706dd3f2c9abf0a21ddcc6941d9b86f0596936"
    "0737a6b837f97f46ebade41b9bc3e1c509c85c5307f5c1e1bc2c93e0402f23341973a0e043f7bf8a"
    "0e0da70933f4c7849fc0d203f5d1d43b9ae4532d0ff30d6de14a8224aa97b78aea5388d1c51c1f00"
    "12e626b0eebfe86a56d633b9864e389b45dcb2601591fc0f688c81fbeb17f5426a162a7024d430c2"
    "17802f43a0137c506ba92291391a8a8f207f487d1975bd06d486162d5dc297798dfc41edd5d160a7"
    "1ca6abd14d30affe533b24d7a21bff4c2d5e1f3b1cba23d343a983e9b5cfd19496b9a9701ada385f"
    "200450f06520bdd6c527622a273333384d870efb21c7fdb9ed8d291d79ffd82eb2c4356ec0d81241"
    "23b75c2f6791eef49c69684db4c6c1f93bf49a5024c4d950dfd4dd1902bbed3508144a54542bba94"
    "253488078a4edf4d6f42f113d1e62836a942cf1a27b137a85656544b1ccb5a0f2e561a5703c6a68f"
    "2a5ed960395e2a49b1c758cef4aa15213cfd874c2b3455ec7fedf16e646268bf88846bd7a2319bb2"
    "2c19c7f9ae8b751e37aeb2d93a699722395ae18f304a554a310c7e546dfe434669c62820b7d83490"
    "319f70bab6845585f412ec7724b744fec6095c8535a051a0010aba705c9008d7a7eff6fb88f6ea7b"
    "3ba4d81db016dc2890c81f3acec2454bff5aada53c02a7bc0391e86d91b7d144e61c2c01a25a79c5"
    "40b803a9abce16f50f36a77ba41180eb90023925440c59b325d2997a134c2c7c60a8c61611212bad"
    "4486a3d68fac6967006d7a517b889fd3f98c102b4613f3bca5c44ea06337a9e439fbc6d42e501d0a"
    "47e7aa56d6bdf3f36be34619660de61275420af84863226780fe7c0356454236d3b1c8792785748d"
    "492ea3bb0f3315521c31f273e565b868fc090f174cb31628079fb14e4bc3cd5e30c2f7489b00960c"
    "4deb0033bb26bc534b197e61d19e0733e56797844fa802324e929786dbda3b8820dc7834e9134a2a"
    "4fd6ace747f06ece9c49699c7cabc62d02211f7551e0ddd9998364a2eb38588679f0d2c42653e4a6"
    "52c5317c848ba20c7504cb2c8052abd1fde29d03542a9515200d14b68e934e9830d91645a980dd7a"
    "5524c55fb03cf21f549444ccbecb664d0acad706579a80d909f346fbfb1189493f521d7f48d52238"
    "58b95c9a9d5d26825e70a82b6adb139d3fd829eb5c6e67ccd5849c0d29219c4f95f1a7a93b3f5dc5"
    "5c8536898fbb74fc7445814902fd08422eac56d05d2b2e6fcbe3b11d26b525e085ff818dae332479"
    "5dc28b15dffed94048d73806ce4b7a4612a1d48f5f9f3392e9f62f63b8eac0beb55541fc8627f42c"
    "6131c42fa982e56929107413a9d526fd994055606231b6d0d5e77fe001c2a460bd9584fee60d409b"
    "627a0a960c079c21c34f7612d5d230e01b4ad4c763ed5a272de2f6d968408b4acb9024f4cc208ebf"
    "6966ab0d485353095148a2155858910e0965b6f96b0c4d41ba9ab8d8cfb5d379c69a612f2ced8ecb"
    "6d87578288b6cb5549d5076a207456a1f6a63dc06f6704e5a10332af6672e50b3d9754dc460dfa4d"
    "7602b46df5390e432ef1c307d4f2c9ff6d65cc97779543a0491a837ca36ce8c635d6154e3c4911a6"
    "77ca7b50b6cd7e2f3fa008e24ab793fd56cb15f6782495b7b3355efb2833d56ecb34dc22ad7dfcc4"
    "807640a13483f8ac783c557fcdf27be11ea4ac7a8163e7fb499e90f8544ea62bbf80d21cd26d9efd"
    "84ef4b2357079cd7a7c69fd7a37cd0609a67910686af3e9626fce1957c82e88cbf04ddf3a2ed7915"
    "8d9edb3054ce5c5774a420ac37ebae0ac02343c6914d1b8b43e92723e64fd0a06f5bdb8dd9b10c79"
    "97f43a37f595ab5dd318fb46e7a155eae057317a9aa008f65de0b923a2a4f02012ad034a5e2e2192"
    "9c15b54878ba618f494b38f0ae7443db6af648ba9c50426be05db97f5d64fc54bf89eff947f0a321"
    "9da397b9e80755301a3b32173283a91c0ef6c87e9ea779f907f0b315b364b0cfc39a0fde5b02a416"
    "9f27daea7aca0aa0446220b98d028715e3bc803d9fcd2deaff372a39cc679d5c5e4de7bafb0b1339"
    "a2f1ccba9395d7fcb155bba8bc92db9bafaeade7a3acf3a1e16b1d7c315e23510fdd7847b48234f6"
    "a5dc5acd6a7968a4554d89d65e59b7fd3bff0f90a82f360a8d3455c5c41366975bde739c37bfeb8a"
    "ac1ecab32727358dba8962a0f3b261731aad9723accc230e8a6e5be9160b8cdf2864dd2a001c28b6"
    "acd87e28b0c9d1254e868b81cba4cc20d9a32225adf80daec7ba8dcf15392f1ac611fff65d94f880"
    "aeeb8ff27288bdabc0fa5ebb731b6f409507516cb136707642a4ea12fb4bae820f03d2562ebff487"
    "b2c6f0dfbb716ac562e2d85d6cb2f8d5ee87603eb3fb0e5aba0e20e5c49d252dfd30e102b171a425"
    "b52042c8ca3f8aa246fa79c3feaa3d959347c0abb9637156d330c0d605a791f1c31ba5890582fe1c"
    "bb9bc244d798123fde783fcc1c72d3bb8c189413bc07118b9ac290e4622f5e77a0853539789effbe"
    "bcf899e6c7d9d5a215ab1e3444c86806fa854c76be8539bfe837b67d1282b2b1d61c3f723966f049"
    "c4bbd073882dd2add2424cf47d35213405b01324ca544e5c4687d109611d0f8f928b53a25af72448"
    "cbb9d3703e651b0d496cdefb8b92c25aeb2171f7cc34673c6c40e791051898567a1222daf90be287"
    "ceaeb481747ca6c540a000c1f3641f8cef161fa7d131637d5275fd1a68a3200f4ad25c71a2a9522e"
    "d164b088bd9108b60d0ca3751da4bceb207b0782d1ac8b1ef1b69ff51d1d401a476e7e612414f091"
    "d343b217de44030afaa275f54d31a9317c7f441ed4fe7bc31cedb7bfb8a345f31e668033056b2728"
    "d9aef3a1e38a39c16b31d1ace71bca8ef58d315bda2fef9e4a3230988ff17df2165440f37e8b1708"
    "dbe9b615a3ae8709af8b93336ce9b477e4ac0940e308bd1ac5fda103967359b2712dd89deffb7973"
    "e4ae1efdfc53b73893af49113d8694a057b9c0d1ec8e57756626fdc07c63ad2eafbd28d08e7b0ca5"
    "ecd135fa4f61a655311e86238c92adcd779555d2f0b1aa0eb660754448a7937c022e30aa692fe0c5"
    "f1385fb24aad0cd7432824085e42aff90886fef5f14c14075d6c4ed84b86798af0956deef67365b5"
    "f4c64518ea10f995918a454158c6b61407ea345cfe24cdd8648121a43a7c86d289be4dd2951ed49f";

}  // namespace

std::vector<Address> dao_accounts() {
    const auto bytes = from_hex(digits);
    CHECK(bytes && bytes->size() % Address::size_bytes == 0, "the table above has whole addresses");
    std::vector<Address> accounts;
    for (ByteView rest = *bytes; !rest.empty(); rest = rest.subspan(Address::size_bytes))
        accounts.push_back(*Address::from(rest.first(Address::size_bytes)));
    return accounts;
}

}  // namespace holdfast::ledger
