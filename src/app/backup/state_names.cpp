// Execution announces each name before it reads under its hash: see env::StateView.
#include "app/backup/state_names.h"

#include <fstream>

#include "crypto/hash.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/staking/staking.h"
#include "ledger/first_state.h"
#include "ledger/state/journaled_state.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

/// Names that are used again within so many others are written once.
constexpr size_t names_at_once = 1 << 16;

class NotingStore final : public env::StateStore {
  public:
    NotingStore(env::StateStore& store, StateNames& names) : store_(store), names_(names) {}

    void prepare_account(const Address& account) const override { names_.note(account); }
    void prepare_slot(const Address& /*account*/, const Hash32& slot) const override {
        names_.note(slot);
    }
    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        return store_.get(column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        store_.scan(column, from, visit);
    }
    void write(env::Batch batch) override { store_.write(std::move(batch)); }
    void flush() override { store_.flush(); }
    void erase_range(env::Column column, ByteView from, ByteView to) override {
        store_.erase_range(column, from, to);
    }
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        return store_.snapshot();
    }

  private:
    env::StateStore& store_;
    StateNames& names_;
};

class NotingEmptyState final : public ledger::StateSource {
  public:
    explicit NotingEmptyState(StateNames& names) : names_(names) {}

    void prepare_slot(const Address& /*account*/, const Hash32& slot) override {
        names_.note(slot);
    }
    chain::Account account(const Hash32& /*key*/) override { return chain::new_account(); }
    U256 slot(const Hash32& /*account_key*/, const Hash32& /*slot_key*/) override { return {}; }
    Bytes code(const Hash32& /*code_hash*/) override { return {}; }

  private:
    StateNames& names_;
};

}  // namespace

void StateNames::note(const Address& account) {
    accounts_.insert(account);
    if (accounts_.size() == names_at_once) write();
}

void StateNames::note(const Hash32& slot) {
    slots_.insert(slot);
    if (slots_.size() == names_at_once) write();
}

void StateNames::note_first_state(const chain::Genesis& genesis) {
    for (const auto& [address, account] : genesis.alloc) {
        note(address);
        for (const auto& [slot, value] : account.storage) note(slot);
    }
    for (const ledger::NativeContract& native : ledger::native_contracts()) note(native.address);
    NotingEmptyState empty(*this);
    ledger::JournaledState state(empty, {});
    ledger::store_genesis_members(state, genesis.members);
    if (genesis.has_stakes()) ledger::store_genesis_stakes(state, genesis);
    if (genesis.previous) ledger::put_previous_hashes(state, *genesis.previous);
}

// A text that is no name does no harm, so the file's format does not matter.
Status StateNames::note_all_in(const std::filesystem::path& file) {
    constexpr size_t digits_max = 2 * sizeof(Hash32);
    std::ifstream in(file, std::ios::binary);
    if (!in) return fail(storage::errc::cannot_read, file.string());
    for (std::string text; std::getline(in, text, '"');) {
        if (text.starts_with("0x") || text.starts_with("0X")) text.erase(0, 2);
        if (text.empty() || text.size() > digits_max) continue;
        if (const auto address = fixed_from_hex<Address>("0x" + text)) note(*address);
        const std::string padded = "0x" + std::string(digits_max - text.size(), '0') + text;
        if (const auto slot = fixed_from_hex<Hash32>(padded)) note(*slot);
    }
    return in.bad() ? fail(storage::errc::cannot_read, file.string()) : Status();
}

std::optional<Bytes> StateNames::find(env::Column column, ByteView hash) {
    if (!accounts_.empty() || !slots_.empty()) write();
    return store_->get(column, hash);
}

void StateNames::write() {
    env::Batch batch;
    const auto add = [&batch](env::Column column, ByteView name) {
        batch.push_back({column, to_bytes(crypto::keccak256(name).view()), to_bytes(name)});
    };
    for (const Address& account : accounts_) add(env::Column::accounts, account.view());
    for (const Hash32& slot : slots_) add(env::Column::slots, slot.view());
    accounts_.clear();
    slots_.clear();
    store_->write(std::move(batch));
}

std::unique_ptr<env::StateStore> name_recording_store(env::StateStore& store, StateNames& names) {
    return std::make_unique<NotingStore>(store, names);
}

}  // namespace holdfast::app
