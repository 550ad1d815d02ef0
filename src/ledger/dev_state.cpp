// Sets accounts, and stores what was set.
#include "ledger/dev_state.h"

#include "base/codec.h"
#include "crypto/hash.h"
#include "ledger/ledger_view.h"
#include "ledger/state/live_state.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

using env::Column;

constexpr size_t count_max = 1 << 24;
constexpr size_t code_bytes_max = 1 << 24;

void put_account(ByteWriter& out, const AccountOverride& account) {
    out(account.address, account.balance, account.nonce);
    out.boolean(account.code.has_value());
    if (account.code) out.bytes(*account.code);
    out.list(account.slots, count_max);
}

AccountOverride take_account(ByteReader& in) {
    AccountOverride account{.address = in.fixed<Address>()};
    in(account.balance, account.nonce);
    if (in.boolean()) account.code = in.bytes_copy(code_bytes_max);
    const size_t slots = in.count(count_max);
    for (size_t i = 0; i < slots && !in.failed(); ++i) {
        const auto slot = in.fixed<Hash32>();
        account.slots[slot] = in.read<U256>();
    }
    return account;
}

/// The same ledger, with the changes on top.
class WithGiven final : public env::StateView {
  public:
    WithGiven(std::shared_ptr<const env::StateView> view, const std::vector<AccountOverride>& given)
        : view_(std::move(view)) {
        const Height head = LedgerView(view_).head();
        PastState truth(*view_, head, head);
        JournaledState state(truth, {});
        give(state, given);
        UndoRecorder undo;
        const auto put = [&](Column column, Bytes key, std::optional<Bytes> value) {
            if (head.value > 0)
                undo.add(column, key, value_after(*view_, column, key, head.previous(), head));
            now_[{column, std::move(key)}] = std::move(value);
        };
        // Any order: they go into a map.
        for (const auto& [address, entry] : state.accounts())
            put(Column::accounts, to_bytes(entry.key.view()), stored_form(entry.now));
        for (const auto& [address, slots] : state.slots())
            for (const auto& [slot, entry] : slots)
                put(Column::slots,
                    keys::joined(crypto::keccak256(address.view()).view(), entry.hashed_key.view()),
                    stored_form(entry.now));
        for (const auto& [hash, code] : state.new_code())
            now_[{Column::code, to_bytes(hash.view())}] = code;
        keep_past(undo, head);
    }

    void prepare_account(const Address& account) const override { view_->prepare_account(account); }
    void prepare_slot(const Address& account, const Hash32& slot) const override {
        view_->prepare_slot(account, slot);
    }
    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override {
        const auto found = now_.find({column, to_bytes(key)});
        return found != now_.end() ? found->second : view_->get(column, key);
    }
    /// Only for blocks and tries, which the changes do not affect.
    void scan(Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        view_->scan(column, from, visit);
    }

  private:
    /// For reads of the state before the head: adds the old values to the head's undo records.
    void keep_past(UndoRecorder& undo, Height head) {
        env::Batch records;
        undo.finish(head, records);
        for (env::BatchItem& record : records) {
            const bool is_index = record.key.back() >= undo_shards;
            if (is_index) continue;
            Bytes all = view_->get(record.column, record.key).value_or(Bytes{});
            append(all, *record.value);
            now_[{record.column, std::move(record.key)}] = std::move(all);
        }
    }

    std::shared_ptr<const env::StateView> view_;
    std::map<std::pair<Column, Bytes>, std::optional<Bytes>> now_;
};

}  // namespace

void give(JournaledState& state, const std::vector<AccountOverride>& accounts) {
    for (const AccountOverride& given : accounts) {
        const Address& address = given.address;
        if (given.balance) {
            state.take_balance(address, U256(state.account(address).balance));
            state.add_balance(address, *given.balance);
        }
        if (given.nonce) state.set_nonce(address, *given.nonce);
        if (given.code) state.set_code(address, *given.code);
        for (const auto& [slot, value] : given.slots) state.set_storage(address, slot, value);
        // Empty accounts are deleted, and the storage would have no account. [EIP-161]
        const chain::Account& account = state.account(address);
        const bool has_storage =
            state.slots().contains(address) || account.storage_root != chain::empty_trie_root();
        if (has_storage && account.is_empty()) state.set_nonce(address, 1);
    }
    state.end_transaction();
}

void give(chain::Header& header, const BlockOverride& block) {
    header.gas_limit = block.gas_limit.value_or(header.gas_limit);
    header.base_fee_per_gas = block.base_fee.value_or(header.base_fee_per_gas);
    header.prev_randao = block.prev_randao.value_or(header.prev_randao);
}

void put_dev_overrides(env::Batch& batch, Height height,
                       const std::vector<AccountOverride>& accounts) {
    if (accounts.empty()) return;
    ByteWriter out;
    out.count(accounts.size());
    for (const AccountOverride& account : accounts) put_account(out, account);
    batch.push_back({Column::blocks, keys::block_part(keys::BlockPart::given, height), out.take()});
}

std::vector<AccountOverride> overrides_at(const env::StateView& view, Height height) {
    const auto record = view.get(Column::blocks, keys::block_part(keys::BlockPart::given, height));
    std::vector<AccountOverride> accounts;
    if (!record) return accounts;
    ByteReader in(*record);
    const size_t count = in.count(count_max);
    for (size_t i = 0; i < count && !in.failed(); ++i) accounts.push_back(take_account(in));
    return accounts;
}

std::vector<AccountOverride> set_after(const env::StateView& view, Height height, Height head) {
    if (height >= head) return {};
    return overrides_at(view, height.next());
}

std::shared_ptr<const env::StateView> with_dev_overrides(
    std::shared_ptr<const env::StateView> view, const std::vector<AccountOverride>& accounts) {
    if (accounts.empty()) return view;
    return std::make_shared<WithGiven>(std::move(view), accounts);
}

}  // namespace holdfast::ledger
