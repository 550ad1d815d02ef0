// For tests of issued assets: linked ledgers with one member each, and the steps of a bundle.
#pragma once

#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/contracts/links/links_stock.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/testing/linked_ledgers.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger::testing {

class AssetLedger : public LinkedLedger {
  public:
    static constexpr uint64_t issuer = 6, relayer = 7;

    explicit AssetLedger(const chain::Genesis& genesis) : LinkedLedger(genesis) {}
    explicit AssetLedger(uint64_t number, chain::RuleSet rules = chain::newest_rules)
        : AssetLedger(genesis_of(number, rules)) {}

    /// With free gas.
    static chain::Genesis genesis_of(uint64_t number, chain::RuleSet rules = chain::newest_rules) {
        chain::Genesis genesis = make_genesis();
        genesis.chain_id += number;
        genesis.rules = rules;
        genesis.members.members.resize(1);
        genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
        return genesis;
    }
    void link_with(AssetLedger& peer) {
        EXPECT_EQ(admit(peer), "");
        EXPECT_EQ(peer.admit(*this), "");
    }
    void adopt_newest_rules() {
        RulesVote next{.rules = chain::newest_rules, .until = Height(1'000'000), .approvals = {}};
        next.approvals = approve(approval_text(id, next.rules, next.until));
        call(relayer, encode_rules_vote(next));
        chain.execute({});
    }
    void back_up() { backup_ = env::copy_of(*chain.store); }
    void restore() { chain.restart_from_copy(std::move(backup_)); }

    [[nodiscard]] IssuedAsset asset(uint64_t number, bool is_unique = false) const {
        return {.home = id,
                .issuer = account_address(issuer),
                .id = abi::word_of(number),
                .is_unique = is_unique};
    }
    std::string issue(const IssuedAsset& it, uint64_t to, const U256& amount) {
        return call(issuer, encode_issue(it.id, it.is_unique, account_address(to), amount));
    }
    std::string redeem(const IssuedAsset& it, uint64_t from, const U256& amount) {
        return call(issuer, encode_redeem(it.id, it.is_unique, account_address(from), amount));
    }
    std::string describe(const IssuedAsset& it) { return call(relayer, encode_describe(it)); }
    std::string release(const Correction& it, uint64_t to) {
        const Address receiver = account_address(to);
        return call(relayer, encode_release(it, receiver, approve(release_text(id, it, receiver))));
    }

    U256 holding(const IssuedAsset& it, uint64_t owner) {
        return slot(token_slot(it.name(), account_address(owner)));
    }
    U256 supply(const IssuedAsset& it) { return slot(supply_slot(it.name())); }
    U256 amount_with(const AssetLedger& peer, const IssuedAsset& it) {
        return slot(remote_balance_slot(peer.id, it.name()));
    }
    std::vector<Hash32> listed(const AssetList& list) {
        return read_assets(links_slots(chain.reader()), list, 0).assets;
    }
    Bytes output_of(Bytes query) {
        const auto response = simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                                       {.to = links_address(), .data = std::move(query)});
        return response.value().output;
    }
    uint64_t now() { return chain.ledger().head_block().header.timestamp; }

    [[nodiscard]] chain::Move move(uint64_t from, const AssetLedger& peer, uint64_t to,
                                   const Hash32& name, const U256& amount) const {
        return {.from_ledger = id,
                .from = account_address(from),
                .to_ledger = peer.id,
                .to = account_address(to),
                .asset = name,
                .amount = amount};
    }
    chain::Bundle begin(uint64_t by, std::vector<chain::Move> moves) {
        chain::Bundle bundle{.deadline = now() + 1000, .salt = ++salt_, .moves = std::move(moves)};
        EXPECT_EQ(call(by, encode_begin(bundle)), "");
        return bundle;
    }
    std::string prepare(const chain::Bundle& bundle, AssetLedger& peer, uint64_t by = relayer) {
        return call(by, encode_prepare(bundle, peer.proof(bundle.name())));
    }
    std::string vote(const chain::Bundle& bundle, AssetLedger& peer) {
        return call(relayer, encode_vote(peer.id, bundle, peer.proof(bundle.name())));
    }
    std::string finish(const chain::Bundle& bundle, AssetLedger& peer) {
        return call(relayer, encode_finish(bundle, peer.proof(bundle.name())));
    }
    std::string acknowledge(const chain::Bundle& bundle, AssetLedger& peer) {
        return call(relayer, encode_acknowledge(peer.id, bundle, peer.proof(bundle.name())));
    }
    /// At the coordinator: all steps after `prepare`.
    void complete(const chain::Bundle& bundle, AssetLedger& peer) {
        EXPECT_EQ(vote(bundle, peer), "");
        EXPECT_EQ(peer.finish(bundle, *this), "");
        EXPECT_EQ(acknowledge(bundle, peer), "");
    }
    /// A whole bundle. If the peer refuses it, the payer cancels, and the result is the reason.
    std::string transfer(uint64_t from, AssetLedger& peer, uint64_t to, const IssuedAsset& it,
                         const U256& amount) {
        const chain::Bundle bundle = begin(from, {move(from, peer, to, it.name(), amount)});
        peer.describe(it);
        std::string why = peer.prepare(bundle, *this);
        if (why.empty())
            complete(bundle, peer);
        else
            EXPECT_EQ(call(from, encode_cancel(bundle)), "");
        return why;
    }

    /// By the only operator.
    static std::vector<crypto::RecoverableSignature> approve(const std::string& text) {
        return {crypto::sign(chain::digest_of_text(text), secret_key(1)).value()};
    }

  private:
    std::shared_ptr<env::MemoryStore> backup_;
    uint64_t salt_ = 0;
};

}  // namespace holdfast::ledger::testing
