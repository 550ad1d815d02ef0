// L-CV, L-NN: after every block, balances and what was burnt add up to what was issued, no account
// spends more than it has, and each node's store holds exactly what the model computes.
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "chain/account.h"
#include "crypto/hash.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/contracts/used_names.h"
#include "ledger/history/block_records.h"
#include "ledger/ledger_view.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "sim/check/checkers.h"
#include "sim/plan/contracts.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t whole_scan_every_blocks = 50;

class Conservation final : public Checker {
  public:
    explicit Conservation(const Models& models)
        : stage_(models.stage),
          chain_(models.branches ? models.branches->chain() : models.chain),
          interpreter_(models.branches ? models.branches->interpreter() : models.interpreter),
          branches_(models.branches) {}
    [[nodiscard]] std::string_view name() const override { return "conservation"; }

    void on_block(NodeId node, const ledger::Executed& executed) override;
    /// The state must be as if the blocks had never been there.
    void on_rolled_back(NodeId node, const ledger::RolledBack& /*taken*/) override {
        const env::StateStore* store = stage_.view(node).store;
        if (store == nullptr) return;
        follow(*store);
        scan(node, *store);
    }
    void at_end() override {
        for (const NodeId node : stage_.nodes()) {
            const env::StateStore* store = stage_.view(node).store;
            if (store == nullptr || !stage_.view(node).up) continue;
            follow(*store);
            scan(node, *store);
        }
    }

  private:
    /// Continues to the newest block; if nodes have different ones, to that of this store.
    void follow(const env::StateStore& store) {
        if (branches_) branches_->switch_to(store);
        interpreter_->advance();
        violated_all(interpreter_->take_problems());
    }
    void scan(NodeId node, const env::StateStore& store);
    const Bytes& key_of(const Address& account);
    void compare(NodeId node, Height height, const Address& account,
                 const std::optional<Bytes>& stored);
    /// What the contract that clients call has in its storage.
    void compare_pages(NodeId node, Height height, const env::StateStore& store);
    void compare_slate(NodeId node, Height height, const env::StateStore& store);
    void compare_names(NodeId node, Height height, const env::StateStore& store);

    const RunView& stage_;
    std::shared_ptr<const Chain> chain_;
    std::shared_ptr<Interpreter> interpreter_;
    std::shared_ptr<Branches> branches_;
    std::unordered_map<Address, Bytes> keys_;
};

const Bytes& Conservation::key_of(const Address& account) {
    auto [place, fresh] = keys_.try_emplace(account);
    if (fresh) place->second = to_bytes(crypto::keccak256(account.view()).view());
    return place->second;
}

void Conservation::compare(NodeId node, Height height, const Address& account,
                           const std::optional<Bytes>& stored) {
    const Interpreter::State expected = interpreter_->state(account, height);
    chain::Account found;
    if (stored) {
        const auto decoded = chain::decode_account(*stored);
        if (!decoded)
            return violated(
                fmt::format("node {} holds no account at {}", node, to_hex(account.view())));
        found = *decoded;
    }
    if (found.balance == expected.balance && found.nonce == expected.nonce) return;
    violated(fmt::format("after block {} node {} has balance {} and nonce {} at {}, not {} and {}",
                         height, node, found.balance.to_decimal(), found.nonce,
                         to_hex(account.view()), expected.balance.to_decimal(), expected.nonce));
}

void Conservation::compare_pages(NodeId node, Height height, const env::StateStore& store) {
    const Interpreter::Pages& expected = interpreter_->pages(height);
    Interpreter::Pages found{};
    size_t others = 0;
    store.scan(env::Column::slots, key_of(book_address()), [&](ByteView key, ByteView value) {
        if (!text_of(key).starts_with(text_of(key_of(book_address())))) return false;
        const ByteView slot = key.subspan(Hash32::size_bytes);
        uint64_t page = 1;
        while (page <= book_pages && !equal(slot, crypto::keccak256(book_call(page)).view()))
            ++page;
        if (page > book_pages)
            ++others;
        else
            found.at(page) = U256::from_big_endian(value).value_or(U256{}).low64();
        return true;
    });
    if (found == expected && others == 0) return;
    violated(
        fmt::format("after block {} node {} has {} on the pages of the book and {} other "
                    "slots, not {} and none",
                    height, node, found, others, expected));
}

// A cleared slot has no record, and the contract that destroyed itself has none either.
void Conservation::compare_slate(NodeId node, Height height, const env::StateStore& store) {
    if (stage_.plan().slate_percent == 0) return;
    std::set<Bytes> expected, found;
    for (uint64_t page = 1; page <= book_pages; ++page) {
        if ((interpreter_->slate(height) >> page & 1) == 0) continue;
        Bytes key = key_of(slate_address());
        append(key, crypto::keccak256(book_call(page)).view());
        expected.insert(std::move(key));
    }
    for (const Address& owner : {slate_address(), slate_child()})
        store.scan(env::Column::slots, key_of(owner), [&](ByteView key, ByteView /*value*/) {
            if (!text_of(key).starts_with(text_of(key_of(owner)))) return false;
            found.insert(to_bytes(key));
            return true;
        });
    if (found != expected)
        violated(
            fmt::format("after block {} node {} has {} slots of the slate and its contract, "
                        "which are not the {} that the calls have set",
                        height, node, found.size(), expected.size()));
}

// Each used name has a slot with its block, and there are no others: also after a snapshot, and
// after blocks were rolled back.
void Conservation::compare_names(NodeId node, Height height, const env::StateStore& store) {
    const Bytes& owner = key_of(ledger::names_address());
    std::map<Bytes, Height> expected, found;
    for (const auto& [used, block] : interpreter_->used_names()) {
        if (block > height) continue;
        Bytes key = owner;
        append(key, crypto::keccak256(ledger::name_slot(used.first, used.second).view()).view());
        expected.emplace(std::move(key), block);
    }
    store.scan(env::Column::slots, owner, [&](ByteView key, ByteView value) {
        if (!text_of(key).starts_with(text_of(owner))) return false;
        const auto use = ledger::name_use_in(U256::from_big_endian(value).value_or(U256{}));
        found.emplace(to_bytes(key), use ? use->block : Height{});
        return true;
    });
    if (found != expected)
        violated(fmt::format(
            "after block {} node {} has {} used names, which are not the {} that have succeeded",
            height, node, found.size(), expected.size()));
}

void Conservation::on_block(NodeId node, const ledger::Executed& executed) {
    const env::StateStore* store = stage_.view(node).store;
    if (store == nullptr) return;
    follow(*store);
    const Height height = executed.block.header.number;
    const bool comparable = height <= interpreter_->at() &&
                            chain_->at(height)->hash == executed.block.hash &&
                            ledger::reader_at_head(*store).head() == height;
    if (!comparable) return;
    for (const Address& account : interpreter_->touched(height))
        compare(node, height, account, store->get(env::Column::accounts, key_of(account)));
    if (interpreter_->pages(height) != interpreter_->pages(height.previous()))
        compare_pages(node, height, *store);
    if (interpreter_->slate(height) != interpreter_->slate(height.previous()))
        compare_slate(node, height, *store);
    if (height.value % whole_scan_every_blocks == 0) scan(node, *store);
}

void Conservation::scan(NodeId node, const env::StateStore& store) {
    const Height head = ledger::reader_at_head(store).head();
    if (head > interpreter_->at()) return;
    std::map<Bytes, Address> known;
    for (const Address& account : interpreter_->accounts()) known.emplace(key_of(account), account);
    const Address hashes = ledger::block_hashes_address();
    std::optional<U256> sum = U256{};
    store.scan(env::Column::accounts, {}, [&](ByteView key, ByteView value) {
        const auto place = known.find(to_bytes(key));
        const auto account = chain::decode_account(value);
        if (account && sum) sum = checked_add(*sum, account->balance);
        if (place == known.end()) {
            // One has the hashes of past blocks, without money.
            const bool is_known = equal(key, crypto::keccak256(hashes.view()).view());
            if (!account || !account->balance.is_zero() || !is_known)
                violated(fmt::format("node {} has an account that was never paid", node));
        } else {
            compare(node, head, place->second, to_bytes(value));
            known.erase(place);
        }
        return true;
    });
    for (const auto& [key, account] : known) compare(node, head, account, std::nullopt);
    compare_pages(node, head, store);
    compare_slate(node, head, store);
    compare_names(node, head, store);
    const auto burnt = ledger::meta_amount(store, ledger::keys::burnt);
    if (!burnt || *burnt != interpreter_->burnt(head))
        violated(fmt::format("node {} says that {} was burnt up to block {}, it was {}", node,
                             burnt ? burnt->to_decimal() : "nothing", head,
                             interpreter_->burnt(head).to_decimal()));
    const auto whole = sum && burnt ? checked_add(*sum, *burnt) : std::nullopt;
    const auto issued = ledger::meta_amount(store, ledger::keys::issued).value_or(U256{});
    if (const U256 made = interpreter_->issued(head) -
                          interpreter_->issued(stage_.genesis().first()) +
                          interpreter_->founding_stake();
        issued != made)
        violated(fmt::format("node {} says that {} was issued up to block {}, it was {}", node,
                             issued.to_decimal(), head, made.to_decimal()));
    if (!whole || *whole != interpreter_->issued(head))
        violated(fmt::format("node {} holds {} and burnt {} at block {}, issued were {}", node,
                             sum ? sum->to_decimal() : "an overflow",
                             burnt ? burnt->to_decimal() : "nothing", head,
                             interpreter_->issued(head).to_decimal()));
}

}  // namespace

CheckerPtr make_conservation(const Models& models) {
    return std::make_unique<Conservation>(models);
}

}  // namespace holdfast::sim
